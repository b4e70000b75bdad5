package io.penstock.broker.transport;

/**
 * How long a publisher is not read after it has added to a receiver that is far behind. The wait ends when the receiver
 * has sent as much as was added. Its limit follows the size of the burst, so a receiver that reads nothing costs a
 * publisher of single messages no more than the first step. Pure.
 */
final class Stall {
    /** About 10 ms for 64 KiB, as nats-server waits for each read. */
    private static final long NANOS_PER_BYTE = 160;

    private static final long LONGEST_NANOS = 40_000_000L;

    private final long pendingBefore;
    private long waitedNanos;
    private long limitNanos;

    /** @param pendingBefore bytes that waited for the receiver before the burst */
    Stall(long pendingBefore) {
        this.pendingBefore = pendingBefore;
    }

    /** Whether the publisher waits another step, after one of this length. */
    boolean continues(long stepNanos, long pending) {
        long added = pending - pendingBefore;
        if (waitedNanos == 0) {
            limitNanos = Math.min(LONGEST_NANOS, added * NANOS_PER_BYTE);
        }
        waitedNanos += stepNanos;
        return added > 0 && waitedNanos < limitNanos;
    }
}
