package io.penstock.broker.ratelimit;

import io.penstock.claims.RateLimits;
import java.util.HashMap;
import java.util.Map;

/**
 * The buckets of an account's limited users. They outlive a user's last connection until they are full again, so that
 * reconnecting gains nothing. Thread-safe.
 */
final class UserBuckets {
    private static final int FIRST_SWEEP = 64;

    /** Credentials of one user that carry different limits are counted apart. */
    private record Key(String user, RateLimits limits) {}

    private static final class Entry {
        final Buckets buckets;
        int connections;

        Entry(Buckets buckets) {
            this.buckets = buckets;
        }
    }

    private final Map<Key, Entry> entries = new HashMap<>();
    private int sweepAt = FIRST_SWEEP;

    synchronized Buckets retain(String user, RateLimits limits, long now) {
        if (entries.size() >= sweepAt) {
            entries.values().removeIf(entry -> entry.connections == 0 && entry.buckets.areFull(now));
            sweepAt = Math.max(FIRST_SWEEP, 2 * entries.size());
        }
        Entry entry = entries.computeIfAbsent(
                new Key(user, limits), key -> new Entry(new Buckets(RateLimit.Scope.USER, limits, now)));
        entry.connections++;
        return entry.buckets;
    }

    synchronized void release(String user, RateLimits limits) {
        entries.get(new Key(user, limits)).connections--;
    }

    synchronized Buckets find(String user, RateLimits limits) {
        Entry entry = entries.get(new Key(user, limits));
        return entry == null ? Buckets.NONE : entry.buckets;
    }

    synchronized int size() {
        return entries.size();
    }
}
