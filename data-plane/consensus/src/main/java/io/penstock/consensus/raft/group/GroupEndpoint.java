package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.Message;
import io.penstock.consensus.Fitness;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.election.Lease;
import io.penstock.consensus.raft.log.AppliedEntries;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.AppendLane;
import io.penstock.consensus.raft.rpc.CompactedPrefix;
import io.penstock.consensus.raft.rpc.Replies;
import io.penstock.consensus.raft.rpc.TransferProbe;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/** The side of a group that its node drives: requests of other nodes, changes of links, and time. Any thread. */
public final class GroupEndpoint {
    private final ReplicaState state;
    private final EngineHandle handle;
    private final Lease lease;
    private final Elections elections;
    private final Replication replication;
    private final ReplicationCheck replicationCheck;
    private final SnapshotTransfer copies;
    private final ApplyQueue applyQueue;
    private final LeaderCheck leaderCheck;
    private final Resignation resignation;
    private final AppendLane appends;
    private volatile boolean shut;

    /** Gets the term of each vote request, on the loop. */
    private final LongConsumer challenged;

    GroupEndpoint(
            NodeContext node,
            ReplicaState state,
            EngineHandle handle,
            Lease lease,
            Elections elections,
            Replication replication,
            SnapshotTransfer copies,
            ApplyQueue applyQueue,
            LeaderCheck leaderCheck,
            LongConsumer challenged) {
        this.appends = new AppendLane(node.groupThreads());
        this.state = state;
        this.handle = handle;
        this.lease = lease;
        this.elections = elections;
        this.replication = replication;
        this.replicationCheck = new ReplicationCheck(node, state, handle, replication);
        this.copies = copies;
        this.applyQueue = applyQueue;
        this.leaderCheck = leaderCheck;
        this.resignation = new Resignation(node, state, handle, lease);
        this.challenged = challenged;
    }

    /** Runs the group's requests that may wait for its lock or the disk, in the order of their arrival. */
    public Executor blocking() {
        return elections.blocking();
    }

    /** Checks whether the leader is missing, or whether this leader replicates; one thread at a time. */
    public void tick(long now) {
        replicationCheck.tick(now);
        elections.tick(now);
    }

    /** May wait for the engine's lock. */
    public void linkUp(String peer) {
        replication.linkUp(peer);
    }

    /** The peer may restart and forget whom it acknowledged, so the lease no longer counts on it. Does not wait. */
    public void linkDown(String peer) {
        lease.lost(peer, System.nanoTime());
        leaderCheck.linkDown(peer);
    }

    /** Returns whether this replica hangs and leaves requests to others; one thread at a time. Does not wait. */
    public boolean heed(Fitness fitness, long now) {
        state.room().review(fitness.full());
        return resignation.review(fitness, elections.ranked(), now);
    }

    public void processGone(String peer) {
        elections.processGone(peer);
    }

    /** Tells a replica that may have lost entries where this log ends. May wait for the engine's lock. */
    public void tellLogEnd(PeerLinks.Request request) {
        elections.tail().answer(request);
    }

    /** A file of the state for another node; the empty name is the manifest. */
    public InputStream openFile(String peer, String file) throws IOException {
        return copies.serve(peer, file);
    }

    /** Takes this replica's vote until a leader adds it again. */
    public void withholdVote() {
        state.withholdVote();
    }

    /** Answers a follower's {@link LeaderCheck}. May read the disk. */
    public void answerCheck(PeerLinks.Request request) {
        leaderCheck.answer(request);
    }

    /** The last entry that this replica has applied, in this process or an earlier one. */
    public AppliedEntries.Applied applied() {
        return leaderCheck.applied();
    }

    LeaderCheck leaderCheck() {
        return leaderCheck;
    }

    /** Refuses all further requests. */
    void shut() {
        shut = true;
    }

    /** Null while no engine runs, and after {@link #shut}. */
    AppendLane.Engine engine() {
        return shut ? null : handle.get();
    }

    /** Does not wait. */
    void append(AppendLane.Engine engine, AppendEntriesRequest append, Replies replies) {
        lease.sawTerm(append.getTerm());
        if (!elections.heardLeader(replies.getRemoteAddress(), append.getTerm())) {
            replies.sendError(RaftError.EBUSY, "this replica is electing another leader");
            return;
        }
        resignation.heardLeader();
        if (refusedForDisk(append.getTerm(), replies)) {
            return;
        }
        boolean syncs = append.getTerm() > state.savedTerm() || state.waiting();
        if (!appends.offer(engine, syncs, () -> appendNow(engine, append, replies))) {
            replies.sendError(RaftError.EBUSY, "group " + state.group() + " waits for its disk");
        }
    }

    private void appendNow(NodeImpl engine, AppendEntriesRequest append, Replies replies) {
        state.heardLeader(append.getCommittedIndex());
        if (append.getEntriesCount() > 0 && applyQueue.full()) {
            // The leader sends them again after a heartbeat interval.
            replies.sendError(RaftError.EBUSY, "group " + state.group() + " is behind in applying entries");
            return;
        }
        if (append.getEntriesCount() > 0
                && !state.room().admits(append, state.log().lastIndex(), System.nanoTime())) {
            replies.sendError(RaftError.EBUSY, "the disk of this node is at its reserve");
            return;
        }
        Replies answers = state.counts() ? replies : replies.learning();
        answers.sendIfAny(engine.handleAppendEntriesRequest(
                CompactedPrefix.skip(append, state.marks().last()),
                new RpcRequestClosure(answers, AppendEntriesResponse.getDefaultInstance())));
    }

    /**
     * Whether this replica has committed all that its leader's snapshot covers. A leader sends such a snapshot after it has
     * missed the answers. SOFAJRaft would fetch it and then reject it as stale, without end. Waits for the engine's lock.
     */
    boolean hasCommitted(AppendLane.Engine engine, InstallSnapshotRequest install) {
        return engine.locked(() -> engine.getNodeState() == State.STATE_FOLLOWER
                && install.getTerm() == state.savedTerm()
                && engine.getLastCommittedIndex() >= install.getMeta().getLastIncludedIndex());
    }

    /** Whether the last snapshot did not fit, and the next attempt is not due yet. */
    boolean waitsForRoom() {
        return copies.waitsForRoom();
    }

    void vote(NodeImpl engine, RequestVoteRequest vote, Replies replies) {
        if (refusedForDisk(vote.getTerm(), replies)) {
            return;
        }
        if (!vote.getPreVote()) {
            applyQueue.event(() -> challenged.accept(vote.getTerm()));
        }
        elections.vote(engine, vote, replies);
    }

    void timeoutNow(NodeImpl engine, TimeoutNowRequest now, Replies replies) {
        if (TransferProbe.isQuestion(now)) {
            replies.sendResponse(refusal(state.savedTerm()));
            return;
        }
        state.offered(PeerNames.node(PeerId.parsePeer(now.getServerId())), now.getTerm());
        if (state.mayStand() && elections.acceptsOffer(now.getTerm())) {
            replies.sendIfAny(engine.handleTimeoutNowRequest(
                    now, new RpcRequestClosure(replies, TimeoutNowResponse.getDefaultInstance())));
        } else {
            replies.sendResponse(refusal(now.getTerm()));
        }
    }

    private boolean refusedForDisk(long term, Replies replies) {
        boolean refused = resignation.refuses(term);
        if (refused) {
            replies.sendError(RaftError.EBUSY, "the disk of this node hangs");
        }
        return refused;
    }

    private static Message refusal(long term) {
        return TimeoutNowResponse.newBuilder().setTerm(term).setSuccess(false).build();
    }
}
