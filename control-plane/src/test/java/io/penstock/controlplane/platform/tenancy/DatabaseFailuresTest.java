package io.penstock.controlplane.platform.tenancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemCode;
import io.penstock.support.problem.ProblemException;
import jakarta.persistence.OptimisticLockException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseFailuresTest {
    @ParameterizedTest
    @CsvSource({
        "23505, ALREADY_EXISTS",
        "23503, HAS_DEPENDENTS",
        "22021, VALIDATION_FAILED",
        "22P05, VALIDATION_FAILED",
        "22001, VALIDATION_FAILED",
        "22003, VALIDATION_FAILED",
        "22008, VALIDATION_FAILED",
        "54000, VALIDATION_FAILED",
        "08006, UNAVAILABLE",
        "25006, UNAVAILABLE",
        "40001, UNAVAILABLE",
        "53300, UNAVAILABLE",
        "55P03, UNAVAILABLE",
        "57P01, UNAVAILABLE",
        ", UNAVAILABLE"
    })
    void anSqlStateBecomesAProblem(String state, ErrorCode code) {
        assertThat(code(failure(state))).isEqualTo(code);
    }

    @Test
    void aWrapperWithoutAStateDoesNotHideTheCause() {
        assertThat(code(new IllegalStateException(new SQLException("batch", failure("23503")))))
                .isEqualTo(ErrorCode.HAS_DEPENDENTS);
    }

    @Test
    void aConcurrentChangeIsAVersionMismatch() {
        assertThat(code(new IllegalStateException(new OptimisticLockException())))
                .isEqualTo(ErrorCode.VERSION_MISMATCH);
    }

    @Test
    void ourOwnMistakeStaysAsItIs() {
        RuntimeException syntax = failure("42601");
        assertThat(DatabaseFailures.translated(syntax)).isSameAs(syntax);
    }

    @ParameterizedTest
    @CsvSource({"40001, true", "40P01, true", "08006, false", "23505, false", ", false"})
    void onlyAConflictOfTransactionsCountsAsUndone(String state, boolean undone) {
        assertThat(DatabaseFailures.undone(failure(state))).isEqualTo(undone);
    }

    private static RuntimeException failure(String state) {
        return new IllegalStateException(new SQLException("failed", state));
    }

    private static ProblemCode code(RuntimeException failure) {
        return ((ProblemException) DatabaseFailures.translated(failure)).code();
    }
}
