package io.penstock.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The layers of this module, and the direction between all modules that make up a node. */
class ArchitectureTest {
    /** The modules that each module may use. */
    private static final Map<String, Set<String>> USES = Map.of(
            "protocol", Set.of(),
            "claims", Set.of("protocol"),
            "schema", Set.of("protocol"),
            "storage", Set.of("protocol"),
            "consensus", Set.of("protocol", "storage"),
            "broker", Set.of("protocol", "claims"),
            "jetstream", Set.of("protocol", "claims", "storage", "consensus", "broker", "schema"),
            "server", Set.of("protocol", "claims", "storage", "consensus", "broker", "jetstream"));

    /** Top first: a package uses only those after it. */
    private static final List<String> LAYERS = List.of(
            "",
            ".warmup",
            ".monitor",
            ".metering",
            ".archive",
            ".config",
            ".config.account",
            ".config.value",
            ".config.syntax",
            ".metrics",
            ".memory",
            ".json",
            ".log");

    /** Folders and jars of test classes. */
    private static final Pattern TESTS = Pattern.compile(".*(/test-classes/|-tests\\.jar|-test-\\w+/io/).*");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(location -> !location.matches(TESTS))
            .importPackages(USES.keySet().stream()
                    .map(module -> "io.penstock." + module)
                    .toList());

    @Test
    void modulesDependOneWay() {
        USES.forEach((module, allowed) -> noClasses()
                .that()
                .resideInAPackage("io.penstock." + module + "..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(USES.keySet().stream()
                        .filter(other -> !other.equals(module) && !allowed.contains(other))
                        .map(other -> "io.penstock." + other + "..")
                        .toArray(String[]::new))
                .check(CLASSES));
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.penstock.(**)")
                .should()
                .beFreeOfCycles()
                .check(CLASSES.that(
                        resideInAnyPackage("io.penstock.server..", "io.penstock.protocol..", "io.penstock.claims..")));
    }

    @Test
    void aPackageUsesOnlyThoseBelowIt() {
        String[] packages =
                LAYERS.stream().map(layer -> "io.penstock.server" + layer).toArray(String[]::new);
        assertThat(filesByPackage()).containsOnlyKeys(packages);
        for (int i = 1; i < packages.length; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(packages[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(List.of(packages).subList(0, i).toArray(String[]::new))
                    .check(CLASSES);
        }
    }

    /** Loading the library elsewhere would slow every start. */
    @Test
    void onlyAScrapeUsesThePrometheusClient() {
        noClasses()
                .that()
                .haveNameNotMatching("io\\.penstock\\.server\\.metrics\\.Scrape(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.prometheus..")
                .check(CLASSES);
    }

    private static Map<String, Long> filesByPackage() {
        return CLASSES.stream()
                .filter(type -> type.isTopLevelClass() && type.getName().startsWith("io.penstock.server."))
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
    }
}
