package io.penstock.billing.roll;

import io.penstock.billing.clock.BillingClock;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;

/** Tells whether a replica of 0.6.0 shares the database. That release gives its connections no version in their name. */
@ApplicationScoped
public class PreviousRelease {
    /** A replica that restarts, or whose pooler has lent its connections out, is invisible for a moment. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    private final Sql sql;
    private final BillingClock clock;

    private volatile Instant assumedUntil = Instant.MIN;

    PreviousRelease(Sql sql, BillingClock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /** Runs in the caller's transaction. */
    public boolean runs() {
        Instant now = clock.now();
        if (sql.exists("""
                select 1 from pg_stat_activity
                where datname = current_database() and application_name = 'penstock-billing' limit 1
                """)) {
            assumedUntil = now.plus(MEMORY);
        }
        return now.isBefore(assumedUntil);
    }
}
