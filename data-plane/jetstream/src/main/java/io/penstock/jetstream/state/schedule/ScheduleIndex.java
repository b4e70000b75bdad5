package io.penstock.jetstream.state.schedule;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.schedule.Timing;
import io.penstock.storage.StreamStore;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** When each schedule of a stream is due, by the sequence of its message. Only the last message of a subject can be one. */
public final class ScheduleIndex implements OptionalState {
    /** The time depends on the rules of a time zone, and the leader has yet to put it into the log. */
    public static final long UNPLANNED = 0;

    /** The sequence is no schedule. */
    public static final long ABSENT = -1;

    /** Visits schedules until it answers false; it must not change the index. */
    public interface Visitor {
        boolean visit(long sequence, long due);
    }

    private LongTable bySequence = LongTable.ofWidth(2);

    /** Pairs of time and sequence. */
    private LongTable byTime = LongTable.ofPairs();

    /** The sum of the hashes of all entries. */
    private long checksum;

    // The rest only spares work. Replicas may differ in it, and no checkpoint has it.

    /** Every held message up to this sequence is a schedule. */
    private long leadingTo;

    /** The sizes of the schedules up to {@link #sizedTo}, by sequence; null until a limit of bytes needs them. */
    private LongTable sizes;

    private long sizedTo;
    private long bytes;

    /**
     * Follows a message that was accepted. It replaces a schedule on its subject, may be one itself, and may be a firing
     * that moves or ends another.
     *
     * @param sequence 0 when the message is not held
     * @param replaced the sequence that was the last on its subject, or 0
     * @param scheduler the last sequence on the subject that its {@link Schedule#SCHEDULER} names, or 0
     */
    public void follow(PublishHeaders headers, long sequence, long time, long replaced, long scheduler) {
        remove(replaced);
        if (headers.scheduleBlock != null && sequence > 0) {
            Schedule schedule = Schedule.of(headers.scheduleBlock);
            if (schedule.isComplete()) {
                put(sequence, schedule.firstDue(time));
            }
        }
        if (headers.scheduleNext == null || dueOf(scheduler) == ABSENT) {
            return;
        }
        if (headers.scheduleNext.equals(Schedule.PURGE)) {
            remove(scheduler);
        } else if (Timing.parse("@at " + headers.scheduleNext, false) instanceof Timing.Once(long next)) {
            put(scheduler, next);
        }
    }

    public void put(long sequence, long due) {
        if (!unlist(sequence) && sequence <= sizedTo) {
            forgetDerived();
        }
        bySequence.set(bySequence.add(sequence), 1, due);
        byTime.add(due, sequence);
        checksum += hash(sequence, due);
    }

    /** Ends a schedule whose message may stay. */
    public void remove(long sequence) {
        if (gone(sequence)) {
            leadingTo = Math.min(leadingTo, sequence - 1);
        }
    }

    /** Follows the removal of a message; answers whether it was a schedule. */
    public boolean gone(long sequence) {
        if (!unlist(sequence)) {
            return false;
        }
        int at = sizes == null ? LongTable.NONE : sizes.find(sequence);
        if (at != LongTable.NONE) {
            bytes -= sizes.get(at, 1);
            sizes.remove(at);
        }
        return true;
    }

    private boolean unlist(long sequence) {
        int at = bySequence.find(sequence);
        if (at != LongTable.NONE) {
            long due = bySequence.get(at, 1);
            bySequence.remove(at);
            // Adding a row that is there answers its position.
            byTime.remove(byTime.add(due, sequence));
            checksum -= hash(sequence, due);
        }
        return at != LongTable.NONE;
    }

    /** The oldest held message that is no schedule, or 0. The schedules before it are passed only once. */
    public long oldestOther(StreamStore store) {
        long sequence = store.nextSequence(SubjectFilter.ALL, leadingTo + 1);
        while (sequence > 0 && contains(sequence)) {
            leadingTo = sequence;
            sequence = store.nextSequence(SubjectFilter.ALL, sequence + 1);
        }
        return sequence;
    }

    /** What the schedules' messages count for. The store is asked once for each. */
    public long bytes(StreamStore store) {
        if (sizes == null) {
            sizes = LongTable.ofWidth(2);
        }
        for (long sequence = firstFrom(sizedTo + 1); sequence > 0; sequence = firstFrom(sequence + 1)) {
            long size = store.storedSize(sequence);
            sizes.set(sizes.add(sequence), 1, size);
            bytes += size;
            sizedTo = sequence;
        }
        return bytes;
    }

    /** Drops what was worked out from the store. A stream that changes its role may use sequences again. */
    public void forgetDerived() {
        leadingTo = 0;
        sizes = null;
        sizedTo = 0;
        bytes = 0;
    }

    /** Removes the schedules of a range, both ends included, whose messages are gone. */
    public void removeGone(long from, long to, LongPredicate held) {
        for (int at = bySequence.ceiling(from); at != LongTable.NONE && bySequence.get(at, 0) <= to; ) {
            long sequence = bySequence.get(at, 0);
            if (held.test(sequence)) {
                at = bySequence.next(at);
            } else {
                remove(sequence);
                at = bySequence.ceiling(sequence);
            }
        }
    }

    public void clear() {
        bySequence = LongTable.ofWidth(2);
        byTime = LongTable.ofPairs();
        checksum = 0;
        forgetDerived();
    }

    private static long hash(long sequence, long due) {
        return (sequence * 0x9E3779B97F4A7C15L + 1) * (due * 2 + 1);
    }

    public boolean contains(long sequence) {
        return bySequence.find(sequence) != LongTable.NONE;
    }

    /** The first schedule from a sequence on, or 0. */
    public long firstFrom(long sequence) {
        int at = bySequence.ceiling(sequence);
        return at == LongTable.NONE ? 0 : bySequence.get(at, 0);
    }

    public long dueOf(long sequence) {
        int at = bySequence.find(sequence);
        return at == LongTable.NONE ? ABSENT : bySequence.get(at, 1);
    }

    /** The earliest time that is not before {@code from}; {@link Timing#NEVER} when there is none. */
    public long nextDue(long from) {
        int at = byTime.ceiling(from);
        return at == LongTable.NONE ? Timing.NEVER : byTime.get(at, 0);
    }

    /** Visits the schedules that are due by a time, the earliest first. */
    public void forEachDue(long now, Visitor visitor) {
        int at = byTime.first();
        while (at != LongTable.NONE
                && byTime.get(at, 0) <= now
                && visitor.visit(byTime.get(at, 1), byTime.get(at, 0))) {
            at = byTime.next(at);
        }
    }

    /** Visits the schedules from a sequence on. */
    public void forEachFrom(long sequence, Visitor visitor) {
        int at = bySequence.ceiling(sequence);
        while (at != LongTable.NONE && visitor.visit(bySequence.get(at, 0), bySequence.get(at, 1))) {
            at = bySequence.next(at);
        }
    }

    public int size() {
        return bySequence.size();
    }

    public boolean isEmpty() {
        return bySequence.isEmpty();
    }

    @Override
    public long memoryBytes() {
        return isEmpty()
                ? 0
                : bySequence.memoryBytes() + byTime.memoryBytes() + (sizes == null ? 0 : sizes.memoryBytes());
    }

    @Override
    public boolean checkInvariants() {
        assert bySequence.size() == byTime.size() : "the two indexes of schedules differ";
        return true;
    }

    @Override
    public long digest(long sum) {
        return sum * 31 + checksum;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        LongTable rows = bySequence.copy();
        return out -> {
            out.varint(rows.size());
            for (int at = rows.first(); at != LongTable.NONE; at = rows.next(at)) {
                out.varint(rows.get(at, 0)).varint(rows.get(at, 1));
            }
        };
    }

    @Override
    public void decode(ByteReader in) {
        for (long left = in.varint(); left > 0; left--) {
            put(in.varint(), in.varint());
        }
    }

    /** A copy of the sequences with their times. */
    public LongTable rows() {
        return bySequence.copy();
    }

    /** Applies the changes between two results of {@link #rows}. */
    public void takeChanges(ByteReader in) {
        LongTable.readChanges(in, (present, sequence, due) -> {
            if (present) {
                put(sequence, due);
            } else {
                remove(sequence);
            }
        });
    }
}
