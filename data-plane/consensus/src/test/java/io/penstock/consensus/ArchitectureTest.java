package io.penstock.consensus;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.consensus";

    /** From the bottom up: a package uses only those before it. */
    private static final List<String> LAYERS = List.of(
            "", ".link", ".raft.membership", ".raft.log", ".raft.election", ".raft.rpc", ".raft.group", ".raft");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrl(SoloLog.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.penstock.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void aPackageUsesOnlyThoseBelowIt() {
        String[] packages = LAYERS.stream().map(layer -> ROOT + layer).toArray(String[]::new);
        assertThat(CLASSES.stream().map(JavaClass::getPackageName).distinct()).containsExactlyInAnyOrder(packages);
        for (int i = 0; i < packages.length - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(packages[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Arrays.copyOfRange(packages, i + 1, packages.length))
                    .check(CLASSES);
        }
    }

    @Test
    void onlyTheRaftPackagesSeeTheRaftLibrary() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alipay..")
                .check(CLASSES);
    }

    @Test
    void electionsHaveNoClockNoDiceAndNoIo() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".raft.election")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(System.class, Thread.class, Random.class, ThreadLocalRandom.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay..", "java.time..", "java.io..", "java.nio..", ROOT + ".link")
                .check(CLASSES);
    }
}
