package io.penstock.schema.pattern;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.penstock.schema.format.Budget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;

/**
 * An ECMAScript pattern whose matching spends steps. RE2 checks the syntax but does not match, because it has no
 * lookaround and cannot count its work. Thread-safe.
 */
public final class BoundedPattern {
    /** Bounds the text, and the size with repeats expanded. RE2 expands them before it can report a size. */
    static final int MAX_SIZE = 4_000;

    private static final int UNICODE_CLASS_STEPS = 1_000;
    private static final Set<String> LOOKAROUND = Set.of("(?=", "(?!", "(?<=", "(?<!");
    private static final String SPACES = "\\t-\\r\\p{Z}\\x{FEFF}";
    private static final String ESCAPE_SYNTAX =
            "\\\\(?:[pPux]\\{[^}]*+}|[pP][A-Z]|u\\p{XDigit}{4}|x\\p{XDigit}{2}|0[0-7]{0,2}|c[A-Za-z]|.)";
    private static final java.util.regex.Pattern CLASS_PART =
            java.util.regex.Pattern.compile("(?s)" + ESCAPE_SYNTAX + "|\\[");
    private static final java.util.regex.Pattern TOKEN = java.util.regex.Pattern.compile("(?s)"
            + TermParser.REPEAT_SYNTAX
            + "|\\((?:\\?(?::|<?[=!]|P?<\\w+>)?)?|\\[(?:[^\\]\\\\]++|\\\\.)*+]|" + ESCAPE_SYNTAX + "|.");
    private static final java.util.regex.Pattern EMOJI_PROPERTY = java.util.regex.Pattern.compile(
            "(?<=\\\\[pP]\\{)(?:" + String.join("|", CharClass.EMOJI_PROPERTIES.keySet()) + ")(?=})");
    private static final java.util.regex.Pattern PROPERTY =
            java.util.regex.Pattern.compile("(?s)\\\\(?:[pP]\\{([\\w=]++)}|.)");

    private final String source;
    private final long buildSteps;

    /** Built by the first match, because a check can pause and compiling cannot. Threads may each build one. */
    private volatile Automaton automaton;

    /** Throws {@link IllegalArgumentException} for a pattern that cannot be used. */
    public BoundedPattern(String source, Budget budget) {
        requireSize(source.length());
        StringBuilder withoutLookaround = new StringBuilder();
        Size size = new Size();
        for (Matcher token = TOKEN.matcher(source); token.find(); ) {
            size.add(token);
            withoutLookaround.append(LOOKAROUND.contains(token.group()) ? "(?:" : translate(token.group()));
        }
        String forRe2 = EMOJI_PROPERTY.matcher(withoutLookaround).replaceAll("Z");
        long unicodeClasses = source.split("\\\\[pP]", -1).length - 1L;
        buildSteps = 50 + 5 * size.total + forRe2.length() + unicodeClasses * UNICODE_CLASS_STEPS;
        budget.spend(buildSteps);
        String known = PROPERTY.matcher(forRe2)
                .replaceAll(escape -> escape.group(1) != null && UnicodeProperties.jdkClass(escape.group(1)) != null
                        ? "\\\\pZ"
                        : "$0");
        try {
            var _ = Pattern.compile(known);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "the pattern is not valid in RE2: " + e.getDescription() + ": " + e.getPattern(), e);
        }
        this.source = source;
    }

    /** Returns whether any part of the value matches. */
    public boolean matches(String value, Budget budget) {
        if (automaton == null) {
            List<String> tokens = TOKEN.matcher(source)
                    .results()
                    .map(token -> translate(token.group()))
                    .toList();
            automaton = new Automaton(TermParser.parse(tokens), false);
            budget.pace(buildSteps);
        }
        return automaton.find(value, budget);
    }

    private static String translate(String token) {
        return switch (token) {
            case "(?" -> throw new IllegalArgumentException("a pattern cannot have inline flags");
            case "(?=", "(?!", "(?<=", "(?<!" -> token;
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
                throw new IllegalArgumentException("a pattern cannot have backreferences or " + token);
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
            }
            total++;
        }

        private void repeat(Matcher token) {
            boolean counted = token.group("min") != null;
            long min = counted ? Long.parseLong(token.group("min")) : 0;
            long max = token.group("max") == null ? min : Long.parseLong(token.group("max"));
            long expanded = last * Math.max(1, Math.max(min, max)) + Math.max(1, max - min);
            total += expanded - last;
            last = expanded;
        }
    }
}
