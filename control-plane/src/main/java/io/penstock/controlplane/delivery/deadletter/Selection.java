package io.penstock.controlplane.delivery.deadletter;

import io.penstock.support.problem.ProblemException;
import java.util.List;

/** Which dead letters an action is for. */
sealed interface Selection {
    int MAX_SEQUENCES = 1_000;

    /** All that match. */
    record All() implements Selection {}

    /** Those at these sequences of the dead-letter stream, ascending and distinct. */
    record Some(List<Long> sequences) implements Selection {}

    static Selection of(List<String> sequences, Boolean all) {
        if (Boolean.TRUE.equals(all) == (sequences != null)) {
            throw ProblemException.invalid("sequences", "exclusive", "give exactly one of sequences and all: true");
        }
        if (sequences == null) {
            return new All();
        }
        boolean valid = !sequences.isEmpty()
                && sequences.size() <= MAX_SEQUENCES
                && sequences.stream().allMatch(seq -> seq != null && seq.matches("[1-9][0-9]{0,17}"));
        if (!valid) {
            throw ProblemException.invalid(
                    "sequences", "1 to " + MAX_SEQUENCES + " sequences from 1, each a string of digits");
        }
        return new Some(
                sequences.stream().map(Long::valueOf).distinct().sorted().toList());
    }
}
