package io.penstock.jetstream.cluster.hosting;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** This node's replica of a Raft group, and the loop that runs it. Any thread. */
public record LocalGroup(RaftGroup log, GroupLoop loop) {
    public String name() {
        return log.name();
    }

    /** The other voters that could lead at once. Only the leader knows of any. */
    public List<String> successors() {
        return log.replicas().stream()
                .filter(Replica::canTakeOver)
                .map(Replica::node)
                .toList();
    }

    /**
     * Makes a call that only the group's loop may make.
     *
     * @param done gets the failure, or null, on {@code caller}
     */
    public void change(Function<RaftGroup, CompletionStage<Void>> call, Executor caller, Consumer<Throwable> done) {
        loop.execute(() -> {
            try {
                var _ = call.apply(log).whenComplete((nothing, failure) -> caller.execute(() -> done.accept(failure)));
            } catch (RuntimeException e) {
                caller.execute(() -> done.accept(e));
            }
        });
    }
}
