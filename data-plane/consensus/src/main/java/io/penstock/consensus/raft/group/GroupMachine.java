package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.penstock.consensus.raft.log.EntryCodec;
import io.penstock.consensus.raft.log.MarkStorage;
import io.penstock.consensus.raft.membership.PeerNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** What the engine calls, on its own threads; hands everything to the group's loop. */
final class GroupMachine extends StateMachineAdapter {
    private static final int RUN = 256;

    /** A run ends at this size too, so that a replay does not read more of the log than the queue lets in. */
    private static final int RUN_BYTES = 1 << 20;

    /** Receives the engine's events, on the group's loop unless a method says otherwise. */
    interface Listener {
        void leads(long term);

        void leadsNoMore(Status status);

        void follows(String leader, long term);

        void followsNoMore(long term);

        void checkpointBegun(long index, Closure done);

        /** Installs a copy of the state; on the engine's thread, which waits. */
        boolean install(MarkStorage.Reader reader);

        /** On the engine's thread. */
        void engineFailed(String error);
    }

    private final Listener group;
    private final ApplyQueue delivery;
    private final Elections elections;

    GroupMachine(Listener group, ApplyQueue delivery, Elections elections) {
        this.group = group;
        this.delivery = delivery;
        this.elections = elections;
    }

    @Override
    public void onApply(Iterator iterator) {
        List<ApplyQueue.Committed> run = new ArrayList<>();
        long bytes = 0;
        while (iterator.hasNext()) {
            ByteBuffer data = iterator.getData();
            Proposal proposal = iterator.done() instanceof Proposal own ? own : null;
            int length = data.remaining();
            run.add(new ApplyQueue.Committed(iterator.getIndex(), EntryCodec.bytes(data), length, proposal));
            iterator.next();
            bytes += length;
            if (run.size() == RUN || bytes >= RUN_BYTES) {
                bytes = 0;
                delivery.entries(run);
                run = new ArrayList<>();
            }
        }
        delivery.entries(run);
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        long index = writer.getCurrentMeta().getLastIncludedIndex();
        delivery.event(() -> group.checkpointBegun(index, done));
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        return group.install((MarkStorage.Reader) reader);
    }

    @Override
    public void onLeaderStart(long term) {
        elections.won(term);
        delivery.event(() -> group.leads(term));
    }

    @Override
    public void onLeaderStop(Status status) {
        elections.steppedDown(status);
        delivery.event(() -> group.leadsNoMore(status));
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        String leader = PeerNames.node(context.getLeaderId());
        delivery.event(() -> group.follows(leader, context.getTerm()));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        delivery.event(() -> group.followsNoMore(context.getTerm()));
    }

    @Override
    public void onError(RaftException error) {
        group.engineFailed(error.toString());
    }
}
