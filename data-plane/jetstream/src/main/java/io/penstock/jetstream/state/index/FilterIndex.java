package io.penstock.jetstream.state.index;

import io.penstock.protocol.PatternSet;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.WildcardLayout;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the values whose filters match a subject without looking at the others. The patterns are kept sorted, which takes
 * a tenth of the memory of a tree of tokens, and a search takes one look-up for each {@link WildcardLayout}. A value with
 * several matching patterns is found once for each. The index must not change during a search.
 */
public final class FilterIndex<V> {
    /** Up to this many patterns, testing each is faster than searching. */
    private static final int FEW = 16;

    private static final WildcardLayout UNFILTERED = WildcardLayout.of(">");

    /** The entries of one filter share this. */
    private static final class Slot<V> {
        private V value;

        Slot(V value) {
            this.value = value;
        }
    }

    private record Entry<V>(String pattern, int id, Slot<V> slot) implements Comparable<Entry<V>> {
        @Override
        public int compareTo(Entry<V> other) {
            int order = pattern.compareTo(other.pattern);
            return order != 0 ? order : Integer.compare(id, other.id);
        }
    }

    /** None of the values is empty. */
    private final Map<WildcardLayout, SortedPages<Entry<V>, Entry<V>>> byLayout = new TreeMap<>();

    private int size;

    /** Adds a value, or replaces the one with this filter and id. */
    public void put(SubjectFilter filter, int id, V value) {
        Slot<V> slot = new Slot<>(value);
        for (String pattern : filter.sorted()) {
            var entries = byLayout.computeIfAbsent(WildcardLayout.of(pattern), _ -> new SortedPages<>(entry -> entry));
            size -= entries.size();
            entries.put(new Entry<>(pattern, id, slot));
            size += entries.size();
        }
    }

    /** Replaces the value that was put with this filter and id, in one step however many patterns it has. */
    public void replace(SubjectFilter filter, int id, V value) {
        String pattern = filter.patterns().getFirst();
        byLayout.get(WildcardLayout.of(pattern)).get(new Entry<>(pattern, id, null)).slot.value = value;
    }

    public void remove(SubjectFilter filter, int id) {
        for (String pattern : filter.sorted()) {
            byLayout.computeIfPresent(WildcardLayout.of(pattern), (_, entries) -> {
                size -= entries.removeKey(new Entry<>(pattern, id, null)) == null ? 0 : 1;
                return entries.isEmpty() ? null : entries;
            });
        }
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public Set<WildcardLayout> layouts() {
        return Collections.unmodifiableSet(byLayout.keySet());
    }

    /** Whether a value without a filter passes the test. */
    public boolean anyUnfiltered(Predicate<V> test) {
        var entries = byLayout.get(UNFILTERED);
        return entries != null && anyWith(entries, ">", test);
    }

    /** Whether a value whose filter matches a literal subject passes the test. */
    public boolean anyMatching(String subject, Predicate<V> test) {
        for (var group : byLayout.entrySet()) {
            if (size > FEW) {
                String pattern = group.getKey().project(subject);
                if (pattern != null
                        && !restBeginsEmpty(group.getKey(), subject)
                        && anyWith(group.getValue(), pattern, test)) {
                    return true;
                }
                continue;
            }
            for (Entry<V> entry : group.getValue()) {
                if (Subjects.matches(entry.pattern, subject) && test.test(entry.slot.value)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A transform can leave an empty token. No release finds {@code >} for it here, and replicas must agree. */
    private static boolean restBeginsEmpty(WildcardLayout layout, String subject) {
        return layout.tokens().endsWith(">")
                && (subject.startsWith(".") || subject.contains(".."))
                && subject.split("\\.", -1)[layout.tokens().length() - 1].isEmpty();
    }

    /** Whether a value whose filter shares a subject with this filter passes the test. */
    public boolean anyOverlapping(SubjectFilter filter, Predicate<V> test) {
        for (var own : filter.asSet().byLayout().entrySet()) {
            String prefix = SubjectFilter.of(own.getValue()).literalPrefix();
            for (var stored : byLayout.entrySet()) {
                WildcardLayout joined = own.getKey().join(stored.getKey());
                Set<String> keys = PatternSet.projections(joined, own.getValue());
                if (joined.equals(stored.getKey())
                        ? keys.stream().anyMatch(key -> anyWith(stored.getValue(), key, test))
                        : anyProjected(stored.getValue(), prefixOf(stored.getKey(), prefix), joined, keys, test)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * How many patterns {@link #anyOverlapping} looks at, at most.
     *
     * @param coming how many patterns of each layout are put before that search
     */
    public long overlapCost(SubjectFilter filter, Map<WildcardLayout, Integer> coming) {
        Map<WildcardLayout, Integer> sizes = new HashMap<>(coming);
        byLayout.forEach((layout, entries) -> sizes.merge(layout, entries.size(), Integer::sum));
        long cost = (long) filter.patterns().size() * sizes.size();
        for (WildcardLayout own : filter.asSet().byLayout().keySet()) {
            for (var stored : sizes.entrySet()) {
                cost += own.join(stored.getKey()).equals(stored.getKey()) ? 0 : stored.getValue();
            }
        }
        return cost;
    }

    /** How those patterns of a layout begin that overlap with a pattern that begins with these literal tokens. */
    private static String prefixOf(WildcardLayout layout, String literalPrefix) {
        int end = 0;
        for (int i = 0; end < literalPrefix.length() && layout.isLiteralAt(i); i++) {
            end = literalPrefix.indexOf('.', end) + 1;
        }
        return literalPrefix.substring(0, end);
    }

    private boolean anyWith(SortedPages<Entry<V>, Entry<V>> entries, String pattern, Predicate<V> test) {
        for (Iterator<Entry<V>> it = from(entries, pattern); it.hasNext(); ) {
            Entry<V> entry = it.next();
            if (!entry.pattern.equals(pattern)) {
                return false;
            }
            if (test.test(entry.slot.value)) {
                return true;
            }
        }
        return false;
    }

    private boolean anyProjected(
            SortedPages<Entry<V>, Entry<V>> entries,
            String prefix,
            WildcardLayout layout,
            Set<String> keys,
            Predicate<V> test) {
        for (Iterator<Entry<V>> it = from(entries, prefix); it.hasNext(); ) {
            Entry<V> entry = it.next();
            if (!entry.pattern.startsWith(prefix)) {
                return false;
            }
            if (keys.contains(layout.project(entry.pattern)) && test.test(entry.slot.value)) {
                return true;
            }
        }
        return false;
    }

    private Iterator<Entry<V>> from(SortedPages<Entry<V>, Entry<V>> entries, String pattern) {
        return entries.from(new Entry<>(pattern, Integer.MIN_VALUE, null));
    }
}
