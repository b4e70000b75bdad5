package io.penstock.schema.pattern;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds the terms of one pattern from tokens whose syntax RE2 has checked. */
final class TermParser {
    /** RE2 reads a count with a leading zero as text. */
    static final String REPEAT_SYNTAX =
            "(?<repeat>[*+?]|\\{(?<min>0|[1-9]\\d{0,8})(?<range>,(?<max>0|[1-9]\\d{0,8})?)?})\\??";

    private static final Pattern REPEAT = Pattern.compile(REPEAT_SYNTAX);
    private static final Term ANY = new Term.Chars(new CharClass("[^\\n]"));

    private final List<String> tokens;
    private final Map<String, Term> classes = new HashMap<>();
    private int next;

    private TermParser(List<String> tokens) {
        this.tokens = tokens;
    }

    static Term parse(List<String> tokens) {
        return new TermParser(tokens).group();
    }

    /** Reads up to the closing parenthesis or the end. */
    private Term group() {
        List<Term> options = new ArrayList<>();
        List<Term> terms = new ArrayList<>();
        while (next < tokens.size()) {
            String token = tokens.get(next++);
            Matcher repeat = "*+?{".indexOf(token.charAt(0)) < 0 ? null : REPEAT.matcher(token);
            if (token.equals(")")) {
                break;
            } else if (token.equals("|")) {
                options.add(new Term.Sequence(terms));
                terms = new ArrayList<>();
            } else if (repeat != null && repeat.matches()) {
                terms.add(repeat(terms.removeLast(), repeat));
            } else {
                terms.add(single(token));
            }
        }
        options.add(new Term.Sequence(terms));
        return new Term.Choice(options);
    }

    private Term single(String token) {
        return switch (token) {
            case "(?:" -> group();
            case "(?=", "(?!", "(?<=", "(?<!" ->
                new Term.Look(new Automaton(group(), token.contains("<")), token.endsWith("!"));
            case "^", "\\A" -> Term.Anchor.START;
            case "$", "\\z" -> Term.Anchor.END;
            case "\\b" -> Term.Anchor.WORD_BOUNDARY;
            case "\\B" -> Term.Anchor.NO_WORD_BOUNDARY;
            case "." -> ANY;
            default ->
                token.codePointCount(0, token.length()) == 1
                        ? new Term.Chars(new CharClass(token.codePointAt(0)))
                        : classes.computeIfAbsent(token, text -> new Term.Chars(new CharClass(text)));
        };
    }

    private static Term repeat(Term term, Matcher token) {
        return switch (token.group("repeat")) {
            case "*" -> new Term.Repeat(term, 0, Term.Repeat.UNBOUNDED);
            case "+" -> new Term.Repeat(term, 1, Term.Repeat.UNBOUNDED);
            case "?" -> new Term.Repeat(term, 0, 1);
            default -> {
                int min = Integer.parseInt(token.group("min"));
                int open = token.group("range") == null ? min : Term.Repeat.UNBOUNDED;
                yield new Term.Repeat(
                        term, min, token.group("max") == null ? open : Integer.parseInt(token.group("max")));
            }
        };
    }
}
