package io.penstock.broker.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A connection's latest unanswered requests, by the hashes of their reply subjects. A new one may push out an older one. The
 * connection's loop adds, and any thread removes.
 */
final class RecentRequests {
    /** How long after a request its answer is awaited. */
    private static final int WAIT_MILLIS = 2000;

    private static final int SLOTS = 64;

    /** A hash may be in any slot of its group, which is half a cache line. */
    private static final int GROUP = 4;

    private static final long FREE = 0;

    /** Each has a hash in its upper half, and the request's time in milliseconds in its lower half. */
    private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

    void add(int hash, long nanos) {
        int now = millis(nanos);
        int chosen = first(hash);
        for (int i = chosen; i < first(hash) + GROUP; i++) {
            long slot = slots.get(i);
            if (slot == FREE || hashOf(slot) == hash) {
                chosen = i;
                break;
            }
            if (millisLeft(slot, now) < millisLeft(slots.get(chosen), now)) {
                chosen = i;
            }
        }
        slots.lazySet(chosen, ((long) hash << Integer.SIZE) | Integer.toUnsignedLong(now));
    }

    boolean isAwaited(int hash, long nanos) {
        for (int i = first(hash); i < first(hash) + GROUP; i++) {
            long slot = slots.get(i);
            if (hashOf(slot) == hash && millisLeft(slot, millis(nanos)) > 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether it was there. */
    boolean remove(int hash) {
        for (int i = first(hash); i < first(hash) + GROUP; i++) {
            long slot = slots.get(i);
            if (slot != FREE && hashOf(slot) == hash) {
                return slots.compareAndSet(i, slot, FREE);
            }
        }
        return false;
    }

    /** How many answers are still awaited. */
    int awaited(long nanos) {
        int count = 0;
        for (int i = 0; i < SLOTS; i++) {
            count += millisLeft(slots.get(i), millis(nanos)) > 0 ? 1 : 0;
        }
        return count;
    }

    /** The milliseconds until no answer is awaited any more. */
    int longestWait(long nanos) {
        int longest = 0;
        for (int i = 0; i < SLOTS; i++) {
            longest = Math.max(longest, millisLeft(slots.get(i), millis(nanos)));
        }
        return longest;
    }

    private static int millisLeft(long slot, int now) {
        int age = now - (int) slot;
        return slot == FREE || age < -WAIT_MILLIS || age > WAIT_MILLIS ? 0 : WAIT_MILLIS - age;
    }

    private static int first(int hash) {
        return ((hash ^ (hash >>> 16)) * GROUP) & (SLOTS - 1);
    }

    private static int hashOf(long slot) {
        return (int) (slot >>> Integer.SIZE);
    }

    private static int millis(long nanos) {
        return (int) TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
