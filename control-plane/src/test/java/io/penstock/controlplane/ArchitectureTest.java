package io.penstock.controlplane;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.testing.MainClasses;
import jakarta.inject.Inject;
import jakarta.inject.Qualifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.RestResponse;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.controlplane";
    private static final JavaClasses CLASSES = MainClasses.ALL;

    /** The areas, lowest first. Each may use those before it. */
    private static final List<String> LAYERS = List.of(
            "platform",
            "clients",
            "tenants",
            "streams",
            "provisioning",
            "activity",
            "delivery",
            "recovery",
            "commerce",
            "monitoring",
            "people",
            "olddata");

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
        assertThat(CLASSES.stream()
                        .map(type -> type.getPackageName()
                                .replaceFirst("(?<=\\.olddata)$", ".all")
                                .replaceFirst("\\w+$", "."))
                        .distinct())
                .containsExactlyInAnyOrder(packages(0, LAYERS.size()));
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.penstock.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void onlyCommandsKnowWhetherARequestIsADryRun() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(Commands.class)
                .should()
                .callMethod(RequestInfo.class, "dryRun")
                .check(CLASSES);
    }

    /** An operation that offers a dry run but calls no {@code Change} would make the change for real. */
    @Test
    void everyOperationWithADryRunEndsInAChange() {
        assertThat(CLASSES.stream()
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method -> method.tryGetAnnotationOfType(Endpoint.class)
                                .filter(Endpoint::dryRun)
                                .isPresent()))
                .isNotEmpty()
                .allMatch(method -> runsAChange(method, 3));
    }

    private static boolean runsAChange(JavaMethod method, int depth) {
        return method.getOwner().isEquivalentTo(Change.class)
                || (depth > 0
                        && method.getMethodCallsFromSelf().stream()
                                .flatMap(call -> call.getTarget().resolveMember().stream())
                                .filter(called -> called.getRawReturnType().isEquivalentTo(RestResponse.class))
                                .anyMatch(called -> runsAChange(called, depth - 1)));
    }

    @Test
    void nativeQueriesGoThroughSql() {
        noClasses()
                .should()
                .callMethodWhere(target(nameStartingWith("createNative")))
                .check(CLASSES);
    }

    @Test
    void transactionsStartInTheSupportLibrary() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.(QuarkusTransaction|Transactional)")
                .check(CLASSES);
    }

    /** Quarkus also injects a field that has only a qualifier, such as ConfigProperty. */
    @Test
    void noFieldIsInjected() {
        noFields()
                .should()
                .beAnnotatedWith(Inject.class)
                .orShould()
                .beMetaAnnotatedWith(Qualifier.class)
                .check(CLASSES);
    }

    /** Without a tag, no suite would run such a test. */
    @Test
    void testsThatThePomExcludesByNameHaveATag() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            assertThat(files.filter(file -> file.getFileName().toString().matches("(Real|Keycloak).*Test\\.java")))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content().containsPattern("(?m)^@Tag\\(\"(e2e|deploy)\"\\)"));
        }
    }

    private static String[] packages(int fromLayer, int toLayer) {
        return LAYERS.subList(fromLayer, toLayer).stream()
                .map(name -> ROOT + "." + name + "..")
                .toArray(String[]::new);
    }
}
