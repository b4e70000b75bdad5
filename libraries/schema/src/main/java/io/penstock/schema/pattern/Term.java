package io.penstock.schema.pattern;

import java.util.List;

/** A part of a parsed pattern. */
sealed interface Term {
    record Chars(CharClass members) implements Term {}

    record Sequence(List<Term> terms) implements Term {}

    record Choice(List<Term> options) implements Term {}

    record Repeat(Term term, int min, int max) implements Term {
        static final int UNBOUNDED = -1;
    }

    /** A lookahead, or a lookbehind if its automaton runs backwards. */
    record Look(Automaton automaton, boolean negated) implements Term {}

    enum Anchor implements Term {
        START,
        END,
        WORD_BOUNDARY,
        NO_WORD_BOUNDARY;

        boolean holds(String text, int at) {
            return switch (this) {
                case START -> at == 0;
                case END -> at == text.length();
                case WORD_BOUNDARY -> isWord(text, at - 1) != isWord(text, at);
                case NO_WORD_BOUNDARY -> isWord(text, at - 1) == isWord(text, at);
            };
        }

        private static boolean isWord(String text, int at) {
            char found = at >= 0 && at < text.length() ? text.charAt(at) : ' ';
            return found == '_' || (found < 128 && Character.isLetterOrDigit(found));
        }
    }
}
