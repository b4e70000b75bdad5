package io.penstock.schema;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    /** Top first: a package uses only those after it. */
    private static final String[] LAYERS = Stream.of(
                    ".registry", ".prototext", ".check", ".json", ".pattern", ".avro", ".protobuf", ".format", "")
            .map(layer -> "io.penstock.schema" + layer)
            .toArray(String[]::new);

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrl(Bundle.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void packagesUseOnlyThoseBelowThem() {
        assertThat(CLASSES.stream().map(JavaClass::getPackageName)).containsOnly(LAYERS);
        for (int i = 1; i < LAYERS.length; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(LAYERS[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Arrays.copyOf(LAYERS, i))
                    .check(CLASSES);
        }
    }

    @Test
    void nodesNeedNeitherWireNorKotlin() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..prototext")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.squareup..", "kotlin..")
                .check(CLASSES);
    }
}
