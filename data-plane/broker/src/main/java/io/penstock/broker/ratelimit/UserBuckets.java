package io.penstock.broker.ratelimit;

import io.penstock.claims.RateLimits;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;

/**
 * The buckets of an account's limited users. They outlive a user's last connection until they are full again, so that
 * reconnecting gains nothing. Thread-safe.
 */
final class UserBuckets {
    private static final int FIRST_SWEEP = 64;

    /** A tenant can sign any number of users. Beyond this many without a connection, the oldest is forgotten. */
    static final int MAX_IDLE = 4096;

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
    private final SequencedSet<Key> idle = new LinkedHashSet<>();
    private int sweepAt = FIRST_SWEEP;

    synchronized Buckets retain(String user, RateLimits limits, long now) {
        if (entries.size() >= sweepAt) {
            entries.values().removeIf(entry -> entry.connections == 0 && entry.buckets.areFull(now));
            idle.retainAll(entries.keySet());
            sweepAt = Math.max(FIRST_SWEEP, 2 * entries.size());
        }
        Entry entry = entries.computeIfAbsent(
                new Key(user, limits), key -> new Entry(new Buckets(RateLimit.Scope.USER, limits, now)));
        idle.remove(new Key(user, limits));
        entry.connections++;
        return entry.buckets;
    }

    synchronized void release(String user, RateLimits limits) {
        Key key = new Key(user, limits);
        if (--entries.get(key).connections == 0) {
            idle.add(key);
            if (idle.size() > MAX_IDLE) {
                entries.remove(idle.removeFirst());
            }
        }
    }

    synchronized Buckets find(String user, RateLimits limits) {
        Entry entry = entries.get(new Key(user, limits));
        return entry == null ? Buckets.NONE : entry.buckets;
    }

    synchronized int size() {
        return entries.size();
    }
}
