package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Reads the recorded values of an account, stream or consumer. The caller checks rights; no transaction may be open. */
@ApplicationScoped
public class History {
    private final Tenancy tenancy;
    private final SeriesTable series;
    private final Rollups rollups;
    private final Clock clock;

    /** How many series of a kind an account has, and may have. */
    public record SeriesUse(long used, int limit) {}

    /** @param recorded whether the series exists; without it the chart has only gaps */
    public record Found(Chart chart, boolean recorded, SeriesUse streams, SeriesUse consumers) {}

    History(Tenancy tenancy, SeriesTable series, Rollups rollups, Clock clock) {
        this.tenancy = tenancy;
        this.series = series;
        this.rollups = rollups;
        this.clock = clock;
    }

    /** The range, cut to the last 30 days, in the finest resolution that reaches back to its start. */
    public Found read(String orgId, String accountId, SeriesKey key, Instant from, Instant to) {
        Instant now = clock.instant();
        Resolution resolution = Resolution.reaching(from, now);
        Instant start = clamp(from, resolution.oldest(now), now.minusMillis(1));
        Instant end = clamp(to, start.plusMillis(1), now);
        return tenancy.runAs(orgId, scope -> {
            Map<SeriesKey, SeriesTable.Series> all = series.of(accountId);
            SeriesTable.Series own = all.get(key);
            List<Bucket> buckets = own == null ? List.of() : rollups.read(own.id(), resolution, start, now);
            return new Found(
                    Chart.of(resolution, start, end, Metric.of(key.kind()), buckets),
                    own != null,
                    use(all, SeriesKey.Kind.STREAM),
                    use(all, SeriesKey.Kind.CONSUMER));
        });
    }

    private SeriesUse use(Map<SeriesKey, SeriesTable.Series> all, SeriesKey.Kind kind) {
        return new SeriesUse(
                all.keySet().stream().filter(key -> key.kind() == kind).count(), series.most(kind));
    }

    private static Instant clamp(Instant time, Instant earliest, Instant latest) {
        return time.isBefore(earliest) ? earliest : time.isAfter(latest) ? latest : time;
    }
}
