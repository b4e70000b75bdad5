package io.penstock.jetstream.sourcing;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.ScheduleRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageException;

/**
 * Ends a mirror's schedules that no longer wait in its origin, so that a promotion does not fire them. Their messages stay.
 * It compares the digests of both indexes, and after a change asks about each schedule. It asks for the origin's digest once a
 * second, unless a {@link QuietOrigin} has told it. Owned by the loop.
 *
 * <pre>
 *   request: origin's identity | mirror's last sequence | sequence*
 *   answer:  origin's last sequence | digest | ended sequence*
 * </pre>
 */
public final class MirrorSchedules implements Waiter {
    private static final int PAUSE_TICKS = 4;
    private static final int PAGE_SCHEDULES = 2_048;

    private final StreamLeader stream;
    private final SourceLink link;
    private final ScheduleIndex index;
    private final LetterCalls calls;

    /** Both digests from before the last pass. */
    private long compared;

    /** Where the pass goes on; 0 between passes. */
    private long from;

    private int pauseTicks;
    private boolean busy;

    /** The ended schedules of an answer, or null. One may have fired, so they wait for the origin's messages so far. */
    private ByteReader ended;

    private long originLast;

    MirrorSchedules(StreamLeader stream, SourceLink link) {
        this.stream = stream;
        this.link = link;
        this.index = stream.machine().features().schedules();
        this.calls = new LetterCalls(stream.account());
    }

    void tick() {
        pauseTicks = Math.max(0, pauseTicks - 1);
        if (ended != null) {
            endOnceCopied();
        } else if (!busy
                && !index.isEmpty()
                && (from > 0 || (pauseTicks == 0 && !isCompared()))
                && link.originIdentity() != null
                && !StreamRole.of(stream.machine().config()).isStandby()
                && stream.group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            ask();
        }
    }

    private boolean isCompared() {
        QuietOrigin quiet = link.quietOrigin();
        return quiet != null && index.digest(quiet.schedules()) == compared;
    }

    private long last() {
        return stream.machine().store().state().lastSequence();
    }

    private void ask() {
        ByteWriter out = new ByteWriter(64).text(link.originIdentity()).varint(last());
        long sequence = from == 0 ? 0 : index.firstFrom(from);
        for (int left = PAGE_SCHEDULES; sequence > 0 && left > 0; left--) {
            out.varint(sequence);
            sequence = index.firstFrom(sequence + 1);
        }
        long next = sequence;
        busy = true;
        pauseTicks = PAUSE_TICKS;
        String origin = stream.account()
                .remote()
                .formerNames()
                .resolve(link.source().config().name());
        calls.ask(origin, new LetterRequest.ForSchedules(out.toBytes()), reply -> answered(reply, next));
    }

    private void answered(LetterReply reply, long next) {
        if (!reply.isOk()) {
            failed();
            return;
        }
        ByteReader in = new ByteReader(reply.body());
        originLast = in.varint();
        long digest = in.int64();
        if (from > 0) {
            from = next;
        } else if (index.digest(digest) != compared) {
            compared = index.digest(digest);
            from = index.digest(0) == digest ? 0 : 1;
        }
        busy = in.hasMore();
        ended = busy ? in : null;
    }

    private void endOnceCopied() {
        if (last() < originLast && !link.isComplete()) {
            return;
        }
        ScheduleRecord record = new ScheduleRecord(stream.id());
        int empty = record.length();
        while (ended.hasMore()) {
            long sequence = ended.varint();
            if (index.contains(sequence)) {
                record.plan(sequence, index.dueOf(sequence), ScheduleIndex.ABSENT);
            }
        }
        ended = null;
        busy = record.length() > empty;
        if (busy) {
            stream.write(record.toBytes(), 0, this);
        }
    }

    @Override
    public void applied(ApplyResult result) {
        busy = false;
        if (!(result instanceof ScheduleRecord.Result)) {
            failed();
        }
    }

    @Override
    public void unknown(Throwable cause) {
        failed();
    }

    private void failed() {
        busy = false;
        compared = 0;
        from = 0;
    }

    void close() {
        calls.close();
    }

    /** The origin's part. */
    public static LetterReply answer(StreamLeader origin, byte[] body) {
        StreamMachine machine = origin.machine();
        ByteReader in = new ByteReader(body);
        String identity = in.text();
        long last = machine.store().state().lastSequence();
        boolean copied = in.varint() <= last && (identity.isEmpty() || identity.equals(origin.identity()));
        try {
            byte[] ended = copied ? endedAmong(machine, last, in) : null;
            if (ended != null) {
                return LetterReply.ok(ended);
            }
        } catch (StorageException e) {
            // The store has reported the damage, and the mirror asks again.
        }
        return new LetterReply(
                LetterReply.Status.UNANSWERED, "stream " + origin.name() + " cannot tell its schedules", new byte[0]);
    }

    /** Null if a standby is asked about a message behind its last cut, which its index does not cover yet. */
    private static byte[] endedAmong(StreamMachine origin, long last, ByteReader sequences) {
        boolean isStandby = StreamRole.of(origin.config()).isStandby();
        StandbyState standby = origin.features().standby();
        long indexed = isStandby ? (standby.takesCuts() ? standby.cut().last() : 0) : last;
        ScheduleIndex waiting = origin.features().schedules();
        ByteWriter out = new ByteWriter(32).varint(last).int64(waiting.digest(0));
        var unproven = sequences.hasMore() ? RemovalFeeds.unproven(origin) : null;
        boolean mayDrop = dropsWaiting(isStandby && standby.config() != null ? standby.config() : origin.config());
        while (sequences.hasMore()) {
            long sequence = sequences.varint();
            if (sequence > indexed) {
                return null;
            }
            var range = unproven.floorEntry(sequence);
            if (!waiting.contains(sequence)
                    && (range == null || range.getValue() < sequence)
                    && (!mayDrop || origin.store().storedSize(sequence) > 0)) {
                out.varint(sequence);
            }
        }
        return out.toBytes();
    }

    /** Whether an origin is itself a mirror, whose retention can remove a schedule that still waits. */
    private static boolean dropsWaiting(StreamConfig origin) {
        return origin.mirror() != null
                && (origin.retention() != RetentionPolicy.LIMITS
                        || origin.maxAge() > 0
                        || origin.maxMsgs() > 0
                        || origin.maxBytes() > 0);
    }
}
