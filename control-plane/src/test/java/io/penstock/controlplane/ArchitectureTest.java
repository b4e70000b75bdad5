package io.penstock.controlplane;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.controlplane";
    private static final int MAX_FILES_PER_PACKAGE = 32;
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(ROOT);

    /** Lowest first: request handling, clients of other services, an organisation's data, its features, people and sign-up. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("problem", "tenancy", "web", "task", "audit", "mail", "console"),
            List.of("accountservice", "billing", "region", "broker", "command"),
            List.of("org", "plan", "group", "account", "project", "operation"),
            List.of(
                    "access",
                    "sharing",
                    "reconcile",
                    "credential",
                    "stream",
                    "consumer",
                    "deadletter",
                    "schedule",
                    "snapshot",
                    "counter",
                    "kv",
                    "object",
                    "cluster",
                    "accountapi",
                    "billingapi",
                    "staff",
                    "onboarding",
                    "connection",
                    "edge",
                    "failover",
                    "message",
                    "sample",
                    "history",
                    "summary",
                    "advisor",
                    "alert",
                    "webhook"),
            List.of("bootstrap", "secondfactor", "sso", "identity", "signup", "gate"));

    @Test
    void noPackageUsesAHigherLayer() {
        for (int layer = 1; layer < LAYERS.size(); layer++) {
            noClasses()
                    .that()
                    .resideInAnyPackage(packages(0, layer))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(packages(layer, layer + 1))
                    .check(CLASSES);
        }
    }

    @Test
    void everyPackageBelongsToALayer() {
        assertThat(CLASSES.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrder(packages(0, LAYERS.size()));
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.penstock.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void packagesAreSmall() {
        assertThat(CLASSES.stream()
                        .filter(JavaClass::isTopLevelClass)
                        .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting())))
                .isNotEmpty()
                .allSatisfy((name, files) -> assertThat(files).as(name).isLessThanOrEqualTo(MAX_FILES_PER_PACKAGE));
    }

    private static String[] packages(int fromLayer, int toLayer) {
        return LAYERS.subList(fromLayer, toLayer).stream()
                .flatMap(List::stream)
                .map(name -> ROOT + "." + name)
                .toArray(String[]::new);
    }
}
