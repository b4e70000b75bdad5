package io.penstock.controlplane.monitoring.summary;

import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.SampleBounds;
import io.penstock.controlplane.activity.sample.SampleReader;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamSummary;
import io.penstock.controlplane.monitoring.history.Samples;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The state that lists show: read from the broker now, or the latest sample when there is too much to read while somebody waits.
 * Concurrent calls share one reading. The caller checks rights.
 */
@ApplicationScoped
class CurrentState {
    private final SampleReader reader;
    private final Samples samples;
    private final Map<String, CompletableFuture<Shown>> underWay = new ConcurrentHashMap<>();

    /** @param live whether it was read for this call */
    record Shown(Snapshot snapshot, boolean live) {}

    CurrentState(SampleReader reader, Samples samples) {
        this.reader = reader;
        this.samples = samples;
    }

    Shown ofAccount(String orgId, String accountId) {
        return shared(accountId, () -> {
            Optional<Snapshot> stored = latest(orgId, accountId);
            return stored.filter(Snapshot::large)
                    .map(large -> new Shown(large, false))
                    .orElseGet(() -> live(reader.streams(orgId, accountId, SampleBounds.QUICK), stored));
        });
    }

    /** One stream with its consumers. */
    Shown ofStream(String orgId, String accountId, String stream) {
        return shared(accountId + "/" + stream, () -> {
            Optional<Snapshot> stored = latest(orgId, accountId);
            return stored.flatMap(all -> partOf(all, stream))
                    .filter(Snapshot::large)
                    .map(large -> new Shown(large, false))
                    .orElseGet(() -> live(reader.stream(accountId, stream, SampleBounds.QUICK), stored));
        });
    }

    private Optional<Snapshot> latest(String orgId, String accountId) {
        samples.hurry(orgId, accountId);
        return samples.latest(orgId, accountId);
    }

    private static Shown live(Sample sample, Optional<Snapshot> stored) {
        return new Shown(Snapshots.between(sample, stored), true);
    }

    private static Optional<Snapshot> partOf(Snapshot all, String name) {
        List<ConsumerSummary> consumers = all.consumers().stream()
                .filter(consumer -> consumer.streamName().equals(name))
                .toList();
        return all.streams().stream()
                .filter(stream -> stream.name().equals(name) && stream.consumerCount() != null && !consumers.isEmpty())
                .findFirst()
                .map((StreamSummary stream) -> new Snapshot(
                        all.time(),
                        consumers.size() == stream.consumerCount(),
                        1,
                        stream.consumerCount(),
                        all.account(),
                        List.of(stream),
                        consumers,
                        Map.of()));
    }

    private Shown shared(String key, Supplier<Shown> read) {
        CompletableFuture<Shown> own = new CompletableFuture<>();
        CompletableFuture<Shown> other = underWay.putIfAbsent(key, own);
        if (other == null) {
            try {
                own.complete(read.get());
            } catch (RuntimeException | Error failed) {
                own.completeExceptionally(failed);
            } finally {
                underWay.remove(key);
            }
        }
        try {
            return (other == null ? own : other).join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }
}
