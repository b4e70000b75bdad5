package io.penstock.jetstream.state.index;

import static io.penstock.jetstream.state.index.LongTable.NONE;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Messages that carry a lifetime of their own, by the time they end; and those that never end. */
public final class ExpiryIndex {
    /** Pairs of end and sequence. */
    private LongTable due = LongTable.ofPairs();

    private LongTable endless = LongTable.ofWidth(1);

    /** Every message below this sequence never ends. Only a hint for searches, so it is not stored. */
    private long endlessBelow = 1;

    /** The messages that were stored before TTLs were allowed, and whose headers are yet to be read; 0 for none. */
    private long firstUnread;

    private long lastUnread;

    public long firstUnread() {
        return firstUnread;
    }

    public long lastUnread() {
        return lastUnread;
    }

    /** Sets the range of unread messages, which may be empty. */
    public void unread(long first, long last) {
        firstUnread = first > last ? 0 : first;
        lastUnread = first > last ? 0 : last;
    }

    public boolean isUnread(long sequence) {
        return firstUnread <= sequence && sequence <= lastUnread;
    }

    public long endlessBelow() {
        return endlessBelow;
    }

    public void endlessBelow(long sequence) {
        endlessBelow = sequence;
    }

    public void add(long sequence, long at) {
        due.add(at, sequence);
    }

    public void addEndless(long sequence) {
        endless.add(sequence);
    }

    public boolean isEndless(long sequence) {
        return endless.contains(sequence);
    }

    public void removed(long sequence) {
        endless.removeKey(sequence);
    }

    /** The earliest end, {@link Long#MAX_VALUE} when there is none. */
    public long next() {
        return due.isEmpty() ? Long.MAX_VALUE : due.get(due.first(), 0);
    }

    /** Takes out a sequence whose end has come, 0 when none has. */
    public long poll(long now) {
        if (due.isEmpty() || next() > now) {
            return 0;
        }
        long sequence = due.get(due.first(), 1);
        due.remove(due.first());
        return sequence;
    }

    /** Visits the sequences that {@link #poll} would take out first, and leaves them in. */
    public void peek(long now, int most, LongConsumer visitor) {
        int left = most;
        for (int at = due.first(); at != NONE && left-- > 0 && due.get(at, 0) <= now; at = due.next(at)) {
            visitor.accept(due.get(at, 1));
        }
    }

    public long memoryBytes() {
        return due.memoryBytes() + endless.memoryBytes();
    }

    /** The present index, to be encoded later by any thread. */
    public Consumer<ByteWriter> freeze() {
        LongTable frozenDue = due.copy();
        LongTable frozenEndless = endless.copy();
        return out -> encode(frozenDue, frozenEndless, out);
    }

    /** Whether the messages end in the order of their sequences, as they do when all have the same lifetime. */
    private static boolean endInOrder(LongTable due) {
        long previous = 0;
        for (int at = due.first(); at != NONE; at = due.next(at)) {
            if (due.get(at, 1) <= previous) {
                return false;
            }
            previous = due.get(at, 1);
        }
        return true;
    }

    private static void encodeEnds(LongTable rows, int sequenceColumn, ByteWriter out) {
        out.varint(rows.size());
        for (int at = rows.first(); at != NONE; at = rows.next(at)) {
            out.varint(rows.get(at, sequenceColumn)).varint(rows.get(at, 1 - sequenceColumn));
        }
    }

    private static void encode(LongTable due, LongTable endless, ByteWriter out) {
        if (endInOrder(due)) {
            encodeEnds(due, 1, out);
        } else {
            LongTable bySequence = LongTable.ofWidth(2);
            for (int at = due.first(); at != NONE; at = due.next(at)) {
                bySequence.set(bySequence.add(due.get(at, 1)), 1, due.get(at, 0));
            }
            encodeEnds(bySequence, 0, out);
        }
        out.varint(endless.size());
        for (int at = endless.first(); at != NONE; at = endless.next(at)) {
            out.varint(endless.get(at, 0));
        }
    }

    public void decode(ByteReader in) {
        long count = in.varint();
        for (long i = 0; i < count; i++) {
            long sequence = in.varint();
            add(sequence, in.varint());
        }
        long all = in.varint();
        for (long i = 0; i < all; i++) {
            endless.add(in.varint());
        }
    }

    /** A copy for {@link #writeChanges}, which any thread may read. */
    public ExpiryIndex copy() {
        ExpiryIndex copy = new ExpiryIndex();
        copy.due = due.copy();
        copy.endless = endless.copy();
        return copy;
    }

    /** @param base an earlier copy, or null */
    public void writeChanges(ExpiryIndex base, ByteWriter out) {
        due.writeChanges(base == null ? null : base.due, out);
        endless.writeChanges(base == null ? null : base.endless, out);
    }

    public void takeChanges(ByteReader in) {
        LongTable.readChanges(in, (present, end, sequence) -> {
            int at = due.add(end, sequence);
            if (!present) {
                due.remove(at);
            }
        });
        LongTable.readChanges(in, (present, sequence, _) -> {
            int at = endless.add(sequence);
            if (!present) {
                endless.remove(at);
            }
        });
    }

    public void clear() {
        due = LongTable.ofPairs();
        endless = LongTable.ofWidth(1);
        endlessBelow = 1;
    }
}
