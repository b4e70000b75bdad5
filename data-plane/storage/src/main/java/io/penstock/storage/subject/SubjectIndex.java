package io.penstock.storage.subject;

import io.penstock.protocol.SubjectFilter;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The subjects of a stream, by name and in the order of their bytes. */
public final class SubjectIndex {
    private final int mostListed;
    private final Map<String, Subject> byName = new HashMap<>();

    /** Strings hold bytes as characters, so that their natural order is the order of bytes. */
    private final TreeMap<String, Subject> ordered = new TreeMap<>();

    public SubjectIndex(int mostListed) {
        this.mostListed = mostListed;
    }

    public int size() {
        return byName.size();
    }

    public Subject get(String name) {
        return byName.get(name);
    }

    public Subject getOrAdd(String name) {
        Subject subject = byName.get(name);
        if (subject == null) {
            subject = new Subject(name, mostListed);
            byName.put(name, subject);
            ordered.put(name, subject);
        }
        return subject;
    }

    public void remove(Subject subject) {
        byName.remove(subject.name);
        ordered.remove(subject.name);
    }

    public void clear() {
        byName.clear();
        ordered.clear();
    }

    Collection<Subject> all() {
        return ordered.values();
    }

    /** Visits the subjects that match in order, until the visitor answers false; answers whether it got to the end. */
    public boolean visit(SubjectFilter filter, Predicate<Subject> visitor) {
        if (filter.isLiteral()) {
            for (String name : new TreeSet<>(filter.patterns())) {
                Subject subject = byName.get(name);
                if (subject != null && !visitor.test(subject)) {
                    return false;
                }
            }
            return true;
        }
        String prefix = commonPrefix(filter);
        // A prefix ends with '.', and '/' is the character behind it.
        Collection<Subject> range = prefix.isEmpty()
                ? ordered.values()
                : ordered.subMap(prefix, prefix.substring(0, prefix.length() - 1) + '/')
                        .values();
        for (Subject subject : range) {
            if (filter.matches(subject.name) && !visitor.test(subject)) {
                return false;
            }
        }
        return true;
    }

    /** Visits one page; answers the last subject looked at, or null at the end. */
    public String page(SubjectFilter filter, String prefix, String after, int mostScanned, Predicate<Subject> visitor) {
        String common = commonPrefix(filter);
        String start = common.length() > prefix.length() ? common : prefix;
        boolean resumes = after != null && after.compareTo(start) >= 0;
        int left = mostScanned;
        for (Subject subject :
                ordered.tailMap(resumes ? after : start, !resumes).values()) {
            if (!subject.name.startsWith(prefix) || !subject.name.startsWith(common)) {
                return null;
            }
            if ((filter.matches(subject.name) && !visitor.test(subject)) || --left <= 0) {
                return subject.name;
            }
        }
        return null;
    }

    /** The whole tokens, each with its dot, that all patterns begin with. */
    static String commonPrefix(SubjectFilter filter) {
        String common = null;
        for (String pattern : filter.patterns()) {
            String prefix = literalPrefix(pattern);
            common = common == null ? prefix : shared(common, prefix);
        }
        return common == null ? "" : common;
    }

    private static String literalPrefix(String pattern) {
        int start = 0;
        while (true) {
            int dot = pattern.indexOf('.', start);
            int end = dot < 0 ? pattern.length() : dot;
            boolean wildcard = end - start == 1 && (pattern.charAt(start) == '*' || pattern.charAt(start) == '>');
            if (wildcard || dot < 0) {
                return pattern.substring(0, start);
            }
            start = dot + 1;
        }
    }

    private static String shared(String a, String b) {
        int length = 0;
        for (int i = 0; i < Math.min(a.length(), b.length()) && a.charAt(i) == b.charAt(i); i++) {
            if (a.charAt(i) == '.') {
                length = i + 1;
            }
        }
        return a.substring(0, length);
    }
}
