package io.penstock.accountservice.store;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;

/** PostgreSQL's advisory locks, which hold for all replicas until the caller's transaction ends. */
@ApplicationScoped
public class Locks {
    /** Held while a replica opens its keys. */
    public static final String START = "start";

    /** Shared while a data key may be made, exclusive while the wrapping key for new ones changes. */
    public static final String WRAPPING_KEY = "wrapping-key";

    private final Sql sql;

    Locks(Sql sql) {
        this.sql = sql;
    }

    public void exclusive(String name) {
        take("pg_advisory_xact_lock", name);
    }

    /** For a lock that another replica may hold for longer than the socket time-out. */
    public void exclusive(String name, Duration maxWait) {
        sql.work(connection -> {
            int usualMillis = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(maxWait.toMillis()));
            try {
                exclusive(name);
                return null;
            } finally {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, usualMillis);
                }
            }
        });
    }

    public void shared(String name) {
        take("pg_advisory_xact_lock_shared", name);
    }

    private void take(String function, String name) {
        sql.execute("select " + function + "(hashtextextended(?, 7))", name);
    }
}
