package io.penstock.controlplane.platform.tenancy;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.SqlStates;
import jakarta.persistence.OptimisticLockException;
import jakarta.ws.rs.core.HttpHeaders;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/** What failures of transactions mean to a caller of the API. Pure. */
final class DatabaseFailures {
    private static final String UNIQUE_VIOLATION = "23505";
    private static final String FOREIGN_KEY_VIOLATION = "23503";

    /** Serialization failure and deadlock: the database undid the transaction, and the same one may pass now. */
    private static final Set<String> UNDONE = Set.of("40001", "40P01");

    /** PostgreSQL's text and JSON types cannot hold U+0000. */
    private static final Set<String> NUL_IN_TEXT = Set.of("22021", "22P05");

    /** A text, number, time or index entry is too large for its column. */
    private static final Set<String> TOO_LARGE = Set.of("22001", "22003", "22008", "54000");

    private DatabaseFailures() {}

    /** Whether the transaction was undone only because of what others did at the same moment. */
    static boolean undone(Throwable failure) {
        return sql(failure)
                .map(SQLException::getSQLState)
                .filter(UNDONE::contains)
                .isPresent();
    }

    /** The problem that it is, or `failure` itself where it is none that a caller can do something about. */
    static RuntimeException translated(RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProblemException problem) {
                return problem;
            }
            // The pool reports that it has no connection to give without an SQL state.
            if (cause instanceof SQLException sql
                    && sql.getSQLState() == null
                    && sql(failure).isEmpty()) {
                return busy();
            }
            if (cause instanceof OptimisticLockException) {
                return ProblemException.of(
                        ErrorCode.VERSION_MISMATCH,
                        "It was changed by somebody else at the same moment. Read it again.");
            }
        }
        return sql(failure)
                .flatMap(DatabaseFailures::meaning)
                .map(problem -> (RuntimeException) problem)
                .orElse(failure);
    }

    private static Optional<ProblemException> meaning(SQLException failure) {
        String state = failure.getSQLState();
        if (UNIQUE_VIOLATION.equals(state)) {
            ProblemException taken =
                    ProblemException.of(ErrorCode.ALREADY_EXISTS, "The name is taken here. Choose another one.");
            // The message names the constraint, and not every constraint is on a name.
            return Optional.of(
                    String.valueOf(failure.getMessage()).matches("(?s).*_name(_key)?\".*")
                            ? taken.at("name", "unique")
                            : taken);
        }
        if (FOREIGN_KEY_VIOLATION.equals(state)) {
            return Optional.of(
                    ProblemException.of(ErrorCode.HAS_DEPENDENTS, "Something still depends on it. Delete that first."));
        }
        if (NUL_IN_TEXT.contains(state)) {
            return Optional.of(ProblemException.of(
                    ErrorCode.VALIDATION_FAILED, "A value holds the NUL character (U+0000). Remove it."));
        }
        if (TOO_LARGE.contains(state)) {
            return Optional.of(
                    ProblemException.of(
                            ErrorCode.VALIDATION_FAILED,
                            "A value is too large to store: shorten long names; numbers have at most 64 bits, years four digits."));
        }
        return SqlStates.isTransient(state) ? Optional.of(busy()) : Optional.empty();
    }

    private static ProblemException busy() {
        return ProblemException.of(ErrorCode.UNAVAILABLE, "The database is busy or away. Repeat the call in a moment.")
                .header(HttpHeaders.RETRY_AFTER, "1");
    }

    private static Optional<SQLException> sql(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && sql.getSQLState() != null) {
                return Optional.of(sql);
            }
        }
        return Optional.empty();
    }
}
