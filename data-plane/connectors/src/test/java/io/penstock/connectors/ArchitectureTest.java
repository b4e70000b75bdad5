package io.penstock.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.connectors";
    private static final Map<String, Integer> LEVELS =
            Map.of("spi", 0, "stream", 1, "kafka", 2, "rabbitmq", 2, "webhook", 2, "runner", 3, "worker", 4);
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(ROOT);

    @Test
    void packagesUseOnlyLowerOnes() {
        assertThat(CLASSES.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
                .filteredOn(use -> use.getTargetClass().getPackageName().startsWith(ROOT))
                .filteredOn(use -> !use.getTargetClass()
                        .getPackageName()
                        .equals(use.getOriginClass().getPackageName()))
                .isNotEmpty()
                .allMatch(use -> level(use.getTargetClass()) < level(use.getOriginClass()));
    }

    private static int level(JavaClass type) {
        return LEVELS.get(type.getPackageName().substring(ROOT.length() + 1));
    }
}
