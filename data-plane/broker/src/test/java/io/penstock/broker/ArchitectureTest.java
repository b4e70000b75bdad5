package io.penstock.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.broker";

    /** A package may use the packages of the layers after its own. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("node"),
            List.of("websocket", "cluster", "gateway"),
            List.of("remote"),
            List.of("leafnode", "mqtt", "http"),
            List.of("client"),
            List.of("account"),
            List.of("trace", "reads", "resend"),
            List.of("routing", "context"),
            List.of("pull"),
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

    private static String[] packages(List<String> names) {
        return names.stream().map(name -> ROOT + "." + name).toArray(String[]::new);
    }
}
