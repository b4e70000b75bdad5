package io.penstock.billing.metering;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** How far the regions' streams of reports have been read, by any process. Works in the caller's transaction. */
@ApplicationScoped
public class IntakeProgress {
    private final Sql sql;
    private final List<UsageRegion> regions;

    @Inject
    IntakeProgress(Sql sql, Config config) {
        this(sql, UsageRegion.configured(config));
    }

    IntakeProgress(Sql sql, List<UsageRegion> regions) {
        this.sql = sql;
        this.regions = regions;
    }

    /**
     * Whether every report that any region stored before this time of billing's clock has been read. Without a
     * configured broker there is nothing to wait for.
     */
    public boolean caughtUpTo(Instant time) {
        return !isConfigured()
                || drainedAt().filter(drained -> !drained.isBefore(time)).isPresent();
    }

    public boolean isConfigured() {
        return !regions.isEmpty();
    }

    /** The time of the region that is furthest behind; empty if a region's stream has never been read to its end. */
    public Optional<Instant> drainedAt() {
        List<Instant> times =
                regions.stream().flatMap(region -> drainedAt(region).stream()).toList();
        return times.size() < regions.size() ? Optional.empty() : times.stream().min(Comparator.naturalOrder());
    }

    private Optional<Instant> drainedAt(UsageRegion region) {
        return region.isDefault()
                ? sql.first("select drained_at from metering_progress", row -> Sql.instant(row, "drained_at"))
                : sql.first(
                        "select drained_at from metering_region_progress where region = ?",
                        row -> Sql.instant(row, "drained_at"),
                        region.name());
    }

    void advance(UsageRegion region, Instant time) {
        if (region.isDefault()) {
            sql.update("""
                    insert into metering_progress as p (drained_at) values (?)
                    on conflict (only_row) do update set drained_at = greatest(p.drained_at, excluded.drained_at)
                    """, time);
        } else {
            sql.update("""
                    insert into metering_region_progress as p (region, drained_at) values (?, ?)
                    on conflict (region) do update set drained_at = greatest(p.drained_at, excluded.drained_at)
                    """, region.name(), time);
        }
    }
}
