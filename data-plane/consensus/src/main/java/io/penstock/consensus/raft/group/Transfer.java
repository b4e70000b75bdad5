package io.penstock.consensus.raft.group;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** The state of a group's leader transfer. Owned by the loop. */
final class Transfer {
    /** How long a transfer waits for the proposals in flight, whose outcome a deposed leader would not learn. */
    static final long MAX_DRAIN_NANOS = 1_000_000_000L;

    /** Proposals made during the transfer. */
    final ArrayDeque<Proposal> held = new ArrayDeque<>();

    CompletableFuture<Void> done;

    /** The term that the transfer is to end. */
    long term;

    /** The successor while the transfer waits for the proposals in flight, else null. */
    String target;

    boolean active() {
        return done != null;
    }

    void begin(CompletableFuture<Void> result, long leaderTerm, String successor) {
        done = result;
        term = leaderTerm;
        target = successor;
    }
}
