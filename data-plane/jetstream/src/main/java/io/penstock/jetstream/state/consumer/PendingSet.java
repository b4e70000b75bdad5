package io.penstock.jetstream.state.consumer;

import static io.penstock.jetstream.state.index.LongTable.NONE;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/** Messages delivered and not yet acknowledged, by stream sequence, which is the order of their first deliveries. */
public final class PendingSet {
    private static final int SEQUENCE = 0;
    private static final int CONSUMER_SEQUENCE = 1;
    private static final int PREVIOUS = 2;
    private static final int DELIVERIES = 3;
    private static final int DEADLINE = 4;
    private static final int WIDTH = 5;

    /** A bit of the column {@link #DELIVERIES}. */
    private static final long QUEUED = 1L << 32;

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

        /** The consumer sequence of the first delivery. */
        public long consumerSequence() {
            return consumerSequence;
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

    /** The oldest entry, or null. */
    public Entry first() {
        return rows == null ? null : entry(rows.first());
    }

    /** The first entry at or behind a sequence, or null. */
    public Entry from(long streamSequence) {
        return rows == null ? null : entry(rows.ceiling(streamSequence));
    }

    /**
     * Visits at most {@code most} entries from a sequence on. The visitor must not change the set.
     *
     * @return the sequence of the first entry that was not visited, 0 when there is none
     */
    public long scan(long fromSequence, int most, Visitor visitor) {
        int at = rows == null ? NONE : rows.ceiling(fromSequence);
        boolean more = true;
        for (int i = 0; i < most && at != NONE && more; i++, at = rows.next(at)) {
            long deliveries = rows.get(at, DELIVERIES);
            long deadline = rows.get(at, DEADLINE) + shift;
            more = visitor.visit(rows.get(at, SEQUENCE), (int) deliveries, deadline, (deliveries & QUEUED) != 0);
        }
        return at == NONE ? 0 : rows.get(at, SEQUENCE);
    }

    /** The sequence of the {@code count}-th entry, or {@code limit} when that is lower or there are fewer. */
    long sequenceAfter(int count, long limit) {
        int seen = 0;
        for (int at = rows == null ? NONE : rows.first();
                at != NONE && rows.get(at, SEQUENCE) < limit;
                at = rows.next(at)) {
            if (++seen == count) {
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

    void add(long streamSequence, long consumerSequence, long previousStreamSequence, int deliveries, long deadline) {
        if (rows == null) {
            rows = LongTable.ofWidth(WIDTH);
        }
        int at = rows.add(streamSequence);
        rows.set(at, CONSUMER_SEQUENCE, consumerSequence);
        rows.set(at, PREVIOUS, previousStreamSequence);
        rows.set(at, DELIVERIES, deliveries);
        rows.set(at, DEADLINE, deadline - shift);
    }

    /** Counts another delivery; answers how many there were before, 0 when the message is not pending. */
    int redeliver(long streamSequence, long deadline) {
        int at = find(streamSequence);
        if (at == NONE) {
            return 0;
        }
        long before = rows.get(at, DELIVERIES);
        rows.set(at, DELIVERIES, (before & QUEUED) | Integer.toUnsignedLong((int) before + 1));
        rows.set(at, DEADLINE, deadline - shift);
        return (int) before;
    }

    void defer(long streamSequence, long deadline) {
        int at = find(streamSequence);
        if (at != NONE) {
            rows.set(at, DEADLINE, deadline - shift);
        }
    }

    /** Answers how often the message was delivered, 0 when it was not pending. */
    int remove(long streamSequence) {
        int at = find(streamSequence);
        if (at == NONE) {
            return 0;
        }
        long deliveries = rows.get(at, DELIVERIES);
        queued -= (deliveries & QUEUED) != 0 ? 1 : 0;
        rows.remove(at);
        if (rows.isEmpty()) {
            rows = null;
        }
        return (int) deliveries;
    }

    void clear() {
        rows = null;
        queued = 0;
    }

    PendingSet copy() {
        PendingSet copy = new PendingSet();
        copy.rows = rows == null ? null : rows.copy();
        copy.shift = shift;
        copy.queued = queued;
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

    void decode(ByteReader in) {
        long count = in.varint();
        for (long i = 0; i < count; i++) {
            add(in.varint(), in.varint(), in.varint(), (int) in.varint(), in.varint());
        }
    }
}
