package io.penstock.billing.metering;

import io.penstock.billing.store.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** How far the stream of reports has been read, by any process. Works in the caller's transaction. */
@ApplicationScoped
public class IntakeProgress {
    private final Sql sql;
    private final boolean configured;

    IntakeProgress(Sql sql, @ConfigProperty(name = "penstock.broker.urls") Optional<List<String>> brokerUrls) {
        this.sql = sql;
        this.configured = brokerUrls.isPresent();
    }

    /**
     * Whether every report that the stream stored before this time of billing's clock has been read. Without a
     * configured broker there is nothing to wait for.
     */
    public boolean caughtUpTo(Instant time) {
        return !configured
                || drainedAt().filter(drained -> !drained.isBefore(time)).isPresent();
    }

    public boolean isConfigured() {
        return configured;
    }

    /** Empty if the stream has never been read to its end. */
    public Optional<Instant> drainedAt() {
        return sql.first("select drained_at from metering_progress", row -> Sql.instant(row, "drained_at"));
    }

    void advance(Instant time) {
        sql.update("""
                insert into metering_progress as p (drained_at) values (?)
                on conflict (only_row) do update set drained_at = greatest(p.drained_at, excluded.drained_at)
                """, time);
    }
}
