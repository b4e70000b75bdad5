package io.penstock.consensus;

/**
 * How much a sender may have in flight: twice the bandwidth-delay product, within bounds. The window grows while round trips
 * stay below twice the shortest one. Longer ones mean that data queues at a slow link or receiver, and the window shrinks.
 * Not thread-safe.
 */
public final class SendWindow {
    /** Caps the base round trip, which includes queueing if the link was already congested at the start. */
    private static final long MAX_DISTANCE_NANOS = 200_000_000L;

    private final long min;
    private final long max;
    private long size;
    private long shortestNanos;

    /** The bounds are in the caller's unit, such as bytes or entries. */
    public SendWindow(long min, long max) {
        this.min = min;
        this.max = max;
        this.size = min;
    }

    public long size() {
        return size;
    }

    /** The shortest round trip so far, at most 200 ms; 0 before the first. */
    public long shortestNanos() {
        return shortestNanos;
    }

    /** @param inFlight how much was in flight when the answered data was sent, including that data */
    public void answered(long inFlight, long roundTripNanos) {
        if (roundTripNanos > 0) {
            shortestNanos = Math.min(shortestNanos == 0 ? MAX_DISTANCE_NANOS : shortestNanos, roundTripNanos);
            size = Math.clamp((long) Math.ceil(2.0 * inFlight * shortestNanos / roundTripNanos), min, max);
        }
    }

    /** Forgets all round trips, because the receiver has changed. */
    public void reset() {
        size = min;
        shortestNanos = 0;
    }
}
