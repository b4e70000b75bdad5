package io.penstock.protocol;

import java.util.List;

/**
 * A set of subject patterns, any of which a subject may match. Immutable and thread-safe.
 *
 * <p>Subjects and patterns are strings whose characters are the bytes of the wire (ISO-8859-1), so that a subject that
 * is not UTF-8 survives unchanged; JSON edges convert with {@link Subjects#fromUtf8} and {@link Subjects#toUtf8}.
 */
public final class SubjectFilter {
    /** Matches every subject. */
    public static final SubjectFilter ALL = new SubjectFilter(List.of(">"));

    /** Up to this many patterns, testing each is faster than a {@link PatternSet}. */
    private static final int FEW = 8;

    /** A look-up under a layout with wildcards takes as long as this many tests. */
    private static final int LOOKUP_COST = 3;

    private final List<String> patterns;
    private final boolean all;
    private final boolean literal;

    /** These two are built on first use. Threads that race build equal ones. */
    private volatile PatternSet set;

    private volatile List<String> sorted;

    private SubjectFilter(List<String> patterns) {
        this.patterns = List.copyOf(patterns);
        this.all = patterns.contains(">");
        this.literal = patterns.stream().noneMatch(Subjects::hasWildcard);
    }

    /** A filter of these patterns; none, or one that is empty, means every subject. */
    public static SubjectFilter of(List<String> patterns) {
        return patterns.isEmpty() || patterns.contains("") || patterns.contains(">")
                ? ALL
                : new SubjectFilter(patterns);
    }

    public static SubjectFilter of(String... patterns) {
        return of(List.of(patterns));
    }

    /** Whether {@code subject}, a literal, matches one of the patterns. */
    public boolean matches(String subject) {
        if (all) {
            return true;
        }
        if (patterns.size() > FEW) {
            return asSet().matches(subject);
        }
        for (int i = 0; i < patterns.size(); i++) {
            if (Subjects.matches(patterns.get(i), subject)) {
                return true;
            }
        }
        return false;
    }

    /** The work of one {@link #matches}, where that of a single pattern is 1. */
    public int cost() {
        if (patterns.size() <= FEW) {
            return patterns.size();
        }
        return literal ? 1 : LOOKUP_COST * asSet().byLayout().size();
    }

    /** The patterns, ready for comparisons. Only a long filter keeps the result. */
    public PatternSet asSet() {
        PatternSet result = set;
        if (result == null) {
            result = new PatternSet(patterns);
            if (patterns.size() > FEW) {
                set = result;
            }
        }
        return result;
    }

    /** The distinct patterns in rising order. */
    public List<String> sorted() {
        List<String> result = patterns.size() == 1 ? patterns : sorted;
        if (result == null) {
            result = patterns.stream().sorted().distinct().toList();
            sorted = result;
        }
        return result;
    }

    /** The whole literal tokens, each with its dot, that all patterns begin with. */
    public String literalPrefix() {
        // What the lowest and the highest pattern share, all share.
        return shared(literalPrefix(sorted().getFirst()), literalPrefix(sorted().getLast()));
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

    public boolean isAll() {
        return all;
    }

    /** Whether no pattern has a wildcard, so that each names exactly one subject. */
    public boolean isLiteral() {
        return literal;
    }

    public List<String> patterns() {
        return patterns;
    }

    @Override
    public String toString() {
        return patterns.toString();
    }
}
