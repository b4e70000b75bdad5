package io.penstock.broker.ratelimit;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A lock-free token bucket that holds one second of its rate. A caller reserves tokens and is told how long to wait for
 * them, so callers are served in order. Times are those of {@link System#nanoTime}.
 */
final class TokenBucket {
    static final long REFUSED = -1;

    private static final long SECOND = 1_000_000_000L;

    /** Bounds the cost of one reservation, so that the debt of all connections cannot overflow. */
    private static final long LONGEST_COST = 3600 * SECOND;

    private final RateLimit limit;
    private final double nanosPerToken;

    /** When the bucket will be full again. */
    private final AtomicLong fullAt;

    TokenBucket(RateLimit limit, long now) {
        this.limit = limit;
        this.nanosPerToken = (double) SECOND / limit.perSecond();
        this.fullAt = new AtomicLong(now);
    }

    RateLimit limit() {
        return limit;
    }

    /** Reserves tokens and returns the nanoseconds until they are there. */
    long reserve(long tokens, long now) {
        return reserve(tokens, now, Long.MAX_VALUE);
    }

    /** Like {@link #reserve(long, long)}, but reserves nothing and returns {@link #REFUSED} above the longest wait. */
    long reserve(long tokens, long now, long longestWait) {
        long cost = cost(tokens);
        while (true) {
            long before = fullAt.get();
            long missing = Math.max(before - now, 0) + cost;
            long wait = Math.max(missing - SECOND, 0);
            if (wait > longestWait) {
                return REFUSED;
            }
            if (fullAt.compareAndSet(before, now + missing)) {
                return wait;
            }
        }
    }

    /** The wait that a reservation would get. */
    long waitFor(long tokens, long now) {
        return Math.max(Math.max(fullAt.get() - now, 0) + cost(tokens) - SECOND, 0);
    }

    /** Takes back a reservation that was not used. */
    void refund(long tokens) {
        fullAt.addAndGet(-cost(tokens));
    }

    boolean isFull(long now) {
        return fullAt.get() - now <= 0;
    }

    private long cost(long tokens) {
        return Math.min(Math.round(tokens * nanosPerToken), LONGEST_COST);
    }
}
