package io.penstock.schema.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.regex.RegularExpression;
import io.penstock.schema.format.Budget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;

/** An ECMAScript pattern that runs on RE2, with a bound on the cost of a match. Thread-safe. */
final class BoundedPattern implements RegularExpression {
    /** Bounds the text, and the size with repeats expanded. RE2 expands them before it can report a size. */
    static final int MAX_SIZE = 4_000;

    private static final int UNICODE_CLASS_STEPS = 1_000;
    private static final String SPACES = "\\t-\\r\\p{Z}\\x{FEFF}";
    private static final String ESCAPE_SYNTAX = "\\\\(?:[pPux]\\{[^}]*+}|u\\p{XDigit}{4}|x\\p{XDigit}{2}|c[A-Za-z]|.)";
    private static final java.util.regex.Pattern CLASS_PART =
            java.util.regex.Pattern.compile("(?s)" + ESCAPE_SYNTAX + "|\\[");
    private static final java.util.regex.Pattern TOKEN = java.util.regex.Pattern.compile("(?s)"
            + "(?<repeat>[*+?]|\\{(?<min>\\d{1,9})(?<range>,(?<max>\\d{1,9})?)?})\\??"
            + "|\\((?:\\?(?::|P?<\\w+>)?)?|\\[(?:[^\\]\\\\]++|\\\\.)*+]|" + ESCAPE_SYNTAX + "|.");

    private final Pattern pattern;

    /** The most states of the automaton that can be active at one character. */
    private final long width;

    /** Throws {@link IllegalArgumentException} for a pattern that cannot be used. */
    BoundedPattern(String source, Budget budget) {
        requireSize(source.length());
        StringBuilder translated = new StringBuilder();
        Size size = new Size(source.startsWith("^"));
        for (Matcher token = TOKEN.matcher(source); token.find(); ) {
            size.add(token);
            translated.append(translate(token.group()));
        }
        long unicodeClasses = source.split("\\\\[pP]", -1).length - 1L;
        budget.spend(50 + 5 * size.total + translated.length() + unicodeClasses * UNICODE_CLASS_STEPS);
        try {
            pattern = Pattern.compile(translated.toString());
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "the pattern is not valid in RE2: " + e.getDescription() + ": " + e.getPattern(), e);
        }
        width = Math.min(pattern.programSize(), size.total - size.prefix + 4);
    }

    @Override
    public boolean matches(String value) {
        return pattern.matcher(value).find();
    }

    long steps(String value) {
        return 2 + (value.length() + 1) * width / 3;
    }

    private static String translate(String token) {
        return switch (token) {
            case "(?" ->
                throw new IllegalArgumentException("patterns run on RE2, without lookahead, lookbehind or flags");
            case "\\s" -> "[" + SPACES + "]";
            case "\\S" -> "[^" + SPACES + "]";
            case "[^]" -> "[\\s\\S]";
            case "[]" -> "[^\\s\\S]";
            default ->
                switch (token.charAt(0)) {
                    case '(' -> "(?:";
                    case '[' ->
                        "["
                                + CLASS_PART
                                        .matcher(token.substring(1))
                                        .replaceAll(part -> Matcher.quoteReplacement(escape(part.group())));
                    case '\\' -> escape(token);
                    default -> token;
                };
        };
    }

    private static String escape(String token) {
        if (token.length() == 1) {
            return token.equals("[") ? "\\[" : token;
        }
        return switch (token.charAt(1)) {
            case 's' -> SPACES;
            case 'u' -> token.endsWith("}") ? "\\x" + token.substring(2) : "\\x{" + token.substring(2) + "}";
            case 'c' -> token.length() == 3 ? "\\x{%x}".formatted(token.charAt(2) % 32) : token;
            case 'Q', 'k', '1', '2', '3', '4', '5', '6', '7', '8', '9' ->
                throw new IllegalArgumentException("patterns run on RE2, without backreferences or " + token);
            default -> token;
        };
    }

    private static void requireSize(long size) {
        if (size > MAX_SIZE) {
            throw new IllegalArgumentException("the pattern is larger than " + MAX_SIZE
                    + " with its repeats expanded; use maxLength for long counts");
        }
    }

    /** Adds up the states of a pattern, token by token. */
    private static final class Size {
        private final Deque<Long> groupStarts = new ArrayDeque<>();
        private long total;
        private long last;

        /** States after a leading ^, up to the first group or variable repeat. Only one of them is active at a time. */
        private long prefix;

        private boolean inPrefix;

        Size(boolean anchored) {
            inPrefix = anchored;
        }

        void add(Matcher token) {
            if (token.group("repeat") != null) {
                repeat(token);
            } else {
                single(token.group());
            }
            requireSize(total);
        }

        private void single(String token) {
            last = 1;
            if (token.startsWith("(")) {
                groupStarts.push(total);
                Budget.deeper(groupStarts.size());
            } else if (token.equals(")") && !groupStarts.isEmpty()) {
                last = total - groupStarts.pop() + 1;
            } else if (token.equals("|") && groupStarts.isEmpty()) {
                prefix = 0;
            }
            boolean assertion = List.of("^", "$", "\\b", "\\B", "\\A", "\\z").contains(token);
            inPrefix &= total == 0 || !(assertion || token.startsWith("(") || token.equals("|"));
            total++;
            prefix = inPrefix ? total : prefix;
        }

        private void repeat(Matcher token) {
            // A repeat of the anchor itself can make it optional.
            inPrefix &= total > 1;
            boolean counted = token.group("min") != null;
            long min = counted ? Long.parseLong(token.group("min")) : 0;
            long max = token.group("max") == null ? min : Long.parseLong(token.group("max"));
            long expanded = last * Math.max(1, Math.max(min, max)) + Math.max(1, max - min);
            total += expanded - last;
            last = expanded;
            prefix = inPrefix ? total : prefix;
            inPrefix &= counted && token.group("range") == null;
        }
    }
}
