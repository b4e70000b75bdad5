package io.penstock.storage;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.storage";
    private static final int MOST_FILES = 32;
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrl(StreamStore.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void packagesHaveNoCycle() {
        slices().matching("io.penstock.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void packagesUseOnlyThoseBelowThem() {
        var layers = layeredArchitecture().consideringOnlyDependenciesInLayers();
        for (String name : List.of("store", "file", "block", "subject", "archive", "segment", "journal")) {
            layers = layers.layer(name).definedBy(ROOT + "." + name);
        }
        layers.layer("base")
                .definedBy(ROOT, ROOT + ".disk", ROOT + ".codec", ROOT + ".compress", ROOT + ".cache")
                .whereLayer("store")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("journal")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("file")
                .mayOnlyBeAccessedByLayers("store")
                .whereLayer("block")
                .mayOnlyBeAccessedByLayers("store", "file")
                .whereLayer("segment")
                .mayOnlyBeAccessedByLayers("store", "file", "subject", "archive")
                .whereLayer("archive")
                .mayOnlyBeAccessedByLayers("store", "file")
                .whereLayer("subject")
                .mayOnlyBeAccessedByLayers("store", "file", "block")
                .check(CLASSES);
    }

    @Test
    void packagesStaySmall() {
        Map<String, Long> files = CLASSES.stream()
                .filter(JavaClass::isTopLevelClass)
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
        assertThat(files)
                .isNotEmpty()
                .allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(MOST_FILES));
    }
}
