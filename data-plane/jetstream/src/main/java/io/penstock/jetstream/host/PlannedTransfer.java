package io.penstock.jetstream.host;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.consumer.delivery.WithdrawnPull;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * One leader transfer that clients see only as a delay: holds their messages, completes those in flight, transfers, passes the
 * waiting pulls on and releases the clients. A step that times out does not stop the transfer. Owned by the group's loop.
 */
final class PlannedTransfer {
    private static final long MAX_STEP_NANOS = 1_000_000_000L;
    private static final long POLL_NANOS = 1_000_000L;

    private final HostedGroup group;
    private final RaftGroup raft;
    private final GroupLoop loop;
    private final ClientHolds holds;
    private final String successor;
    private final long term;
    private final List<WithdrawnPull> pulls = new ArrayList<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private boolean settled;
    private Throwable failure;

    PlannedTransfer(HostedGroup group, RaftGroup raft, ClientHolds holds, String successor) {
        this.group = group;
        this.raft = raft;
        this.loop = group.context().loop();
        this.holds = holds;
        this.successor = successor;
        this.term = raft.term();
    }

    CompletableFuture<Void> start() {
        holds.hold(group.name(), () -> loop.execute(this::settle));
        return done;
    }

    private void settle() {
        group.leaders().settle(() -> settled = true);
        await(loop, () -> settled, this::transfer);
    }

    private void transfer() {
        if (raft.term() != term) {
            transferred(new IllegalStateException("the leader changes for another reason"));
            return;
        }
        group.leaders().led().forEach(stream -> stream.ledConsumers().withdrawPulls(pulls));
        var _ = raft.transferLeadership(successor).whenComplete((_, cause) -> loop.execute(() -> transferred(cause)));
    }

    private void transferred(Throwable cause) {
        failure = cause;
        await(loop, () -> !raft.leader().isEmpty(), () -> {
            if (group.leading() || raft.leader().isEmpty()) {
                finish(group.leading());
            } else {
                holds.awaitServing(group.name(), raft.leader(), serving -> loop.execute(() -> finish(serving)));
            }
        });
    }

    private void finish(boolean serving) {
        group.leaders().resume();
        pulls.forEach(serving ? WithdrawnPull::resend : WithdrawnPull::refuse);
        group.context().loopContext().flush();
        holds.release(group.name());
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
