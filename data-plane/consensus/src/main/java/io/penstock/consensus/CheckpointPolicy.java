package io.penstock.consensus;

import java.util.function.DoubleSupplier;
import java.util.random.RandomGenerator;

/**
 * When checkpoints are taken.
 *
 * @param journalBytes bytes written to the journal since the last round that start another; default 64 MiB
 * @param intervalNanos time after which dirty parts are taken all the same; default 10 s
 * @param share gives the part of both limits at which the next round starts; above 0 and at most 1
 */
public record CheckpointPolicy(long journalBytes, long intervalNanos, DoubleSupplier share) {
    public static final CheckpointPolicy DEFAULT = new CheckpointPolicy(64L << 20, 10_000_000_000L);

    public CheckpointPolicy(long journalBytes, long intervalNanos) {
        this(journalBytes, intervalNanos, () -> 1);
    }

    /** Starts each round early by a random part, so that a group's replicas do not take theirs together. */
    public CheckpointPolicy staggered(RandomGenerator random) {
        return new CheckpointPolicy(journalBytes, intervalNanos, () -> random.nextDouble(0.6, 1));
    }
}
