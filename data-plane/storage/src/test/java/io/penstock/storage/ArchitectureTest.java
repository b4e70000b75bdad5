package io.penstock.storage;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.storage";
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
}
