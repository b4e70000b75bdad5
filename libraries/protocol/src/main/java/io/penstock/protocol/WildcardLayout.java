package io.penstock.protocol;

/**
 * The positions of a pattern's wildcards. Of all patterns with one layout, only one can match a given subject, and {@link
 * #project} builds it. A search in a set of patterns therefore takes one look-up for each layout.
 *
 * @param tokens one character for each token up to the last wildcard: {@code *}, {@code >}, or {@code x} for a literal
 */
public record WildcardLayout(String tokens) implements Comparable<WildcardLayout> {
    /** The layout of patterns without wildcards. */
    public static final WildcardLayout NONE = new WildcardLayout("");

    public static WildcardLayout of(String pattern) {
        if (!Subjects.hasWildcard(pattern)) {
            return NONE;
        }
        StringBuilder tokens = new StringBuilder();
        int wanted = 0;
        for (int start = 0, end; start < pattern.length(); start = end + 1) {
            end = Subjects.tokenEnd(pattern, start);
            char first = pattern.charAt(start);
            boolean wild = end - start == 1 && (first == '*' || (first == '>' && end == pattern.length()));
            tokens.append(wild ? first : 'x');
            wanted = wild ? tokens.length() : wanted;
        }
        return new WildcardLayout(tokens.substring(0, wanted));
    }

    /** Whether the token at this position, counted from 0, is no wildcard. */
    public boolean isLiteralAt(int position) {
        return position >= tokens.length() || tokens.charAt(position) == 'x';
    }

    /**
     * Replaces the tokens of a subject or pattern with this layout's wildcards.
     *
     * @return null if it has too few tokens
     */
    public String project(String subject) {
        if (tokens.isEmpty()) {
            return subject;
        }
        int length = subject.length();
        StringBuilder result = new StringBuilder(length + 1);
        int copied = 0;
        int start = 0;
        for (int i = 0; i < tokens.length(); i++) {
            char kind = tokens.charAt(i);
            if (start > length || (kind == '>' && start == length)) {
                return null;
            }
            int end = kind == '>' ? length : Subjects.tokenEnd(subject, start);
            if (kind != 'x') {
                result.append(subject, copied, start).append(kind);
                copied = end;
            }
            start = end + 1;
        }
        return result.append(subject, copied, length).toString();
    }

    /** The layout with the wildcards of both. Two patterns overlap if their projections on it are equal. */
    public WildcardLayout join(WildcardLayout other) {
        StringBuilder joined = new StringBuilder();
        for (int i = 0; i < Math.max(tokens.length(), other.tokens.length()); i++) {
            char a = i < tokens.length() ? tokens.charAt(i) : 'x';
            char b = i < other.tokens.length() ? other.tokens.charAt(i) : 'x';
            if (a == '>' || b == '>') {
                return new WildcardLayout(joined.append('>').toString());
            }
            joined.append(a == '*' ? a : b);
        }
        return new WildcardLayout(joined.toString());
    }

    @Override
    public int compareTo(WildcardLayout other) {
        return tokens.compareTo(other.tokens);
    }
}
