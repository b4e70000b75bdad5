package io.penstock.jetstream.group;

import io.penstock.consensus.NotProposedException;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoreFactory;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proposes records to the log of one group, applies its entries to the streams, and follows its role. Owned by the loop. */
public final class GroupApplier implements GroupContext, ReplicatedLog.StateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(GroupApplier.class);
    private static final long CLOCK_POLL_NANOS = 10_000_000L;

    /** Hears what the log brings. */
    public interface Listener extends StreamSet.Listener {
        /** This node leads from now on. */
        void startedLeading();

        /** This node still leads, but what was on its way into the log is lost. */
        void proposalsLost();

        /** This node leads no more. */
        void stoppedLeading();

        /** After one of the above, and when the leader changed. */
        void roleChanged();

        /** {@link #current} changed. */
        void freshnessChanged();

        /** Entries were applied while this node leads. */
        void applied();
    }

    private final GroupName name;
    private final LoopContext context;
    private final Supplier<Assignments> assignments;
    private final ReplicatedLog log;
    private final DiskSpace room;
    private final Listener listener;
    private final StreamSet streams;
    private final Batcher batcher;
    private final ReadBarrier reads;
    private final Freshness freshness;
    private final Withdrawal withdrawal = new Withdrawal();

    /** Requests whose turn has come. */
    private final ArrayDeque<Runnable> released = new ArrayDeque<>();

    /** Alone, this stays true while the log takes nothing for want of disk. Other loops read it. */
    private volatile boolean leading;

    private volatile boolean stopped;
    private boolean writable;
    private boolean pumpScheduled;
    private String leader = "";
    private volatile long leaderSince;
    private long leaderSinceSteady;

    /** @param assignments gives null on a node alone */
    public GroupApplier(
            GroupName name,
            LoopContext context,
            Supplier<Assignments> assignments,
            ReplicatedLog log,
            StoreFactory stores,
            DiskSpace room,
            Listener listener) {
        this.name = name;
        this.context = context;
        this.assignments = assignments;
        this.log = log;
        this.room = room;
        this.listener = listener;
        this.streams = new StreamSet(stores, listener, name.replicated());
        this.batcher = new Batcher(context.loop(), log, context.options().lingerNanos());
        this.reads = new ReadBarrier(context.loop(), log);
        this.freshness = new Freshness(
                context.loop(), log, name.replicated(), () -> assignments.get().expelled(), listener::freshnessChanged);
    }

    /** Proposes what is gathered, unless the node's clock waits for its first comparison. */
    public void pump() {
        if (hasRecords() && supports(ClusterFeature.SAFE_DEFAULTS)) {
            batcher.useSafeRules();
        }
        long wait = context.clock().starting() ? CLOCK_POLL_NANOS : batcher.pump();
        if (wait > 0 && hasRecords() && !pumpScheduled) {
            pumpScheduled = true;
            var _ = loop().schedule(wait, () -> {
                pumpScheduled = false;
                context.soon();
            });
        }
    }

    /** Whether records wait for the next entry. */
    public boolean hasRecords() {
        return !batcher.isEmpty();
    }

    /** Whether no record waits for its outcome. */
    public boolean idle() {
        return batcher.idle();
    }

    /** Runs this when everything that was proposed before, by any account, has its outcome. */
    public void afterAllPending(Runnable action) {
        batcher.afterAllPending(action);
    }

    /** Nothing more is answered. */
    public void stop() {
        stopped = true;
        // No later turn would propose what the linger holds back.
        batcher.stopLingering();
    }

    /** Gives up leading, if this node leads. */
    public void follow() {
        if (!leading) {
            return;
        }
        leading = false;
        writable = false;
        if (replicated()) {
            LOG.info("group {}: this node leads no more", name());
        }
        listener.stoppedLeading();
        runReleased();
    }

    /** Tells those who wait for records that were not proposed yet that they never will be. */
    public void abandon(Throwable cause) {
        batcher.abandon(cause);
    }

    @Override
    public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {
        assert OnLoop.check(loop());
        batcher.sawTime(timestampNanos);
        Batcher.Entry own = attachment instanceof Batcher.Entry e ? e : null;
        int records = entry == null
                ? applyParts(index, timestampNanos, own)
                : applyJoined(index, timestampNanos, entry, length, own);
        batcher.sawTime(timestampNanos + records);
        if (own != null) {
            batcher.applied(own);
            batcher.settled(own, released);
        }
    }

    private int applyParts(long index, long timestampNanos, Batcher.Entry own) {
        int position = 0;
        for (byte[] record : own.records) {
            byte type = record[0];
            record[0] = (byte) (type | own.flags);
            ApplyResult result = streams.apply(index, position, timestampNanos + position, record, 0, record.length);
            // The waiter may propose the record again.
            record[0] = type;
            own.answer(position++, result);
        }
        return position;
    }

    private int applyJoined(long index, long timestampNanos, byte[] entry, int length, Batcher.Entry own) {
        ByteReader in = new ByteReader(entry, 0, length);
        int position = 0;
        while (in.hasMore()) {
            int size = in.length();
            int at = in.position();
            in.skip(size);
            ApplyResult result = streams.apply(index, position, timestampNanos + position, entry, at, at + size);
            if (own != null) {
                own.answer(position, result);
            }
            position++;
        }
        return position;
    }

    @Override
    public void applied(long index) {
        assert OnLoop.check(loop());
        assert streams.checkInvariants();
        runReleased();
        reads.applied(index);
        if (leading) {
            listener.applied();
        }
        context.flush();
    }

    @Override
    public void failed(Object attachment, Throwable cause) {
        assert OnLoop.check(loop());
        boolean proposed = !(cause instanceof NotProposedException);
        if (proposed) {
            LOG.warn("group {}: it is unknown whether a log entry was committed: {}", name(), cause.getMessage());
        } else {
            LOG.info("group {}: a log entry was rejected: {}", name(), cause.getMessage());
        }
        if (attachment instanceof Batcher.Entry entry) {
            if (proposed) {
                entry.unknown(cause);
            } else {
                entry.notProposed(cause);
            }
            batcher.settled(entry, released);
        }
        batcher.abandon(cause);
        runReleased();
        context.flush();
    }

    @Override
    public void roleChanged(ReplicatedLog.Role role, String newLeader, long term) {
        assert OnLoop.check(loop());
        if (!newLeader.equals(leader)) {
            leader = newLeader;
            leaderSince = leader.isEmpty() ? 0 : loop().now();
            leaderSinceSteady = loop().steady();
        }
        writable = role == ReplicatedLog.Role.LEADER;
        switch (role) {
            case LEADER -> lead();
            case CANDIDATE -> {
                if (replicated()) {
                    follow();
                } else {
                    LOG.warn("the log cannot be written: writes are refused, reads continue");
                }
            }
            case FOLLOWER, LEARNER, STOPPED -> follow();
        }
        freshness.roleChanged(role);
        listener.roleChanged();
        context.flush();
    }

    private void lead() {
        if (leading) {
            listener.proposalsLost();
        } else {
            leading = true;
            listener.startedLeading();
        }
        context.soon();
    }

    private void runReleased() {
        for (Runnable action = released.poll(); action != null; action = released.poll()) {
            action.run();
        }
    }

    @Override
    public void propose(RecordType type, long stream, byte[] body, Waiter waiter) {
        ByteWriter record = new ByteWriter(body.length + 12).u8(type.code());
        String account;
        if (type == RecordType.STREAM_CREATE) {
            account = new ByteReader(body).text();
        } else {
            record.varint(stream);
            StreamMachine machine = streams.get(stream);
            account = machine == null ? "" : machine.account();
        }
        byte[] whole = record.raw(body, 0, body.length).toBytes();
        AuditEvent event = supports(ClusterFeature.SAFE_DEFAULTS) ? waiter.takeAuditEvent() : null;
        propose(account, event == null ? whole : event.wrap(whole), waiter);
    }

    @Override
    public void propose(String account, byte[] record, Waiter waiter) {
        if (writable) {
            batcher.add(account, record, waiter);
            context.soon();
        } else if (leading) {
            waiter.applied(new ApplyResult.Refused(JsError.STORAGE_RESOURCES_EXCEEDED.of()));
        } else {
            waiter.notProposed(new StorageException("this node does not lead group " + name()));
        }
    }

    @Override
    public void afterPending(String account, Runnable action) {
        batcher.afterPending(account, action);
    }

    @Override
    public void read(Runnable read) {
        reads.read(read);
    }

    @Override
    public String name() {
        return name.local();
    }

    @Override
    public String assignedName() {
        return name.assigned();
    }

    @Override
    public LoopContext loopContext() {
        return context;
    }

    @Override
    public Assignments assignments() {
        return assignments.get();
    }

    @Override
    public ReplicatedLog log() {
        return log;
    }

    @Override
    public StreamSet streams() {
        return streams;
    }

    @Override
    public boolean replicated() {
        return name.replicated();
    }

    @Override
    public boolean leading() {
        return leading && !stopped;
    }

    @Override
    public boolean writable() {
        return writable;
    }

    @Override
    public boolean sure() {
        return log.holdsLease();
    }

    @Override
    public Withdrawal withdrawal() {
        return withdrawal;
    }

    @Override
    public Freshness freshness() {
        return freshness;
    }

    @Override
    public boolean current() {
        return freshness.current() && !stopped;
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public DiskSpace room() {
        return room;
    }

    @Override
    public long logTime() {
        return batcher.logTime();
    }

    @Override
    public long leaderSince() {
        return leaderSince;
    }

    @Override
    public long ledNanos() {
        return leader.isEmpty() ? 0 : loop().steady() - leaderSinceSteady;
    }
}
