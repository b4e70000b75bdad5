package io.penstock.protocol;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A fixed list of patterns, grouped by {@link WildcardLayout}. A match takes one look-up for each layout, and a comparison
 * one for each layout and pattern. Comparisons need valid patterns. Immutable and thread-safe.
 */
public final class PatternSet {
    /** Two patterns in the order of the list. */
    public record Pair(String first, String second) {}

    private final List<String> patterns;
    private final Set<String> distinct;
    private final Map<WildcardLayout, List<String>> byLayout = new TreeMap<>();
    private final WildcardLayout[] layouts;

    public PatternSet(List<String> patterns) {
        this.patterns = List.copyOf(patterns);
        // Unlike Set.copyOf, a HashSet stays fast when hash codes collide.
        this.distinct = new HashSet<>(patterns);
        for (String pattern : patterns) {
            byLayout.computeIfAbsent(WildcardLayout.of(pattern), _ -> new ArrayList<>())
                    .add(pattern);
        }
        byLayout.replaceAll((_, group) -> List.copyOf(group));
        this.layouts = byLayout.keySet().toArray(WildcardLayout[]::new);
    }

    public Map<WildcardLayout, List<String>> byLayout() {
        return Collections.unmodifiableMap(byLayout);
    }

    /** Whether {@code subject}, taken literally, matches one of the patterns. */
    public boolean matches(String subject) {
        for (WildcardLayout layout : layouts) {
            String candidate = layout.project(subject);
            // A wildcard does not match an empty token.
            if (distinct.contains(candidate) && Subjects.matches(candidate, subject)) {
                return true;
            }
        }
        return false;
    }

    /** Whether one of the patterns matches all that {@code pattern} matches. */
    public boolean covers(String pattern) {
        for (WildcardLayout layout : layouts) {
            String candidate = layout.project(pattern);
            if (distinct.contains(candidate) && Subjects.isSubset(pattern, candidate)) {
                return true;
            }
        }
        return false;
    }

    /** Whether one of the patterns matches all that another of them matches. */
    public boolean hasSubset() {
        if (distinct.size() < patterns.size()) {
            return true;
        }
        for (WildcardLayout inner : layouts) {
            for (WildcardLayout outer : layouts) {
                if (!outer.equals(inner)
                        && outer.join(inner).equals(outer)
                        && byLayout.get(inner).stream().map(outer::project).anyMatch(distinct::contains)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether some subject matches a pattern of each set. */
    public boolean overlaps(PatternSet other) {
        for (WildcardLayout own : layouts) {
            for (WildcardLayout its : other.layouts) {
                WildcardLayout joined = own.join(its);
                Set<String> keys = projections(joined, byLayout.get(own));
                if (other.byLayout.get(its).stream().map(joined::project).anyMatch(keys::contains)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** What {@link WildcardLayout#project} makes of these patterns, without null. */
    public static Set<String> projections(WildcardLayout layout, Collection<String> patterns) {
        Set<String> keys = HashSet.newHashSet(patterns.size());
        patterns.forEach(pattern -> keys.add(layout.project(pattern)));
        keys.remove(null);
        return keys;
    }

    /** The earliest pattern that overlaps with a later one, and the earliest of those; null if there is none. */
    public Pair firstOverlap() {
        Map<WildcardLayout, List<Integer>> places = new HashMap<>();
        for (int i = 0; i < patterns.size(); i++) {
            places.computeIfAbsent(WildcardLayout.of(patterns.get(i)), _ -> new ArrayList<>())
                    .add(i);
        }
        long best = Long.MAX_VALUE;
        for (int a = 0; a < layouts.length; a++) {
            for (int b = a; b < layouts.length; b++) {
                WildcardLayout joined = layouts[a].join(layouts[b]);
                best = Math.min(best, firstOverlap(joined, places.get(layouts[a]), places.get(layouts[b])));
            }
        }
        return best == Long.MAX_VALUE
                ? null
                : new Pair(patterns.get((int) (best >>> Integer.SIZE)), patterns.get((int) best));
    }

    /** The lowest pair of places as one number, with the earlier place in its high half. */
    private long firstOverlap(WildcardLayout joined, List<Integer> some, List<Integer> others) {
        Map<String, Integer> earliest = HashMap.newHashMap(some.size());
        some.forEach(place -> earliest.putIfAbsent(joined.project(patterns.get(place)), place));
        earliest.remove(null);
        long best = Long.MAX_VALUE;
        for (int place : others) {
            int found = earliest.getOrDefault(joined.project(patterns.get(place)), place);
            if (found != place) {
                best = Math.min(best, ((long) Math.min(found, place) << Integer.SIZE) | Math.max(found, place));
            }
        }
        return best;
    }
}
