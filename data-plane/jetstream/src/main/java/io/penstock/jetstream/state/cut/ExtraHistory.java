package io.penstock.jetstream.state.cut;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamStore;
import java.util.function.Consumer;

/** The ranges of sequences that the origin has discarded, and that a standby with longer limits may still hold. */
public final class ExtraHistory {
    private static final int TO = 0;
    private static final int FROM = 1;

    private LongTable ranges = LongTable.ofWidth(2);

    /** How many messages the standby holds in the ranges. */
    private long messages;

    /** The store's count of messages when {@link #messages} was last right. */
    private long storeMessages;

    public long messages() {
        return messages;
    }

    /** Counts again if somebody else has removed messages since {@link #counted}. */
    public void recount(StreamStore store) {
        if (store.state().messages() != storeMessages) {
            messages = 0;
            for (int at = ranges.first(); at != LongTable.NONE; at = ranges.next(at)) {
                messages += store.pending(SubjectFilter.ALL, ranges.get(at, FROM), ranges.get(at, TO), false);
            }
        }
    }

    public void counted(StreamStore store) {
        storeMessages = store.state().messages();
        if (messages == 0 && !ranges.isEmpty()) {
            ranges = LongTable.ofWidth(2);
        }
    }

    /** The number of messages that somebody else has removed since {@link #counted}. */
    long removedSince(StreamStore store) {
        return storeMessages - store.state().messages();
    }

    /** Adds a range. It takes in the absent sequences before it, so that only the origin's messages separate ranges. */
    public void add(StreamStore store, long first, long last) {
        long from = first <= 1 ? 1 : store.lastSequence(SubjectFilter.ALL, 1, first - 1) + 1;
        long to = last;
        long uncounted = from;
        for (int at = ranges.ceiling(from - 1);
                at != LongTable.NONE && ranges.get(at, FROM) <= last + 1;
                at = ranges.ceiling(from - 1)) {
            messages += count(store, uncounted, ranges.get(at, FROM) - 1);
            uncounted = ranges.get(at, TO) + 1;
            from = Math.min(from, ranges.get(at, FROM));
            to = Math.max(to, ranges.get(at, TO));
            ranges.remove(at);
        }
        messages += count(store, uncounted, last);
        ranges.set(ranges.add(to), FROM, from);
    }

    private static long count(StreamStore store, long from, long to) {
        return from > to ? 0 : store.pending(SubjectFilter.ALL, from, to, false);
    }

    /** The first sequence from this one on that is in no range. */
    public long skip(long sequence) {
        int at = ranges.ceiling(sequence);
        return at != LongTable.NONE && ranges.get(at, FROM) <= sequence ? ranges.get(at, TO) + 1 : sequence;
    }

    /** The last sequence before the next range, from a sequence that is in none. */
    public long beforeNext(long sequence) {
        int at = ranges.ceiling(sequence);
        return at == LongTable.NONE ? Long.MAX_VALUE : ranges.get(at, FROM) - 1;
    }

    public boolean contains(long sequence) {
        return skip(sequence) != sequence;
    }

    /** Notes that the standby has removed a message. */
    public void removed(long sequence) {
        messages -= contains(sequence) ? 1 : 0;
    }

    /** Notes that the standby has removed so many messages from the ranges. */
    public void purged(long count) {
        messages -= count;
    }

    /** The oldest message in the ranges, or 0. */
    public long oldest(StreamStore store) {
        long found = 0;
        for (int at = ranges.first(); at != LongTable.NONE && found == 0; at = ranges.next(at)) {
            found = store.nextSequence(SubjectFilter.ALL, ranges.get(at, FROM), ranges.get(at, TO));
        }
        return found;
    }

    /** Forgets the empty ranges before the oldest message, and returns that message or 0. */
    public long compact(StreamStore store) {
        long oldest = oldest(store);
        while (!ranges.isEmpty() && ranges.get(ranges.first(), TO) < oldest) {
            ranges.remove(ranges.first());
        }
        return oldest;
    }

    long memoryBytes() {
        return ranges.memoryBytes();
    }

    Consumer<ByteWriter> freeze() {
        ByteWriter counts = new ByteWriter(20).varint(messages).varint(storeMessages);
        LongTable frozen = ranges.copy();
        return out -> frozen.writeChanges(null, out.raw(counts));
    }

    void decode(ByteReader in) {
        messages = in.varint();
        storeMessages = in.varint();
        LongTable.readChanges(in, (_, to, from) -> ranges.set(ranges.add(to), FROM, from));
    }
}
