package io.penstock.jetstream.account;

/**
 * Tells whether this node has been paused for so long that it may have missed a promotion in another region. The control
 * loop writes, and any thread reads. Times are by the steady clock.
 */
public final class RegionWatch {
    private static final long MAX_PAUSE_NANOS = 4_000_000_000L;

    private volatile long dueAt = Long.MAX_VALUE;
    private volatile long lastPauseEnd;

    /** Whether the control loop has yet to look at the other regions after a pause. */
    public boolean isOverdue(long now) {
        return now > dueAt;
    }

    /** After a pause, call it once the origins of standbys are in doubt. */
    public void looked(long now) {
        if (isOverdue(now)) {
            lastPauseEnd = now;
        }
        dueAt = now + MAX_PAUSE_NANOS;
    }

    /** Changes before {@link #isOverdue} ends. */
    public long lastPauseEnd() {
        return lastPauseEnd;
    }

    public void stop() {
        dueAt = Long.MAX_VALUE;
    }
}
