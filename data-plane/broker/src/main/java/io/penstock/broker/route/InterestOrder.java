package io.penstock.broker.route;

import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The order in which a connection sends marked changes of interest. Two quick updates from A to B to C skip B, so the
 * marks' own order would remove A before it adds C. After a skipped change, additions therefore go first.
 */
public final class InterestOrder {

    private InterestOrder() {}

    /**
     * Empties the queue.
     *
     * @param isKnown whether the other side has this interest
     * @param tell sends the present weight, or returns false if the other side already has it
     */
    public static <K> void drain(Queue<K> changed, Predicate<K> isKnown, Predicate<K> tell) {
        Set<K> last = null;
        for (K key; (key = changed.poll()) != null; ) {
            if (last != null && isKnown.test(key)) {
                last.add(key);
            } else if (!tell.test(key) && last == null) {
                last = new LinkedHashSet<>();
            }
        }
        if (last != null) {
            for (K key : last) {
                var _ = tell.test(key);
            }
        }
    }
}
