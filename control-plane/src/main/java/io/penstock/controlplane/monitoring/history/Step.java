package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.InboundConnector;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.Traffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one sample adds to an account's history. Pure.
 *
 * @param spans in the order of time
 * @param idleSince when the account was last seen in use
 */
record Step(Snapshot snapshot, List<Span> spans, Instant idleSince) {
    /** After a gap, the sample's gauges stand for this time alone. */
    private static final Duration MOMENT = Duration.ofSeconds(1);

    /** Values that held from one time to another. */
    record Span(Instant from, Instant to, Map<SeriesKey, SeriesValues> values) {}

    /**
     * The step from the stored sample to a new one.
     *
     * @param quietUntil no client was active between the stored sample and this time
     * @param trafficWakes whether traffic wakes the account, so that it may be idle while silent clients are connected
     */
    static Step of(
            Optional<StoredSample> stored,
            Sample sample,
            List<InboundConnector> connectors,
            Optional<Instant> quietUntil,
            boolean trafficWakes) {
        Instant now = sample.time();
        Optional<Snapshot> earlier = stored.map(StoredSample::snapshot);
        Optional<StoredSample> continued =
                stored.filter(before -> now.isAfter(before.snapshot().time()) && !now.isAfter(before.continuesUntil()));
        List<Span> spans = new ArrayList<>();
        Optional<Instant> from = continued.map(before -> before.snapshot().time());

        // The traffic of an account that woke up belongs to the time since then, not to its whole rest.
        if (continued.filter(StoredSample::idle).isPresent() && quietUntil.isPresent()) {
            Instant woke = quietUntil.get();
            if (woke.isAfter(from.get()) && woke.isBefore(now)) {
                spans.add(rest(earlier.get(), woke));
                from = quietUntil;
            }
        }
        Optional<Duration> span = from.map(start -> Duration.between(start, now));
        double seconds = span.map(Snapshots::seconds).orElse(0.0);
        List<InboundConnector> measured = connectors.stream()
                .map(one -> earlier.flatMap(all -> all.inboundConnector(one.id()))
                        .map(before -> one.since(before, seconds))
                        .orElse(one))
                .toList();
        Snapshot snapshot = Snapshots.next(sample, earlier, span).with(measured);
        Map<SeriesKey, SeriesValues> values = SeriesValues.of(snapshot);
        spans.add(new Span(from.orElse(now.minus(MOMENT)), now, values));

        boolean inUse = earlier.isEmpty()
                || ((quietUntil.isPresent() || !trafficWakes)
                        && sample.traffic().filter(Step::hasClients).isPresent())
                || values.values().stream().anyMatch(series -> series.activity() > 0)
                || earlier.get().streamTotal() != snapshot.streamTotal()
                || earlier.get().consumerTotal() != snapshot.consumerTotal();
        return new Step(snapshot, spans, inUse ? now : stored.get().idleSince());
    }

    private static boolean hasClients(Traffic traffic) {
        return traffic.connections() + traffic.leafLinks() > 0;
    }

    private static Span rest(Snapshot earlier, Instant until) {
        double halfway = Snapshots.seconds(Duration.between(earlier.time(), until)) / 2;
        Map<SeriesKey, SeriesValues> values = new HashMap<>();
        SeriesValues.of(earlier).forEach((key, series) -> values.put(key, series.atRest(halfway)));
        return new Span(earlier.time(), until, values);
    }

    Map<SeriesKey, SeriesValues> latest() {
        return spans.getLast().values();
    }

    /** The rows that it adds to one series, or merges into stored ones. */
    List<Bucket> buckets(SeriesKey key) {
        List<Bucket> rows = new ArrayList<>();
        for (Resolution resolution : Resolution.values()) {
            Map<Instant, Bucket> byStart = new HashMap<>();
            for (Span span : spans) {
                SeriesValues values = span.values().get(key);
                if (values != null && !values.known().isEmpty()) {
                    Bucket.of(resolution, span.from(), span.to(), Metric.of(key.kind()), values)
                            .forEach(bucket -> byStart.merge(bucket.start(), bucket, Bucket::plus));
                }
            }
            rows.addAll(byStart.values());
        }
        return rows;
    }
}
