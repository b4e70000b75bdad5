package io.penstock.jetstream.archive;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.group.ArchiveQuestion;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.loop.OnLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which replicas of a group can use the archive, and transfers the group to one of them when the leader cannot.
 * Runs while this node leads. Owned by the loop.
 */
final class ReplicaAccess {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaAccess.class);
    private static final int TICKS_PER_POLL = 5;
    private static final long TRANSFER_PAUSE_NANOS = 30 * ArchiveContext.SECOND;

    private final GroupContext group;
    private final PeerRequests peers;
    private final ArchiveWatch watch;
    private final Function<String, CompletionStage<Void>> transfer;
    private final Set<String> unusable = new HashSet<>();
    private final Set<String> asked = new HashSet<>();

    /** Null unless it runs. */
    private GroupLoop.Timer timer;

    private int ticks;
    private long lastTransfer;

    ReplicaAccess(
            GroupContext group,
            PeerRequests peers,
            ArchiveWatch watch,
            Function<String, CompletionStage<Void>> transfer) {
        this.group = group;
        this.peers = peers;
        this.watch = watch;
        this.transfer = transfer;
        this.lastTransfer = group.loop().steady() - TRANSFER_PAUSE_NANOS;
    }

    void setRunning(boolean wanted) {
        if (wanted && timer == null) {
            ticks = 0;
            timer = group.loop().schedule(ArchiveContext.SECOND, this::tick);
        } else if (!wanted && timer != null) {
            timer.cancel();
            timer = null;
            unusable.clear();
        }
    }

    boolean anyUnusable() {
        return !unusable.isEmpty();
    }

    private void tick() {
        timer = group.loop().schedule(ArchiveContext.SECOND, this::tick);
        boolean leaving = watch.isUnusable() && mayTransfer();
        if (ticks++ % TICKS_PER_POLL != 0 && !leaving) {
            return;
        }
        List<String> nodes = ((RaftGroup) group.log())
                .replicas().stream()
                        .filter(Replica::onlineFollower)
                        .filter(replica -> replica.canTakeOver() || !leaving)
                        .map(Replica::node)
                        .toList();
        unusable.retainAll(nodes);
        nodes.stream().filter(asked::add).forEach(node -> ask(node, leaving));
    }

    private boolean mayTransfer() {
        return group.loop().steady() - lastTransfer >= TRANSFER_PAUSE_NANOS;
    }

    private void ask(String node, boolean leaving) {
        ArchiveQuestion question = leaving ? ArchiveQuestion.CONFIRM_USABLE : ArchiveQuestion.USABLE;
        var _ = peers.ask(node, question.encode(group.name(), 0, ""))
                .whenComplete((answer, failure) -> group.loop().execute(() -> {
                    asked.remove(node);
                    if (failure == null && timer != null) {
                        answered(node, answer[0] == ArchiveQuestion.YES, leaving);
                    }
                }));
    }

    private void answered(String node, boolean usable, boolean leaving) {
        assert OnLoop.check(group.loop());
        if (!usable) {
            unusable.add(node);
            return;
        }
        unusable.remove(node);
        if (leaving && watch.isUnusable() && mayTransfer()) {
            lastTransfer = group.loop().steady();
            LOG.warn("group {}: this node cannot use the archive, so {} takes over", group.name(), node);
            var _ = transfer.apply(node);
        }
    }
}
