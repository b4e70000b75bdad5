package io.penstock.jetstream.host;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.consumer.delivery.WithdrawnPull;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.move.LeaderState;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * One leader transfer that clients see only as a delay: pauses their messages, completes those in flight, transfers, passes
 * open batches, pins and waiting pulls on, and releases the clients. A step that times out does not stop the transfer.
 * Owned by the group's loop.
 */
final class PlannedTransfer {
    private static final long MAX_STEP_NANOS = 1_000_000_000L;

    /** How long held clients wait for the remaining writes of fast batches and purges. */
    private static final long MAX_WRITES_NANOS = 250_000_000L;

    private static final long POLL_NANOS = 1_000_000L;

    private final HostedGroup group;
    private final RaftGroup raft;
    private final GroupLoop loop;
    private final ClientPauses pauses;
    private final String successor;
    private final String asker;
    private final long term;
    private final LeaderState state;
    private final List<WithdrawnPull> pulls = new ArrayList<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private boolean settled;
    private Throwable failure;

    /** @param asker the account that asked for the transfer; empty for none */
    PlannedTransfer(HostedGroup group, RaftGroup raft, GroupRegistry registry, String successor, String asker) {
        this.group = group;
        this.raft = raft;
        this.loop = group.context().loop();
        this.pauses = registry.pauses();
        this.state = new LeaderState(group.context(), registry);
        this.asker = asker;
        this.successor = successor;
        this.term = raft.term();
    }

    CompletableFuture<Void> start() {
        // A large purge gets time to end before any client waits.
        awaitWrites(MAX_STEP_NANOS, () -> pauses.pause(group.name(), () -> loop.execute(this::settle)));
        return done;
    }

    private void awaitWrites(long nanos, Runnable then) {
        List<StreamLeader> writing = group.leaders().led();
        BooleanSupplier written = () -> {
            writing.removeIf(stream -> !stream.hasUnfinishedWrites());
            return writing.isEmpty();
        };
        poll(loop, loop.steady() + nanos, written, then);
    }

    private void settle() {
        assert OnLoop.check(loop);
        group.leaders().settle(() -> settled = true);
        await(loop, () -> settled, () -> awaitWrites(MAX_WRITES_NANOS, this::transfer));
    }

    private void transfer() {
        if (raft.term() != term) {
            transferred(new IllegalStateException("the leader changes for another reason"));
            return;
        }
        group.leaders().led().forEach(stream -> stream.ledConsumers().withdrawPulls(pulls));
        state.withdraw(group.leaders().led(), asker);
        var _ = raft.transferLeadership(successor).whenComplete((_, cause) -> loop.execute(() -> transferred(cause)));
    }

    private void transferred(Throwable cause) {
        assert OnLoop.check(loop);
        failure = cause;
        await(loop, () -> !raft.leader().isEmpty(), () -> {
            if (group.leading() || raft.leader().isEmpty()) {
                passOn(group.leading());
            } else {
                pauses.awaitServing(group.name(), raft.leader(), serving -> loop.execute(() -> passOn(serving)));
            }
        });
    }

    private void passOn(boolean serving) {
        assert OnLoop.check(loop);
        if (!raft.leader().isEmpty()) {
            state.sendTo(raft.leader());
        }
        await(loop, state::isSent, () -> finish(serving));
    }

    private void finish(boolean serving) {
        state.stop();
        group.leaders().resume();
        pulls.forEach(serving ? WithdrawnPull::resend : WithdrawnPull::refuse);
        group.context().loopContext().flush();
        pauses.release(group.name());
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
    }

    /** Runs {@code then} once the condition holds or the step has timed out. */
    static void await(GroupLoop loop, BooleanSupplier condition, Runnable then) {
        poll(loop, loop.steady() + MAX_STEP_NANOS, condition, then);
    }

    private static void poll(GroupLoop loop, long deadline, BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean() || loop.steady() >= deadline) {
            then.run();
        } else {
            loop.schedule(POLL_NANOS, () -> poll(loop, deadline, condition, then));
        }
    }
}
