package io.penstock.jetstream.repair;

import java.util.concurrent.atomic.LongAdder;

/** How often replicas had to be mended, since the start. Any thread reads. */
public final class RepairCounts {
    final LongAdder diverged = new LongAdder();
    final LongAdder repaired = new LongAdder();
    public final LongAdder damaged = new LongAdder();
    public final LongAdder snapshots = new LongAdder();
    final LongAdder undecided = new LongAdder();
    final LongAdder unmendable = new LongAdder();
    final LongAdder lost = new LongAdder();

    /** Replicas of a stream found to differ from the majority, counted by the leader. */
    public long diverged() {
        return diverged.sum();
    }

    /** Comparisons in which the replicas of a stream differed and none had a majority, counted by the leader. */
    public long undecided() {
        return undecided.sum();
    }

    /** Damaged streams of which no replica at hand is sound, counted by the leader. */
    public long unmendable() {
        return unmendable.sum();
    }

    /** Messages recorded as lost because no replica could read them; counted by the leader. */
    public long lost() {
        return lost.sum();
    }

    /** Streams fetched from another replica. */
    public long repaired() {
        return repaired.sum();
    }

    /** Damage met in files: on reading, on opening, or by a scrub. */
    public long damaged() {
        return damaged.sum();
    }
}
