package io.penstock.consensus.raft.election;

import java.util.ArrayDeque;

/**
 * The times in which this process did not run, found as gaps between ticks. A timeout that judges a peer leaves them
 * out, because the peer's messages may be unread. A {@link Lease} never does. Thread-safe.
 */
public final class Pauses {
    /** What a gap between two ticks has beyond this is a pause. */
    private static final long MAX_GAP_NANOS = 200_000_000;

    /** Pauses lie at least one gap apart, so these cover a timeout of over 12 s. */
    private static final int MAX_KEPT = 64;

    private record Pause(long end, long nanos) {}

    private final ArrayDeque<Pause> newestFirst = new ArrayDeque<>();
    private long tickedAt;

    public Pauses(long now) {
        tickedAt = now;
    }

    /** The process runs. To be called at least ten times a second. */
    public synchronized void tick(long now) {
        long gap = now - tickedAt;
        if (gap > MAX_GAP_NANOS) {
            newestFirst.addFirst(new Pause(now, gap - MAX_GAP_NANOS));
            if (newestFirst.size() > MAX_KEPT) {
                newestFirst.removeLast();
            }
        }
        tickedAt += Math.max(0, gap);
    }

    /** A timeout that ends now, plus the pauses within it. */
    public synchronized long extend(long timeoutNanos, long now) {
        tick(now);
        long extended = timeoutNanos;
        for (Pause pause : newestFirst) {
            if (now - pause.end() >= extended) {
                break;
            }
            extended += pause.nanos();
        }
        return extended;
    }
}
