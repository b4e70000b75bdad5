package io.penstock.support.sql;

import java.sql.SQLException;
import java.util.List;

/** Tells the database's passing failures from a statement's own. */
public final class SqlStates {
    /** SQLSTATE prefixes: connection, read-only server, rollback, resources, lock, shutdown. */
    private static final List<String> TRANSIENT = List.of("08", "25006", "40", "53", "55P03", "57");

    private SqlStates() {}

    /** Whether a retry can overcome the failure. The connection pool's own failures have no state. */
    public static boolean isTransient(String state) {
        return state == null || TRANSIENT.stream().anyMatch(state::startsWith);
    }

    public static boolean hasTransientCause(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && isTransient(sql.getSQLState())) {
                return true;
            }
        }
        return false;
    }
}
