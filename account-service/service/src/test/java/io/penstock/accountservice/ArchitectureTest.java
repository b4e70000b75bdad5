package io.penstock.accountservice;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import jakarta.inject.Inject;
import jakarta.inject.Qualifier;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final String ROOT = "io.penstock.accountservice";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(ROOT);

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.penstock.(**)").should().beFreeOfCycles().check(CLASSES);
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
}
