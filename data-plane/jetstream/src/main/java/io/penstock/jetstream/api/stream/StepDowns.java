package io.penstock.jetstream.api.stream;

import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.host.HostedGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Leaders step down because an account asks for it. Other accounts share the group and are spared: what their consumers
 * did is in the log first, and nobody who asks over and over keeps the group without a leader. Owned by the loop.
 */
public final class StepDowns {
    /** A leader leads at least so long; a request that comes earlier waits. */
    private static final long LEAST_TERM_NANOS = 1_000_000_000L;

    /** By group, the term whose end is asked for. */
    private final Map<String, Long> ending = new HashMap<>();

    /**
     * Completes when another replica leads; fails when none takes over, or that is under way already.
     *
     * @param successor its node, empty for any
     */
    public CompletionStage<Void> ask(HostedGroup group, RaftGroup raft, String successor) {
        Long term = raft.term();
        if (term.equals(ending.put(raft.name(), term))) {
            return overtaken();
        }
        CompletableFuture<Void> due = new CompletableFuture<>();
        long wait = Math.max(0, LEAST_TERM_NANOS - group.context().ledNanos());
        var _ = group.context().loop().schedule(wait, () -> due.complete(null));
        return due.thenCompose(nothing -> term == raft.term() ? group.transferLeadership(successor) : overtaken())
                .whenComplete((done, failure) -> ending.remove(raft.name(), term));
    }

    private static CompletionStage<Void> overtaken() {
        return CompletableFuture.failedFuture(new IllegalStateException("the leader changes for another reason"));
    }
}
