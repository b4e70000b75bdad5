package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.ReplicatorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.raft.membership.Members;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.FollowerProgress;
import io.penstock.consensus.raft.rpc.LinkRpcClient;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a leader does for its followers beyond SOFAJRaft's replicators: tells them of commits early, and restarts
 * replicators that have stopped. Any thread, unless a method says otherwise.
 */
final class Replication {
    private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

    private final NodeContext node;
    private final ReplicaState state;
    private final EngineHandle engine;
    private final IdleCommitTimer notice;

    /** @param idleLeader whether this replica leads and has no entry on its way to the followers */
    Replication(NodeContext node, ReplicaState state, EngineHandle engine, GroupLoop loop, BooleanSupplier idleLeader) {
        this.node = node;
        this.state = state;
        this.engine = engine;
        this.notice = new IdleCommitTimer(loop, idleLeader, this::tellCommitted);
    }

    /** A node can be reached: what the engine gave up on for want of a link goes on. */
    void linkUp(String name) {
        ReplicatorGroup replicators = replicators();
        if (replicators != null && engine.get() != null) {
            replicators.checkReplicator(PeerNames.peer(name), true);
        }
    }

    /**
     * Everything proposed here is committed. Followers hear of that with the next append, or with a sign of life up to a
     * second later; their readers want to see earlier what was acknowledged. On the group's loop.
     */
    void committed() {
        notice.committed();
    }

    /** On the group's loop. */
    void proposed() {
        notice.proposed();
    }

    private void tellCommitted() {
        long committed = engine.committedIndex();
        Members present = state.members();
        present.voters().forEach(replica -> tellCommitted(replica, committed));
        present.learners().forEach(replica -> tellCommitted(replica, committed));
    }

    private void tellCommitted(String replica, long committed) {
        FollowerProgress follower = engine.follower(replica);
        // One that is not there yet is told when it is.
        if (follower != null && follower.lastIndex() >= committed) {
            tellCommitted(replica);
        }
    }

    private void tellCommitted(String follower) {
        ReplicatorGroup replicators = replicators();
        if (replicators != null && node.links().up(follower)) {
            replicators.sendHeartbeat(PeerNames.peer(follower), new Heard());
        }
    }

    /** A follower has what it was sent. On the link's thread. */
    void acknowledged(String follower) {
        if (notice.wanted()) {
            tellCommitted(follower);
        }
    }

    /** The client has noted the answer; the engine has no use for it. */
    private static final class Heard extends RpcResponseClosureAdapter<AppendEntriesResponse> {
        @Override
        public void run(Status status) {
            LOG.trace("a follower was told what is committed: {}", status);
        }
    }

    private ReplicatorGroup replicators() {
        LinkRpcClient client = engine.client();
        return client == null ? null : client.replicators();
    }

    /** The watchdog: appends to a follower go unanswered though it lives; the engine's way to it is made anew. */
    void stuck(String name) {
        node.later(0, () -> {
            ReplicatorGroup replicators = replicators();
            if (replicators == null || !engine.leads()) {
                return;
            }
            LOG.warn(
                    "group {}: {} is reachable but does not answer appends; restarting replication to it",
                    state.group(),
                    name);
            node.counters().watchdogResets().increment();
            PeerId peer = PeerNames.peer(name);
            replicators.stopReplicator(peer);
            boolean voter = state.members().voters().contains(name);
            if (engine.leads()) {
                replicators.addReplicator(peer, voter ? ReplicatorType.Follower : ReplicatorType.Learner);
                // What the follower has by now is not sent again, and counts only with its answer to a later entry.
                engine.proposeNothing();
            }
        });
    }
}
