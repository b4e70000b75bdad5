package io.penstock.jetstream.host;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Tells accounts when a replicated group has had no leader for {@link #LOST_NANOS}, and again each time as long has
 * passed. An election that finds a leader sooner raises no alarm. Owned by the loop.
 */
final class QuorumWatch {
    private static final long LOST_NANOS = 20_000_000_000L;
    private static final int TOLD_PER_SLICE = 128;

    private final GroupContext group;
    private final Function<String, Advisories> advisories;
    private GroupLoop.Timer timer;

    /** @param advisories by account */
    QuorumWatch(GroupContext group, Function<String, Advisories> advisories) {
        this.group = group;
        this.advisories = advisories;
    }

    /** The group's role or leader changed. */
    void roleChanged() {
        if (!leaderless()) {
            stop();
        } else if (timer == null) {
            timer = group.loop().schedule(LOST_NANOS, this::lost);
        }
    }

    void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private boolean leaderless() {
        return group.replicated() && !group.isStopped() && group.log().leader().isEmpty();
    }

    private void lost() {
        timer = null;
        roleChanged();
        if (!leaderless() || !(group.log() instanceof RaftGroup log)) {
            return;
        }
        List<Replica> replicas = log.replicas();
        String self = group.options().serverName();
        boolean votes = replicas.stream().anyMatch(r -> r.voter() && r.node().equals(self));
        if (!votes || group.assignments().expelled()) {
            // The voters may have a leader that this node does not hear of.
            return;
        }
        for (StreamMachine stream : new ArrayList<>(group.streams().all())) {
            if (!stream.isHidden()) {
                tell(stream, replicas);
            }
        }
        group.loopContext().flush();
    }

    private void tell(StreamMachine stream, List<Replica> replicas) {
        Advisories account = advisories.apply(stream.account());
        String name = stream.config().name();
        account.quorumLost(name, replicas);
        Iterator<ConsumerState> consumers = stream.consumerTable().snapshot().iterator();
        BooleanSupplier step = () -> {
            for (int i = 0; i < TOLD_PER_SLICE && consumers.hasNext(); i++) {
                account.quorumLost(name, consumers.next().name(), replicas);
            }
            return consumers.hasNext() && leaderless();
        };
        if (step.getAsBoolean()) {
            group.loopContext().scheduler().add(stream.account(), step);
        }
    }
}
