package io.penstock.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.broker";
    private static final int MAX_FILES = 32;

    /** A package may use the packages of the layers after its own. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("node"),
            List.of("websocket", "cluster", "gateway"),
            List.of("remote"),
            List.of("leafnode", "mqtt"),
            List.of("client"),
            List.of("account"),
            List.of("trace"),
            List.of("routing", "context"),
            List.of("transport"));

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrl(Broker.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.penstock.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void layersDependDownwards() {
        List<String> above = new ArrayList<>();
        for (List<String> layer : LAYERS) {
            above.addAll(layer);
            for (String name : layer) {
                List<String> forbidden =
                        above.stream().filter(other -> !other.equals(name)).toList();
                noClasses()
                        .that()
                        .resideInAPackage(ROOT + "." + name)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(packages(forbidden))
                        .check(CLASSES);
            }
        }
    }

    @Test
    void otherPackagesUseTheLayersThroughTheRootInterfaces() {
        String[] layered = packages(LAYERS.stream().flatMap(List::stream).toList());
        noClasses()
                .that()
                .resideOutsideOfPackages(layered)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(layered)
                .check(CLASSES);
    }

    @Test
    void noPackageHasMoreThan32Files() {
        Map<String, Long> files = CLASSES.stream()
                .filter(JavaClass::isTopLevelClass)
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
        assertThat(files)
                .containsKey(ROOT)
                .allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(MAX_FILES));
    }

    private static String[] packages(List<String> names) {
        return names.stream().map(name -> ROOT + "." + name).toArray(String[]::new);
    }
}
