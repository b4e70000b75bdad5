package io.penstock.schema.pattern;

import io.penstock.schema.format.Budget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Matches by Thompson's construction: it follows all possible states at once and never backtracks. It charges the
 * states that it visits, as it goes. Thread-safe.
 */
final class Automaton {
    private static final int VISITS_PER_STEP = 8;
    private static final int STATES_PER_STEP = 32;
    private static final int ACCEPT = 0;

    /** A class or a condition that leads to {@code next}. Without either, it leads to {@code other} as well. */
    private record State(CharClass members, Term condition, int next, int other) {}

    private final State[] states;
    private final int start;
    private final boolean backwards;

    Automaton(Term term, boolean backwards) {
        this.backwards = backwards;
        List<State> built = new ArrayList<>();
        add(built, null);
        start = build(term, ACCEPT, built);
        states = built.toArray(State[]::new);
    }

    /** Adds the states of a term that continues with {@code next}, and returns the first. */
    private int build(Term term, int next, List<State> built) {
        return switch (term) {
            case Term.Chars chars -> add(built, new State(chars.members(), null, next, next));
            case Term.Anchor _, Term.Look _ -> add(built, new State(null, term, next, next));
            case Term.Repeat repeat -> buildRepeat(repeat, next, built);
            case Term.Sequence sequence -> {
                int first = next;
                for (Term part : backwards ? sequence.terms() : sequence.terms().reversed()) {
                    first = build(part, first, built);
                }
                yield first;
            }
            case Term.Choice choice -> {
                int first = build(choice.options().getFirst(), next, built);
                for (Term option : choice.options().subList(1, choice.options().size())) {
                    first = add(built, new State(null, null, build(option, next, built), first));
                }
                yield first;
            }
        };
    }

    private int buildRepeat(Term.Repeat repeat, int next, List<State> built) {
        int first = next;
        int copies = repeat.min();
        if (repeat.max() == Term.Repeat.UNBOUNDED) {
            int loop = add(built, null);
            int body = build(repeat.term(), loop, built);
            built.set(loop, new State(null, null, body, next));
            // The loop's body is the last required copy, so nested repeats do not double in size.
            first = copies > 0 ? body : loop;
            copies--;
        }
        for (int i = repeat.min(); i < repeat.max(); i++) {
            first = add(built, new State(null, null, build(repeat.term(), first, built), next));
        }
        for (int i = 0; i < copies; i++) {
            first = build(repeat.term(), first, built);
        }
        return first;
    }

    private static int add(List<State> built, State state) {
        built.add(state);
        return built.size() - 1;
    }

    /** Returns whether any part of the text matches. */
    boolean find(String text, Budget budget) {
        return new Run(text, budget).matches(0, true);
    }

    /** One pass over a text. */
    private final class Run {
        private final String text;
        private final Budget budget;

        /** For each state, one more than the position at which it was last reached. */
        private final int[] reachedAt = new int[states.length];

        /** The states that are reached at the present position, in that order. */
        private int[] reached = new int[16];

        private int[] before = new int[16];
        private int count;
        private int visits;

        Run(String text, Budget budget) {
            this.text = text;
            this.budget = budget;
            budget.spend(2L + states.length / STATES_PER_STEP);
        }

        boolean matches(int from, boolean startsAnywhere) {
            int at = from;
            reach(start, at);
            while (!accepts(at)) {
                if (at == (backwards ? 0 : text.length()) || count == 0) {
                    return false;
                }
                int point = backwards ? text.codePointBefore(at) : text.codePointAt(at);
                at += backwards ? -Character.charCount(point) : Character.charCount(point);
                consume(point, at);
                if (startsAnywhere) {
                    reach(start, at);
                }
            }
            return true;
        }

        /** Follows the states that consume nothing. */
        private boolean accepts(int at) {
            for (int i = 0; i < count && reachedAt[ACCEPT] != at + 1; i++) {
                State state = states[reached[i]];
                if (state.members == null && (state.condition == null || holds(state.condition, at))) {
                    reach(state.next, at);
                    reach(state.other, at);
                }
            }
            visits += count;
            budget.spend(visits / VISITS_PER_STEP);
            visits %= VISITS_PER_STEP;
            return reachedAt[ACCEPT] == at + 1;
        }

        private boolean holds(Term condition, int at) {
            return condition instanceof Term.Look look
                    ? look.automaton().matchesAt(text, at, budget) != look.negated()
                    : ((Term.Anchor) condition).holds(text, at);
        }

        private void consume(int point, int at) {
            int[] active = reached;
            int activeCount = count;
            reached = before;
            before = active;
            count = 0;
            for (int i = 0; i < activeCount; i++) {
                State state = states[active[i]];
                if (state.members != null) {
                    visits += state.members.visits(point);
                    if (visits > Budget.TURN_STEPS) {
                        budget.spend(visits / VISITS_PER_STEP);
                        visits = 0;
                    }
                    if (state.members.contains(point)) {
                        reach(state.next, at);
                    }
                }
            }
        }

        private void reach(int state, int at) {
            if (reachedAt[state] != at + 1) {
                reachedAt[state] = at + 1;
                if (count == reached.length) {
                    reached = Arrays.copyOf(reached, 2 * count);
                }
                reached[count++] = state;
            }
        }
    }

    private boolean matchesAt(String text, int at, Budget budget) {
        return new Run(text, budget).matches(at, false);
    }
}
