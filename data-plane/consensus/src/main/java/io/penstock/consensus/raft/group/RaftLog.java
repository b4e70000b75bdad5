package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.penstock.consensus.DiskReserve;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.NotProposedException;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.consensus.SnapshotProgress;
import io.penstock.consensus.Snapshots;
import io.penstock.consensus.raft.election.Lease;
import io.penstock.consensus.raft.log.EntryCodec;
import io.penstock.consensus.raft.log.MarkStorage;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.LinkRpcClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A group on the Raft engine: the port towards the state machine. */
public final class RaftLog implements RaftGroup, ApplyQueue.Taker, Proposal.Hearer, GroupMachine.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);

    private final NodeContext node;
    private final String name;
    private final GroupLoop loop;
    private final Consumer<RaftLog> closed;
    private final ApplyQueue delivery;
    private final SnapshotTransfer copies;
    private final EngineHandle handle;
    private final ReplicaState state;
    private final Lease lease;
    private final Elections elections;
    private final Replication replication;
    private final GroupEngine runner;
    private final GroupEndpoint endpoint;
    private final Divergence divergence;
    private final MemberChanges changes;
    private final CheckpointRounds checkpoints;
    private final Transfer transfer = new Transfer();
    final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** Owned by the loop, as all that is neither final nor volatile. */
    private StateMachine machine;

    private long lastTimestamp;
    private int unsettled;
    private boolean ended;

    /** Written by the loop. */
    private volatile Role role = Role.STOPPED;

    private volatile String leader = "";
    private volatile long term;
    private volatile long applied;
    private volatile long pendingBytes;
    private volatile boolean closing;

    /** @param closed is called on the loop once the group has stopped applying entries */
    public RaftLog(NodeContext node, String name, GroupLoop loop, Snapshots snapshots, Consumer<RaftLog> closed) {
        this.node = node;
        this.name = name;
        this.loop = loop;
        this.closed = closed;
        this.delivery = new ApplyQueue(loop, this, node.memory());
        this.handle = new EngineHandle(name);
        this.copies = new SnapshotTransfer(node, name, snapshots, handle);
        this.state = new ReplicaState(node, name, handle, copies::fetch, this::membersChanged);
        this.lease = new Lease(node.name(), state::members, node.timing().electionNanos());
        this.elections = new Elections(node, state, handle, lease, this::leader);
        this.replication = new Replication(node, state, handle, loop, this::idleLeader);
        GroupMachine fsm = new GroupMachine(this, delivery, elections);
        this.runner = new GroupEngine(node, state, handle, lease, elections, replication, fsm, this::yieldLeadership);
        this.divergence = new Divergence(this, state, runner, delivery);
        LeaderCheck check = new LeaderCheck(node, state, handle, () -> Reads.onLoop(this, loop), divergence::found);
        this.endpoint = new GroupEndpoint(
                node, state, handle, lease, elections, replication, copies, delivery, check, this::challenged);
        this.changes = new MemberChanges(node, state, handle, this::role, delivery, loop);
        this.checkpoints = new CheckpointRounds(node, this, state, handle, delivery);
    }

    public GroupEndpoint endpoint() {
        return endpoint;
    }

    // --- state machine and proposals ------------------------------------------------------------------------------

    @Override
    public void start(StateMachine stateMachine, long appliedIndex) {
        machine = stateMachine;
        applied = Math.max(appliedIndex, state.marks().lastIndex());
        term = state.savedTerm();
        role = state.votes() ? Role.CANDIDATE : Role.LEARNER;
        machine.roleChanged(role, "", term);
        runner.begin();
    }

    @Override
    public void propose(long timestampNanos, byte[] entry, int length, Object attachment) {
        propose(timestampNanos, entry, length, attachment, false);
    }

    @Override
    public void propose(long timestampNanos, byte[] entry, int length, Object attachment, boolean async) {
        assert loop.inLoop() : "propose is called off the loop of group " + name;
        if (length > MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException("entry of " + length + " bytes; the most is " + MAX_ENTRY_BYTES);
        }
        lastTimestamp = ReplicatedLog.entryTime(lastTimestamp, timestampNanos);
        ByteBuffer data = EntryCodec.data(entry, length, lastTimestamp, async);
        Proposal proposal = new Proposal(data, length, attachment, this);
        pendingBytes(length);
        unsettled++;
        replication.proposed();
        if (role != Role.LEADER || closing) {
            refuse(proposal);
        } else if (transfer.active()) {
            transfer.held.add(proposal);
        } else {
            submit(proposal);
        }
    }

    private void submit(Proposal proposal) {
        Task task = new Task(proposal.data, proposal, term);
        Node engine = handle.get();
        try {
            if (engine == null) {
                refuse(proposal);
            } else {
                engine.apply(task);
            }
        } catch (IllegalStateException e) {
            LOG.debug("group {} takes no entries: {}", name, e.toString());
            refuse(proposal);
        }
    }

    /** Not from within: the caller is not prepared to hear of it before propose returns. */
    private void refuse(Proposal proposal) {
        failed(proposal, new NotProposedException("group " + name + " is not led from node " + node.name()));
    }

    @Override
    public void failed(Proposal proposal, Throwable cause) {
        delivery.event(() -> {
            if (!proposal.settled) {
                settle(proposal);
                machine.failed(proposal.attachment, cause);
            }
        });
    }

    @Override
    public void entry(ApplyQueue.Committed entry) {
        Proposal proposal = entry.proposal();
        Object attachment = null;
        if (proposal != null && !proposal.settled) {
            settle(proposal);
            attachment = proposal.attachment;
        }
        if (entry.index() <= applied || role == Role.STOPPED) {
            return;
        }
        if (EntryCodec.saysNothing(entry.data(), entry.dataLength())) {
            applied = entry.index();
            return;
        }
        long time = EntryCodec.timestamp(entry.data(), entry.dataLength());
        lastTimestamp = Math.max(lastTimestamp, time);
        applied = entry.index();
        endpoint.leaderCheck().applied(applied, time);
        try {
            machine.apply(entry.index(), time, entry.data(), entry.dataLength() - EntryCodec.TRAILER, attachment);
        } catch (RuntimeException e) {
            LOG.error("entry {} of group {} cannot be applied; the group stops here", entry.index(), name, e);
            stop();
        }
    }

    @Override
    public void endOfRun() {
        if (role != Role.STOPPED) {
            machine.applied(applied);
        }
        // Only now: what the state machine has just proposed tells the followers by itself.
        if (idleLeader()) {
            replication.committed();
        }
    }

    /** Leads, and nothing that would tell the followers what is committed is on its way to them. Any thread. */
    private boolean idleLeader() {
        return role == Role.LEADER && pendingBytes == 0;
    }

    private void settle(Proposal proposal) {
        proposal.settled = true;
        pendingBytes(-proposal.length);
        if (--unsettled == transfer.held.size()) {
            offerLeadership(transfer.done);
        }
    }

    /** Only the loop writes it; others read. */
    private void pendingBytes(long change) {
        long now = pendingBytes + change;
        pendingBytes = now;
    }

    // --- what the engine tells, on the loop -----------------------------------------------------------------------

    @Override
    public void leads(long newTerm) {
        boolean handedBack = transfer.active() && role == Role.LEADER && newTerm == term;
        if (handedBack) {
            endTransfer("node " + node.name() + " leads again: the other did not take over in time", true);
            return;
        }
        if (isBygone(newTerm)) {
            return;
        }
        if (newTerm != transfer.term) {
            lease.leads(newTerm, System.nanoTime());
        }
        LinkRpcClient client = handle.client();
        if (client != null) {
            client.forgetFollowers();
        }
        become(Role.LEADER, node.name(), newTerm);
        if (transfer.active()) {
            endTransfer("node " + node.name() + " was elected again", false);
        }
    }

    @Override
    public void leadsNoMore(Status status) {
        // While leadership is handed over the role stays until the successor stands for election.
        if (!(transfer.active() && status.getRaftError() == RaftError.ETRANSFERLEADERSHIP)) {
            become(state.votes() ? Role.CANDIDATE : Role.LEARNER, "", term);
        }
    }

    @Override
    public void follows(String newLeader, long newTerm) {
        if (!isBygone(newTerm)) {
            become(state.votes() ? Role.FOLLOWER : Role.LEARNER, newLeader, newTerm);
        }
    }

    /**
     * Whether a term has ended before the loop hears of its beginning. Taking up a role costs a state machine work for
     * each stream: a loop that is behind and lives through every term falls further behind. A leader that is handing on
     * has to hear of it all the same.
     */
    private boolean isBygone(long begun) {
        return role != Role.LEADER && state.savedTerm() > begun;
    }

    @Override
    public void followsNoMore(long newTerm) {
        become(state.votes() ? Role.CANDIDATE : Role.LEARNER, "", newTerm);
    }

    private void become(Role next, String newLeader, long newTerm) {
        if (role == Role.STOPPED) {
            return;
        }
        role = next;
        leader = newLeader;
        term = newTerm;
        if (transfer.active() && next != Role.LEADER && !newLeader.isEmpty()) {
            endTransfer(null, false);
        }
        machine.roleChanged(next, newLeader, newTerm);
    }

    /** The members have changed; any thread. */
    private void membersChanged() {
        lease.membersChanged(System.nanoTime());
        delivery.event(() -> {
            boolean votes = state.votes();
            if (role == Role.LEARNER && votes) {
                become(leader.isEmpty() ? Role.CANDIDATE : Role.FOLLOWER, leader, term);
            } else if ((role == Role.FOLLOWER || role == Role.CANDIDATE) && !votes) {
                become(Role.LEARNER, leader, term);
            }
        });
    }

    @Override
    public void engineFailed(String error) {
        if (closing) {
            LOG.debug("group {} fails while it is closed: {}", name, error);
            return;
        }
        node.groupFailed(name, error);
        delivery.event(() -> become(Role.CANDIDATE, "", term));
        runner.restartLater();
    }

    // --- checkpoints and copies -----------------------------------------------------------------------------------

    @Override
    public void beginCheckpoint(LongConsumer begun) {
        checkpoints.begin(begun, divergence.stopped());
    }

    @Override
    public boolean beginPartialCheckpoint(LongConsumer begun) {
        return checkpoints.beginPartial(begun, divergence.stopped());
    }

    @Override
    public void checkpointBegun(long index, Closure done) {
        if (index > applied && role != Role.STOPPED) {
            applied = index;
        }
        checkpoints.snapshotBegun(index, done);
    }

    @Override
    public void checkpointed(long index) {
        checkpoints.end(index);
    }

    @Override
    public void force() {
        state.log().force();
    }

    @Override
    public boolean install(MarkStorage.Reader reader) {
        Snapshots.Staged staged = reader.take();
        if (staged == null) {
            return true;
        }
        SnapshotMeta meta = reader.load();
        CompletableFuture<Void> done = new CompletableFuture<>();
        delivery.event(() -> {
            try {
                if (role == Role.STOPPED) {
                    throw new IOException("the group is closed");
                }
                staged.install(meta.getLastIncludedIndex());
                applied = meta.getLastIncludedIndex();
                done.complete(null);
            } catch (IOException | RuntimeException e) {
                done.completeExceptionally(e);
            }
        });
        return copies.awaitInstalled(done, meta, state, () -> closing);
    }

    // --- leadership and members -----------------------------------------------------------------------------------

    @Override
    public CompletionStage<Void> transferLeadership(String target) {
        if (role != Role.LEADER || handle.get() == null) {
            return failedStage("group " + name + " is not led from node " + node.name());
        }
        if (transfer.active()) {
            return failedStage("leadership of group " + name + " is on its way already");
        }
        String chosen =
                target.isEmpty() ? new ReplicaView(node, this, state, handle).successor(elections.ranked()) : target;
        if (chosen.isEmpty()) {
            return failedStage("no other voter of group " + name + " is up to date");
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        transfer.begin(done, term, chosen);
        new TransferCheck(node, name, handle, loop, this::transferLapsed).watch(done);
        if (unsettled == 0) {
            offerLeadership(done);
        } else {
            loop.schedule(Transfer.MAX_DRAIN_NANOS, () -> offerLeadership(done));
        }
        return done;
    }

    private void offerLeadership(CompletableFuture<Void> done) {
        String chosen = transfer.target;
        if (chosen == null || transfer.done != done) {
            return;
        }
        transfer.target = null;
        Node engine = handle.get();
        node.later(0, () -> {
            Status status = engine == null
                    ? new Status(RaftError.ENODESHUTDOWN, "the engine has stopped")
                    : engine.transferLeadershipTo(PeerNames.peer(chosen));
            if (!status.isOk() || chosen.equals(node.name())) {
                delivery.event(() -> {
                    if (transfer.done == done) {
                        endTransfer(status.isOk() ? null : status.toString(), true);
                    }
                });
            }
        });
    }

    /** Gives up the role once the successor stands, so that this node has stopped serving before that one begins. */
    private void challenged(long newTerm) {
        if (transfer.active() && role == Role.LEADER && newTerm > term && unsettled == transfer.held.size()) {
            become(Role.CANDIDATE, "", term);
        }
    }

    private void transferLapsed() {
        if (role == Role.LEADER) {
            become(Role.CANDIDATE, "", term);
        }
        endTransfer("node " + node.name() + " no longer leads, and knows no successor", false);
    }

    /** The disk has no room here: hands leadership on if there is anyone to take it. Any thread. */
    private void yieldLeadership() {
        delivery.event(() -> {
            if (role == Role.LEADER && !transfer.active()) {
                // Asked again and again while the disk takes nothing.
                String chosen = new ReplicaView(node, this, state, handle).successorWithRoom(elections.ranked());
                var _ = transferLeadership(chosen).exceptionally(failure -> {
                    LOG.debug("group {} stays here, the disk full: {}", name, failure.getMessage());
                    return null;
                });
            }
        });
    }

    /** @param submit whether what was held back meanwhile is proposed here after all */
    private void endTransfer(String failure, boolean submit) {
        CompletableFuture<Void> done = transfer.done;
        transfer.done = null;
        transfer.target = null;
        while (!transfer.held.isEmpty()) {
            Proposal held = transfer.held.remove();
            if (submit && role == Role.LEADER) {
                submit(held);
            } else {
                refuse(held);
            }
        }
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(new IllegalStateException(failure));
        }
    }

    @Override
    public CompletionStage<Void> addLearner(String learner) {
        return changes.addLearner(learner);
    }

    @Override
    public CompletionStage<Void> promote(String learner) {
        return changes.promote(learner);
    }

    @Override
    public CompletionStage<Void> removeReplica(String replica) {
        return changes.removeReplica(replica);
    }

    @Override
    public CompletionStage<Void> changeVoters(List<String> voters) {
        return changes.changeVoters(voters);
    }

    private static <T> CompletionStage<T> failedStage(String reason) {
        return CompletableFuture.failedFuture(new IllegalStateException(reason));
    }

    @Override
    public CompletionStage<Long> readIndex() {
        return Reads.index(handle.get(), loop, delivery);
    }

    @Override
    public void preferLeaders(List<String> order) {
        elections.preferLeaders(order);
    }

    @Override
    public BooleanSupplier keepReserve(DiskReserve reserve) {
        state.room().keep(reserve, this::yieldLeadership);
        return () -> role == Role.LEADER ? state.room().refusesMessages() : reserve.full();
    }

    @Override
    public void onDivergence(DivergenceListener listener) {
        divergence.listen(listener);
    }

    @Override
    public void diverged(String reason) {
        divergence.found(reason);
    }

    @Override
    public void replayCommitted() {
        state.replay(applied + 1, endpoint.leaderCheck().committedHere(), this);
    }

    @Override
    public CompletionStage<Void> forceSoleVoter(long checkpointIndex, long newTerm) {
        return runner.restartAfter(() -> state.forceSoleVoter(checkpointIndex, newTerm));
    }

    // --- what is known --------------------------------------------------------------------------------------------

    @Override
    public List<Replica> replicas() {
        return new ReplicaView(node, this, state, handle).replicas();
    }

    @Override
    public SnapshotProgress fetching() {
        return handle.fetching();
    }

    @Override
    public Ballot ballot() {
        return state.ballot();
    }

    @Override
    public LogState logState() {
        return state.describe();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long lastIndex() {
        return Math.max(state.lastIndex(), state.marks().lastIndex());
    }

    @Override
    public long pendingBytes() {
        return pendingBytes;
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public boolean holdsLease() {
        return role == Role.LEADER && lease.holdsIn(term, System.nanoTime());
    }

    @Override
    public String leader() {
        return leader;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long appliedIndex() {
        return applied;
    }

    @Override
    public long processedIndex() {
        long queued = handle.appliedIndex();
        return role == Role.STOPPED || delivery.hasEntries() ? applied : Math.max(applied, queued);
    }

    // --- end ------------------------------------------------------------------------------------------------------

    /** Stops the group; what is pending fails. Waits for it at most 20 s, unless called on the loop. */
    @Override
    public void close() {
        closing = true;
        delivery.event(this::stop);
        if (!loop.inLoop()) {
            try {
                stopped.get(20, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn("group {} did not stop within 20 s", name);
            }
        }
    }

    /** Stops a closed group now, ahead of the events in its queue. Does nothing off the loop, where close waits. */
    public void finishClose() {
        if (closing && loop.inLoop()) {
            stop();
        }
    }

    private void stop() {
        if (ended) {
            return;
        }
        ended = true;
        closing = true;
        if (machine != null && role != Role.STOPPED) {
            if (transfer.active()) {
                endTransfer("the group was closed", false);
            }
            role = Role.STOPPED;
            leader = "";
            machine.roleChanged(Role.STOPPED, "", term);
        }
        checkpointed(0);
        delivery.close();
        closed.accept(this);
        runner.end(() -> stopped.complete(null));
    }
}
