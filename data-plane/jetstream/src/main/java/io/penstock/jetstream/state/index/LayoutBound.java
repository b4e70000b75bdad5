package io.penstock.jetstream.state.index;

import io.penstock.protocol.WildcardLayout;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the layouts of a {@link FilterIndex}, since each costs every message a look-up. Only a leader checks this, and it
 * counts the filters that it has proposed and not yet applied. Owned by the loop.
 */
public final class LayoutBound {
    public static final int MOST = 128;

    private final Map<WildcardLayout, Integer> coming = new HashMap<>();

    /**
     * Takes places for the layouts of new filters. Known layouts and literal filters always pass.
     *
     * @return to be run when the filters have their outcome; null if they are refused
     */
    public Runnable admit(Set<WildcardLayout> indexed, Collection<String> patterns) {
        Set<WildcardLayout> asked = new HashSet<>();
        patterns.forEach(pattern -> asked.add(WildcardLayout.of(pattern)));
        asked.removeIf(
                layout -> layout.equals(WildcardLayout.NONE) || layout.tokens().equals(">"));
        long added = asked.stream()
                .filter(layout -> !indexed.contains(layout) && !coming.containsKey(layout))
                .count();
        if (added > 0 && indexed.size() + comingBeyond(indexed) + added > MOST) {
            return null;
        }
        asked.forEach(layout -> coming.merge(layout, 1, Integer::sum));
        return () ->
                asked.forEach(layout -> coming.computeIfPresent(layout, (_, count) -> count == 1 ? null : count - 1));
    }

    private long comingBeyond(Set<WildcardLayout> indexed) {
        return coming.keySet().stream()
                .filter(layout -> !indexed.contains(layout))
                .count();
    }
}
