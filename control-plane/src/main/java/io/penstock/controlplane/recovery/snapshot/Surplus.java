package io.penstock.controlplane.recovery.snapshot;

import io.penstock.controlplane.clients.broker.StreamInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses the snapshots that a schedule deletes. A rollback stops the stream's clients, takes a snapshot by hand and deletes
 * the stream, which a client may create again. No run in between displaces an older snapshot. Pure.
 *
 * @param byHand the stream's snapshots that no schedule took
 */
record Surplus(int keep, StreamInfo stream, List<SnapshotEntity> byHand, Instant now) {
    /** A rollback gets as long as a deleted stream can be restored by default. */
    private static final Duration ROLLBACK = Duration.ofDays(7);

    /**
     * @param taken the schedule's snapshots, newest first
     * @param afterRun whether the first one was just taken, and must stay
     */
    List<SnapshotEntity> of(List<SnapshotEntity> taken, boolean afterRun) {
        return byHand.stream()
                .filter(this::hasThePresentMessages)
                .map(row -> row.createdAt)
                .max(Comparator.naturalOrder())
                // The runs since then have only copied the same messages again, so they give way.
                .map(since -> taken.subList(afterRun ? 1 : 0, taken.size()).reversed().stream()
                        .filter(row -> row.takenAt.isAfter(since))
                        .limit(Math.max(0, taken.size() - keep))
                        .toList())
                .orElseGet(() -> IntStream.range(keep, taken.size())
                        .filter(i -> !isOfAReplacedStream(taken.get(i), taken.get(i - keep)))
                        .mapToObj(taken::get)
                        .toList());
    }

    private boolean hasThePresentMessages(SnapshotEntity row) {
        return row.state != SnapshotEntity.State.FAILED
                && isRecent(row.createdAt)
                && born().isBefore(row.createdAt)
                && stream.lastTime().isTextual()
                && Instant.parse(stream.lastTime().asText()).isBefore(row.createdAt);
    }

    /** The displacing snapshot's age bounds what a stream piles up if it is created anew every day. A restore ends a rollback. */
    private boolean isOfAReplacedStream(SnapshotEntity row, SnapshotEntity displacing) {
        return row.takenAt.isBefore(born())
                && isRecent(born())
                && isRecent(displacing.takenAt)
                && !stream.metadata().has(StreamInfo.RESTORED_FROM);
    }

    private Instant born() {
        return Instant.EPOCH.plusNanos(Long.parseLong(stream.birth()));
    }

    private boolean isRecent(Instant time) {
        return time.plus(ROLLBACK).isAfter(now);
    }
}
