package io.penstock.jetstream;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.penstock.consensus.GroupLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.jetstream";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrl(JetStream.class.getProtectionDomain().getCodeSource().getLocation());

    /** Top first. A package may use those behind it. */
    private static final List<String> LAYERS = List.of(
            "",
            ".node",
            ".region",
            ".cluster",
            ".api.cluster",
            ".cluster.balance",
            ".cluster.placement",
            ".cluster.membership",
            ".cluster.health",
            ".cluster.hosting",
            ".cluster.rpc",
            ".cluster.meta",
            ".api",
            ".api.catalog",
            ".api.stream",
            ".api.consumer",
            ".api.request",
            ".host",
            ".mqtt",
            ".archive",
            ".failover",
            ".sourcing",
            ".schedule",
            ".backup",
            ".move",
            ".repair",
            ".stream",
            ".consumer",
            ".account",
            ".group",
            ".quota",
            ".loop",
            ".aside",
            ".assignment",
            ".config",
            ".state");

    /** A package that is not listed belongs to the layer of its parent. */
    private static int layer(JavaClass type) {
        String name = type.getPackageName().substring(ROOT.length());
        while (!LAYERS.contains(name) && name.lastIndexOf('.') > 0) {
            name = name.substring(0, name.lastIndexOf('.'));
        }
        assertThat(LAYERS).as("layers").contains(name);
        return LAYERS.indexOf(name);
    }

    @Test
    void packagesHaveNoCycle() {
        slices().matching("io.penstock.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void packagesUseOnlyThoseBelowThem() {
        assertThat(CLASSES.stream()
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .filter(use -> use.getTargetClass().getPackageName().startsWith(ROOT))
                        .filter(use -> layer(use.getTargetClass()) < layer(use.getOriginClass())))
                .isEmpty();
    }

    @Test
    void originAndStandbyDoNotUseEachOther() {
        slices().matching(ROOT + ".failover.(origin|standby)")
                .should()
                .notDependOnEachOther()
                .check(CLASSES);
    }

    /** These classes reach optional state through {@code StateKind} and its interfaces. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "state/StateEncoding",
                "state/StreamCopy",
                "state/RestoredStream",
                "state/StreamMachine",
                "state/Retention",
                "backup/Snapshots"
            })
    void theCoreDoesNotNameMqtt(String type) throws IOException {
        Path source = Path.of("src/main/java", ROOT.replace('.', '/'), type + ".java");
        assertThat(Files.readString(source)).doesNotContainIgnoringCase("mqtt");
    }

    @Test
    void stateAndConfigurationKnowNoLoopClockOrRandomNumbers() {
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".state..", ROOT + ".config")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(GroupLoop.class, Clock.class, Random.class, Thread.class)
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .check(CLASSES);
    }
}
