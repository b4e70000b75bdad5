package io.penstock.jetstream.state.consumer;

import static io.penstock.jetstream.state.index.LongTable.NONE;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * The messages that a consumer has reached and is not done with, by stream sequence. Most are delivered and wait for an
 * acknowledgement. A <em>waiting</em> one is yet to be delivered, and a <em>dead</em> one waits to be stored as a dead letter.
 * {@link RedrivenMessage Redriven messages} come behind all others.
 */
public final class PendingSet {
    /** With a key token, so many messages may wait for a retry without counting towards max_ack_pending. */
    public static final int MOST_RETRYING = 100_000;

    private static final int SEQUENCE = 0;
    private static final int CONSUMER_SEQUENCE = 1;
    private static final int PREVIOUS = 2;
    private static final int DELIVERIES = 3;
    private static final int DEADLINE = 4;
    private static final int WIDTH = 5;

    /** A bit of the column {@link #DELIVERIES}. */
    private static final long QUEUED = 1L << 32;

    /** Another bit of it. */
    private static final long DEAD = 1L << 33;

    /** The bits from here on say how many other deliveries came while the message was waiting. */
    private static final int OVERTAKEN_SHIFT = 34;

    private static final long MOST_OVERTAKEN = (1L << 29) - 1;

    /** The last bit: the deadline is that of a nak. Release 0.6.0 lacks it. */
    private static final long NAKED = 1L << 63;

    /** One message as it was when it was looked up. */
    public final class Entry {
        private final long streamSequence;
        private final long consumerSequence;
        private final long previousStreamSequence;
        private final long deliveries;
        private final long deadline;

        private Entry(int at) {
            streamSequence = rows.get(at, SEQUENCE);
            consumerSequence = rows.get(at, CONSUMER_SEQUENCE);
            previousStreamSequence = rows.get(at, PREVIOUS);
            deliveries = rows.get(at, DELIVERIES);
            deadline = rows.get(at, DEADLINE) + shift;
        }

        public long streamSequence() {
            return streamSequence;
        }

        /** The consumer sequence of the first delivery; 0 while it is waiting. */
        public long consumerSequence() {
            return waiting() ? 0 : consumerSequence + ((deliveries & ~NAKED) >>> OVERTAKEN_SHIFT);
        }

        /** The consumer sequence that was next when the consumer reached it; it rises with the stream sequence. */
        long reachedAt() {
            return consumerSequence;
        }

        public boolean waiting() {
            return deliveries() == 0;
        }

        public boolean dead() {
            return (deliveries & DEAD) != 0;
        }

        /** Whether the log says that it waits for the delay of a nak; see {@link ConsumerOps#NAKED}. */
        public boolean naked() {
            return (deliveries & NAKED) != 0;
        }

        /** Whether a client may acknowledge it. */
        public boolean awaitsAck() {
            return !waiting() && !dead();
        }

        /** The stream sequence delivered before this one: the ack floor while this entry is the oldest. */
        public long previousStreamSequence() {
            return previousStreamSequence;
        }

        /** How often it was delivered. */
        public int deliveries() {
            return (int) deliveries;
        }

        /** When it is due again, nanoseconds: by the time of the log, in a leader's copy by its steady clock. */
        public long deadline() {
            return deadline;
        }

        /** Whether it waits in the leader's queue of redeliveries. */
        public boolean queued() {
            return (deliveries & QUEUED) != 0;
        }

        /** The entry first delivered after this one, or null. */
        public Entry next() {
            return from(streamSequence + 1);
        }
    }

    /** Looks at one entry of a scan. */
    public interface Visitor {
        /** Answers whether to go on. */
        boolean visit(long streamSequence, int deliveries, long deadline, boolean queued);
    }

    /** Null while the set is empty. */
    private LongTable rows;

    /** Added to the stored deadlines. */
    private long shift;

    private int queued;
    private int waiting;

    public Entry get(long streamSequence) {
        return entry(find(streamSequence));
    }

    public boolean contains(long streamSequence) {
        return find(streamSequence) != NONE;
    }

    public int size() {
        return rows == null ? 0 : rows.size();
    }

    public boolean isEmpty() {
        return rows == null;
    }

    /** How many entries wait in the queue of redeliveries. */
    public int queued() {
        return queued;
    }

    /** How many entries are waiting. */
    public int waiting() {
        return waiting;
    }

    /** The oldest entry, or null. */
    public Entry first() {
        return rows == null ? null : entry(rows.first());
    }

    /** The first entry at or behind a sequence, or null. */
    public Entry from(long streamSequence) {
        return rows == null ? null : entry(rows.ceiling(streamSequence));
    }

    /**
     * Looks at {@code most} entries from a sequence on, and visits those that await an ack. The visitor must not change the set.
     *
     * @return the sequence of the first entry that was not visited, 0 when there is none
     */
    public long scan(long fromSequence, int most, Visitor visitor) {
        int at = rows == null ? NONE : rows.ceiling(fromSequence);
        boolean more = true;
        for (int i = 0; i < most && at != NONE && more; i++, at = rows.next(at)) {
            long deliveries = rows.get(at, DELIVERIES);
            long deadline = rows.get(at, DEADLINE) + shift;
            if ((int) deliveries != 0 && (deliveries & DEAD) == 0) {
                more = visitor.visit(rows.get(at, SEQUENCE), (int) deliveries, deadline, (deliveries & QUEUED) != 0);
            }
        }
        return at == NONE ? 0 : rows.get(at, SEQUENCE);
    }

    /** The sequence of the {@code count}-th entry that is not dead, or {@code limit} when that is lower or there are fewer. */
    long sequenceAfter(int count, long limit) {
        int seen = 0;
        for (int at = rows == null ? NONE : rows.first();
                at != NONE && rows.get(at, SEQUENCE) < limit;
                at = rows.next(at)) {
            if ((rows.get(at, DELIVERIES) & DEAD) == 0 && ++seen == count) {
                return rows.get(at, SEQUENCE);
            }
        }
        return limit;
    }

    /** Marks a message as queued for redelivery or not; answers whether that changed anything. */
    public boolean queue(long streamSequence, boolean value) {
        int at = find(streamSequence);
        if (at == NONE || ((rows.get(at, DELIVERIES) & QUEUED) != 0) == value) {
            return false;
        }
        rows.set(at, DELIVERIES, rows.get(at, DELIVERIES) ^ QUEUED);
        queued += value ? 1 : -1;
        return true;
    }

    /** Moves all deadlines to another clock. */
    public void shiftDeadlines(long nanos) {
        shift += nanos;
    }

    /** @param deliveries their number, when decoding with the other bits of its column */
    void add(long streamSequence, long consumerSequence, long previousStreamSequence, long deliveries, long deadline) {
        if (rows == null) {
            rows = LongTable.ofWidth(WIDTH);
        }
        int at = rows.add(streamSequence);
        rows.set(at, CONSUMER_SEQUENCE, consumerSequence);
        rows.set(at, PREVIOUS, previousStreamSequence);
        rows.set(at, DELIVERIES, deliveries);
        rows.set(at, DEADLINE, deadline - shift);
        waiting += deliveries == 0 ? 1 : 0;
    }

    /** Counts the first delivery of a waiting message; answers whether it was waiting. */
    boolean deliverWaiting(long streamSequence, long consumerSequence, long deadline) {
        int at = find(streamSequence);
        if (at == NONE || (int) rows.get(at, DELIVERIES) != 0) {
            return false;
        }
        long overtaken = Math.clamp(consumerSequence - rows.get(at, CONSUMER_SEQUENCE), 0, MOST_OVERTAKEN);
        rows.set(at, DELIVERIES, overtaken << OVERTAKEN_SHIFT | 1);
        rows.set(at, DEADLINE, deadline - shift);
        waiting--;
        return true;
    }

    /** Marks a message as dead; answers whether it awaited an ack. */
    boolean markDead(long streamSequence) {
        Entry entry = get(streamSequence);
        if (entry == null || !entry.awaitsAck()) {
            return false;
        }
        queue(streamSequence, false);
        int at = find(streamSequence);
        rows.set(at, DELIVERIES, rows.get(at, DELIVERIES) | DEAD);
        return true;
    }

    /** Counts another delivery; answers how many there were before, 0 when the message is not pending. */
    int redeliver(long streamSequence, long deadline) {
        int at = find(streamSequence);
        if (at == NONE) {
            return 0;
        }
        long before = rows.get(at, DELIVERIES) & ~NAKED;
        rows.set(at, DELIVERIES, (before >>> Integer.SIZE << Integer.SIZE) | Integer.toUnsignedLong((int) before + 1));
        rows.set(at, DEADLINE, deadline - shift);
        return (int) before;
    }

    void defer(long streamSequence, long deadline) {
        int at = find(streamSequence);
        if (at != NONE) {
            rows.set(at, DELIVERIES, rows.get(at, DELIVERIES) & ~NAKED);
            rows.set(at, DEADLINE, deadline - shift);
        }
    }

    /** Marks a delivered message as naked until its deadline changes. */
    public void markNaked(long streamSequence) {
        int at = find(streamSequence);
        if (at != NONE && (int) rows.get(at, DELIVERIES) != 0) {
            rows.set(at, DELIVERIES, rows.get(at, DELIVERIES) | NAKED);
        }
    }

    /** Answers how often the message was delivered, -1 when it was not there. */
    int remove(long streamSequence) {
        int at = find(streamSequence);
        if (at == NONE) {
            return -1;
        }
        long deliveries = rows.get(at, DELIVERIES);
        queued -= (deliveries & QUEUED) != 0 ? 1 : 0;
        waiting -= (int) deliveries == 0 ? 1 : 0;
        rows.remove(at);
        if (rows.isEmpty()) {
            rows = null;
        }
        return (int) deliveries;
    }

    void clear() {
        rows = null;
        queued = 0;
        waiting = 0;
    }

    PendingSet copy() {
        PendingSet copy = new PendingSet();
        copy.rows = rows == null ? null : rows.copy();
        copy.shift = shift;
        copy.queued = queued;
        copy.waiting = waiting;
        return copy;
    }

    long memoryBytes() {
        return rows == null ? 0 : rows.memoryBytes();
    }

    private int find(long streamSequence) {
        return rows == null ? NONE : rows.find(streamSequence);
    }

    private Entry entry(int at) {
        return at == NONE ? null : new Entry(at);
    }

    void encode(ByteWriter out) {
        out.varint(size());
        for (int at = rows == null ? NONE : rows.first(); at != NONE; at = rows.next(at)) {
            out.varint(rows.get(at, SEQUENCE))
                    .varint(rows.get(at, CONSUMER_SEQUENCE))
                    .varint(rows.get(at, PREVIOUS))
                    .varint(rows.get(at, DELIVERIES) & ~QUEUED)
                    .varint(rows.get(at, DEADLINE) + shift);
        }
    }

    /** Whether the rows are as {@link #encode} writes them, which those of a leader's copy are not. */
    boolean isPlain() {
        return shift == 0 && queued == 0;
    }

    /** Both sets must be {@linkplain #isPlain plain} and not empty. */
    void writeChanges(PendingSet base, ByteWriter out) {
        rows.writeChanges(base.rows, out);
    }

    /** Becomes the set whose changes from {@code base} these are. */
    void takeChanges(PendingSet base, ByteReader in) {
        rows = base.rows.copy();
        waiting = base.waiting;
        LongTable.readChanges(in, (present, sequence, consumerSequence) -> {
            remove(sequence);
            if (present) {
                add(sequence, consumerSequence, in.varint(), in.varint(), in.varint());
            }
        });
    }

    void decode(ByteReader in) {
        long count = in.varint();
        for (long i = 0; i < count; i++) {
            add(in.varint(), in.varint(), in.varint(), in.varint(), in.varint());
        }
    }
}
