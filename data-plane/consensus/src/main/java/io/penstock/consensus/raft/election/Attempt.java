package io.penstock.consensus.raft.election;

/**
 * A plan to stand for election after a delay. {@link Candidacy#stands} decides then whether the reason still holds.
 *
 * @param node the leader that is missing; empty when there was none
 * @param term the replica's term when the cause arose
 */
public record Attempt(Cause cause, String node, long term, long delayMillis) {
    /** Why a replica stands. */
    public enum Cause {
        /** The leader's process has ended. */
        LEADER_GONE,
        /** A majority granted the pre-vote. */
        PRE_VOTE_WON
    }

    /** The cause in words, for the log. */
    public String reason() {
        return switch (cause) {
            case LEADER_GONE -> "node " + node + " is gone";
            case PRE_VOTE_WON -> node.isEmpty() ? "nobody leads" : "nothing is heard of " + node;
        };
    }
}
