package io.penstock.jetstream.state.index;

import io.penstock.protocol.WildcardLayout;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the layouts of a {@link FilterIndex}, since each costs every message a look-up. Only a leader checks this, and it
 * counts the filters that it has proposed and not yet applied. Owned by the loop.
 */
public final class LayoutBound {
    public static final int MOST = 128;

    private final long most;

    /** How many patterns of each layout are on their way. */
    private final Map<WildcardLayout, Integer> coming = new HashMap<>();

    public LayoutBound() {
        this(MOST);
    }

    public LayoutBound(long most) {
        this.most = most;
    }

    /**
     * Takes places for the layouts of new filters. Known layouts and literal filters always pass.
     *
     * @return to be run when the filters have their outcome; null if they are refused
     */
    public Runnable admit(Set<WildcardLayout> indexed, Collection<String> patterns) {
        Map<WildcardLayout, Integer> asked = new HashMap<>();
        patterns.forEach(pattern -> asked.merge(WildcardLayout.of(pattern), 1, Integer::sum));
        long added = asked.keySet().stream()
                .filter(layout -> needsPlace(layout, indexed) && !coming.containsKey(layout))
                .count();
        if (added > 0 && indexed.size() + comingBeyond(indexed) + added > most) {
            return null;
        }
        asked.forEach((layout, count) -> coming.merge(layout, count, Integer::sum));
        return () -> asked.forEach(
                (layout, count) -> coming.computeIfPresent(layout, (_, all) -> all > count ? all - count : null));
    }

    /** Why consumers are refused. */
    public String refusal() {
        return "too many different positions of wildcards in the filters of the stream's consumers, maximum allowed is "
                + most;
    }

    /** The number of admitted patterns that have no outcome yet, by layout. */
    public Map<WildcardLayout, Integer> coming() {
        return Collections.unmodifiableMap(coming);
    }

    private static boolean needsPlace(WildcardLayout layout, Set<WildcardLayout> indexed) {
        return !layout.equals(WildcardLayout.NONE) && !layout.tokens().equals(">") && !indexed.contains(layout);
    }

    private long comingBeyond(Set<WildcardLayout> indexed) {
        return coming.keySet().stream()
                .filter(layout -> needsPlace(layout, indexed))
                .count();
    }
}
