package io.penstock.controlplane.monitoring.relation;

import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamSample;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The consumers that exist now, with the figures of the latest sample. A stream that was not listed keeps the sample's. */
final class CurrentConsumers {
    private final Optional<Snapshot> stored;
    private final Map<SeriesKey, ConsumerSummary> sampled = new HashMap<>();
    private final Map<SeriesKey, ConsumerSummary> listed = new HashMap<>();

    /** The number of consumers of each stream that was not listed in full; -1 if unknown. */
    private final Map<String, Long> unlisted = new HashMap<>();

    CurrentConsumers(Optional<Snapshot> stored) {
        this.stored = stored;
        stored.ifPresent(snapshot -> snapshot.consumers().forEach(row -> sampled.put(row.key(), row)));
    }

    void add(Sample reading) {
        for (StreamSample stream : reading.streams()) {
            if (stream.consumersComplete()) {
                unlisted.remove(stream.name());
            } else {
                unlisted.put(stream.name(), stream.hasState() ? stream.consumerCount() : -1);
            }
        }
        for (ConsumerSummary row : Snapshots.between(reading, stored).consumers()) {
            ConsumerSummary earlier = sampled.get(row.key());
            listed.put(row.key(), earlier == null || earlier.held() != row.held() ? row : row.withFiguresOf(earlier));
        }
    }

    /** Whether the stream is known to have consumers that were not listed. */
    boolean lacks(String stream) {
        return unlisted.getOrDefault(stream, 0L) > 0;
    }

    Stream<ConsumerSummary> all() {
        return Stream.concat(
                listed.values().stream(),
                sampled.values().stream()
                        .filter(row -> unlisted.containsKey(row.streamName()) && !listed.containsKey(row.key())));
    }

    /** Whether every stream has as many consumers here as the broker counts. */
    boolean complete() {
        Map<String, Long> counts =
                all().collect(Collectors.groupingBy(ConsumerSummary::streamName, Collectors.counting()));
        return counts.entrySet().containsAll(unlisted.entrySet());
    }
}
