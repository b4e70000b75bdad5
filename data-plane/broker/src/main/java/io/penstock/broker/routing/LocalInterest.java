package io.penstock.broker.routing;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** How many subscriptions of this node stand behind each pattern and queue group of one account. All threads. */
public final class LocalInterest {
    private final ConcurrentHashMap<Interest, Long> counts = new ConcurrentHashMap<>();

    /** Adds or removes subscribers. True when other nodes must be told: the first or last of a pattern, or a group's member. */
    boolean change(Interest interest, long units) {
        Long count = counts.merge(interest, units, LocalInterest::sum);
        return count == null || count == units || interest.queue() != null;
    }

    private static Long sum(long a, long b) {
        return a + b == 0 ? null : a + b;
    }

    /** What others are told: 0 for nobody, 1 for any number without a group, the members of a group. */
    public int weight(Interest interest) {
        return Math.clamp(counts.getOrDefault(interest, 0L), 0, interest.queue() == null ? 1 : LeafInterest.MAX_WEIGHT);
    }

    public Set<Interest> all() {
        return counts.keySet();
    }
}
