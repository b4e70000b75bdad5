package io.penstock.jetstream.state.consumer;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;
import org.agrona.collections.Hashing;

/**
 * The highest {@link Ticket} that a stream has stored from each sender. Unlike message ids, receipts do not expire. Beyond
 * {@link #MOST_SENDERS}, the sender that was silent longest is forgotten.
 */
public final class Receipts {
    public static final int MOST_SENDERS = 65_536;

    private static final int NUMBER = 1;
    private static final int TIME = 2;

    /** What to do with a message. */
    public enum Verdict {
        NEW,
        STORED_BEFORE,
        /** Its predecessor was refused or lost. Storing it would make that one look like a duplicate. */
        OUT_OF_ORDER
    }

    /** Rows of sender, number and time; null while empty. */
    private LongTable bySender;

    /** Pairs of time and sender. */
    private LongTable byTime;

    /** The sum of the rows' hashes. */
    private long checksum;

    public Verdict check(Ticket ticket) {
        int at = bySender == null ? LongTable.NONE : bySender.find(ticket.sender());
        long stored = at == LongTable.NONE ? 0 : bySender.get(at, NUMBER);
        if (ticket.number() <= stored) {
            return Verdict.STORED_BEFORE;
        }
        return ticket.previous() > stored ? Verdict.OUT_OF_ORDER : Verdict.NEW;
    }

    /** Notes a message that was stored. */
    public void note(Ticket ticket, long now) {
        put(ticket.sender(), ticket.number(), now);
        if (bySender.size() > MOST_SENDERS) {
            remove(byTime.get(byTime.first(), 1));
        }
    }

    private void put(long sender, long number, long time) {
        if (bySender == null) {
            bySender = LongTable.ofWidth(3);
            byTime = LongTable.ofPairs();
        }
        remove(sender);
        int at = bySender.add(sender);
        bySender.set(at, NUMBER, number);
        bySender.set(at, TIME, time);
        byTime.add(time, sender);
        checksum += hash(sender, number);
    }

    private void remove(long sender) {
        int at = bySender.find(sender);
        if (at != LongTable.NONE) {
            checksum -= hash(sender, bySender.get(at, NUMBER));
            // Adding a pair that exists answers its position.
            byTime.remove(byTime.add(bySender.get(at, TIME), sender));
            bySender.remove(at);
        }
    }

    private static long hash(long sender, long number) {
        return Hashing.hash(sender * 31 + number);
    }

    public boolean isEmpty() {
        return bySender == null;
    }

    /** Continues a stream's digest; leaves it as it is while there are no receipts. */
    public long digest(long sum) {
        return isEmpty() ? sum : sum * 31 + checksum;
    }

    public long memoryBytes() {
        return isEmpty() ? 0 : bySender.memoryBytes() + byTime.memoryBytes();
    }

    /** The present receipts, to be encoded later by any thread. */
    public Consumer<ByteWriter> freeze() {
        LongTable rows = isEmpty() ? LongTable.ofWidth(3) : bySender.copy();
        return out -> {
            out.varint(rows.size());
            for (int at = rows.first(); at != LongTable.NONE; at = rows.next(at)) {
                out.int64(rows.get(at, 0)).varint(rows.get(at, NUMBER)).varint(rows.get(at, TIME));
            }
        };
    }

    /** Replaces all receipts. */
    public void decode(ByteReader in) {
        bySender = null;
        byTime = null;
        checksum = 0;
        for (long left = in.varint(); left > 0; left--) {
            put(in.int64(), in.varint(), in.varint());
        }
    }
}
