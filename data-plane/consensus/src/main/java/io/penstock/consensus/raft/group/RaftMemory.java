package io.penstock.consensus.raft.group;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that the Raft groups of a node may use for entries on their way. Thread-safe.
 *
 * @param unapplied bytes of committed entries that wait for their loops
 * @param inFlight bytes of appends that followers have not answered
 */
public record RaftMemory(long heapBytes, AtomicLong unapplied, AtomicLong inFlight) {
    public RaftMemory(long heapBytes) {
        this(heapBytes, new AtomicLong(), new AtomicLong());
    }

    long unappliedBudget() {
        return Math.clamp(heapBytes / 16, 8 << 20, 128 << 20);
    }

    /** Half of what a peer link lets wait, so that appends are not refused there. */
    long inFlightBudget() {
        return Math.clamp(heapBytes / 32, 8 << 20, 32 << 20);
    }

    /** What SOFAJRaft keeps of one group's log until it is both on disk and applied; beyond that it refuses entries. */
    long logBudget() {
        return Math.clamp(heapBytes / 8, 16 << 20, 64 << 20);
    }
}
