package io.penstock.jetstream.state.index;

import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import java.util.Iterator;
import java.util.function.Predicate;

/**
 * Finds the values whose filters match a subject without looking at the others. The patterns are kept sorted and searched
 * by prefix, token by token, which takes a tenth of the memory of a tree of tokens. A value with several matching patterns
 * is found once for each. The index must not change during a search.
 */
public final class FilterIndex<V> {
    /** Up to this many patterns, testing each is faster than searching. */
    private static final int FEW = 16;

    private record Entry<V>(String pattern, int id, V value) implements Comparable<Entry<V>> {
        @Override
        public int compareTo(Entry<V> other) {
            int order = pattern.compareTo(other.pattern);
            return order != 0 ? order : Integer.compare(id, other.id);
        }
    }

    private final SortedPages<Entry<V>, Entry<V>> entries = new SortedPages<>(entry -> entry);

    /** Adds a value, or replaces the one with this filter and id. */
    public void put(SubjectFilter filter, int id, V value) {
        filter.patterns().forEach(pattern -> entries.put(new Entry<>(pattern, id, value)));
    }

    public void remove(SubjectFilter filter, int id) {
        filter.patterns().forEach(pattern -> entries.removeKey(new Entry<>(pattern, id, null)));
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Whether a value without a filter passes the test. */
    public boolean anyUnfiltered(Predicate<V> test) {
        return anyWith(">", test);
    }

    /** Whether a value whose filter matches a literal subject passes the test. */
    public boolean anyMatching(String subject, Predicate<V> test) {
        if (entries.size() > FEW) {
            return search(subject, false, test);
        }
        for (Entry<V> entry : entries) {
            if (Subjects.matches(entry.pattern, subject) && test.test(entry.value)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a value whose filter shares a subject with a pattern passes the test. Looks at every filter that agrees with
     * the pattern up to its first wildcard.
     */
    public boolean anyOverlapping(String pattern, Predicate<V> test) {
        return search(pattern, true, test);
    }

    private boolean search(String subject, boolean wildcards, Predicate<V> test) {
        // A stack of its own, because a subject may have thousands of tokens.
        Branch branch = new Branch("", 0, null);
        while (branch != null) {
            String prefix = branch.prefix;
            int from = branch.from;
            branch = branch.rest;
            int dot = subject.indexOf('.', from);
            String token = subject.substring(from, dot < 0 ? subject.length() : dot);
            if (wildcards && (token.equals("*") || token.equals(">"))) {
                if (anyOverlappingUnder(prefix, subject, test)) {
                    return true;
                }
                continue;
            }
            if (!token.isEmpty() && anyWith(prefix + ">", test)) {
                return true;
            }
            boolean literal = !token.equals("*") && !(dot < 0 && token.equals(">"));
            if (dot >= 0) {
                branch = follow(prefix + "*.", dot + 1, branch);
                branch = literal ? follow(prefix + token + ".", dot + 1, branch) : branch;
            } else if (anyWith(prefix + "*", test) || (literal && anyWith(prefix + token, test))) {
                return true;
            }
        }
        return false;
    }

    /** Patterns that begin with {@code prefix} match the subject up to the offset {@code from}. */
    private record Branch(String prefix, int from, Branch rest) {}

    private Branch follow(String prefix, int from, Branch rest) {
        Iterator<Entry<V>> it = from(prefix);
        return it.hasNext() && it.next().pattern.startsWith(prefix) ? new Branch(prefix, from, rest) : rest;
    }

    private boolean anyWith(String pattern, Predicate<V> test) {
        for (Iterator<Entry<V>> it = from(pattern); it.hasNext(); ) {
            Entry<V> entry = it.next();
            if (!entry.pattern.equals(pattern)) {
                return false;
            }
            if (test.test(entry.value)) {
                return true;
            }
        }
        return false;
    }

    private boolean anyOverlappingUnder(String prefix, String pattern, Predicate<V> test) {
        for (Iterator<Entry<V>> it = from(prefix); it.hasNext(); ) {
            Entry<V> entry = it.next();
            if (!entry.pattern.startsWith(prefix)) {
                return false;
            }
            if (Subjects.overlap(entry.pattern, pattern) && test.test(entry.value)) {
                return true;
            }
        }
        return false;
    }

    private Iterator<Entry<V>> from(String pattern) {
        return entries.from(new Entry<>(pattern, Integer.MIN_VALUE, null));
    }
}
