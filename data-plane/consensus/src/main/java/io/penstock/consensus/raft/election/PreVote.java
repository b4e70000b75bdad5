package io.penstock.consensus.raft.election;

import java.util.List;

/** One round of asking the other voters whether they would vote for this replica in the next term. Thread-safe. */
public final class PreVote {
    /** What follows from an answer. */
    public sealed interface Outcome {}

    /** Nothing follows. */
    public record Undecided() implements Outcome {}

    /** The voter is in a later term. This replica takes that term first: standing now would only cost a timeout. */
    public record Behind(long term) implements Outcome {}

    /** This answer completes a majority. */
    public record Won(Attempt attempt) implements Outcome {}

    private final Attempt attempt;
    private final List<String> asked;
    private int missingGrants;

    PreVote(Attempt attempt, List<String> asked, int neededGrants) {
        this.attempt = attempt;
        this.asked = asked;
        this.missingGrants = neededGrants;
    }

    /** The voters to send the request to. */
    public List<String> asked() {
        return asked;
    }

    /** The term that the request names. */
    public long nextTerm() {
        return attempt.term() + 1;
    }

    /** Counts the answer of a voter that is in {@code voterTerm}. */
    public synchronized Outcome answered(long voterTerm, boolean granted) {
        if (voterTerm > attempt.term()) {
            return new Behind(voterTerm);
        }
        return granted && --missingGrants == 0 ? new Won(attempt) : new Undecided();
    }
}
