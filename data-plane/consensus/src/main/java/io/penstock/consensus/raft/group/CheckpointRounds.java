package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.ReplicatedLog.Role;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/** Ties the state machine's checkpoints to SOFAJRaft's snapshots, which advance the mark. Owned by the group's loop. */
final class CheckpointRounds {
    private final NodeContext node;
    private final ReplicatedLog group;
    private final ReplicaState state;
    private final EngineHandle handle;
    private final ApplyQueue delivery;
    private final LogRetention retention;

    /** Receives the index at which a checkpoint begins; null when none was asked for. */
    private LongConsumer wanted;

    /** Ends SOFAJRaft's snapshot; null when none is under way. */
    private Closure snapshot;

    /** The members that have had no link since the last full round began. */
    private Set<String> awayAtFullRound = new HashSet<>();

    private long startIndex;

    /** Unlike the applied index, this counts SOFAJRaft's own entries. */
    private long committedAtStart;

    CheckpointRounds(
            NodeContext node, ReplicatedLog group, ReplicaState state, EngineHandle handle, ApplyQueue delivery) {
        this.node = node;
        this.group = group;
        this.state = state;
        this.handle = handle;
        this.delivery = delivery;
        this.retention = new LogRetention(node, state, handle);
    }

    /** Leaves the mark where it is, and drops the log before it. Returns false if the round has to be a full one. */
    boolean beginPartial(LongConsumer begun, boolean diverged) {
        NodeImpl engine = handle.get();
        Set<String> away = away();
        awayAtFullRound.retainAll(away);
        // After a full round, this replica's checkpoints alone have everything that an absent replica has.
        if (diverged || !mayBegin(engine) || !retention.markHasPresentVoters() || !awayAtFullRound.equals(away)) {
            return false;
        }
        if (state.log().firstIndex() <= state.marks().lastIndex() && !holdsLog()) {
            node.later(0, () -> EngineLog.compact(engine));
        }
        start(begun, group.appliedIndex());
        return true;
    }

    private Set<String> away() {
        Set<String> away = new HashSet<>(state.members().all());
        away.removeIf(member -> member.equals(node.name()) || node.links().up(member));
        return away;
    }

    private boolean mayBegin(Node engine) {
        return engine != null
                && group.role() != Role.STOPPED
                && wanted == null
                && snapshot == null
                && handle.fetching() == null;
    }

    /** @param diverged whether the engine has stopped for good, so that no mark is written */
    void begin(LongConsumer begun, boolean diverged) {
        Node engine = handle.get();
        awayAtFullRound = mayBegin(engine) ? away() : new HashSet<>();
        if (diverged) {
            start(begun, group.appliedIndex());
        } else if (!mayBegin(engine)) {
            begun.accept(-1);
        } else if (keepsMark()) {
            start(begun, group.appliedIndex());
        } else {
            wanted = begun;
            // It takes a lock that is held while others write.
            node.later(0, () -> engine.snapshot(status -> delivery.event(() -> answered(begun, status))));
        }
    }

    /** SOFAJRaft has begun a snapshot at this index. */
    void snapshotBegun(long index, Closure done) {
        LongConsumer begun = wanted;
        wanted = null;
        if (begun == null || group.role() == Role.STOPPED) {
            done.run(new Status(RaftError.ECANCELED, "nobody asked"));
            return;
        }
        snapshot = done;
        start(begun, index);
    }

    private void answered(LongConsumer begun, Status status) {
        if (wanted == begun) {
            wanted = null;
            // The engine has nothing new to keep; the state machine may have.
            start(begun, status.isOk() && group.role() != Role.STOPPED ? group.appliedIndex() : -1);
        }
    }

    private void start(LongConsumer begun, long index) {
        startIndex = index;
        committedAtStart = handle.committedIndex();
        begun.accept(index);
    }

    /** Entries up to this index are in durable checkpoints. */
    void end(long index) {
        boolean whole = index >= startIndex;
        if (whole) {
            state.log().checkpointed(committedAtStart);
        }
        Closure done = snapshot;
        snapshot = null;
        if (done == null) {
            return;
        }
        if (!whole) {
            done.run(new Status(RaftError.EINTERNAL, "the checkpoint failed"));
        } else {
            done.run(keepsMark() ? new Status(RaftError.ECANCELED, "the mark stays") : Status.OK());
        }
    }

    /** SOFAJRaft fails when a mark cannot be written. */
    private boolean keepsMark() {
        return holdsLog() || node.isOutOfSpace();
    }

    private boolean holdsLog() {
        return retention.holdsLog(group.role() == Role.LEADER);
    }
}
