package io.penstock.jetstream.state.feature;

import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;

/**
 * Fingerprints of the first messages with ids that a stream took after an unplanned promotion. Publishers that got no answer
 * from the lost origin send their messages again then. When the origin's side stream is published, the duplicate window has
 * ended and a queue has removed those jobs, so only their fingerprints keep them from running twice.
 *
 * <pre>
 *   count | fingerprint*
 * </pre>
 */
public final class Resends implements OptionalState {
    /** A promotion finds room for at least half of these. */
    public static final int MAX_MESSAGES = 100_000;

    private static final int DIGESTED_BITS = 5;
    private static final long FNV_OFFSET = 0xCBF29CE484222325L;
    private static final long FNV_PRIME = 0x100000001B3L;

    /** Null while there are none. */
    private LongTable fingerprints;

    public boolean exists() {
        return fingerprints != null;
    }

    public boolean isFull() {
        return size() >= MAX_MESSAGES;
    }

    /** Keeps those of an earlier promotion if there is room, because its side stream may still wait. */
    public void makeRoom() {
        if (size() > MAX_MESSAGES / 2) {
            clear();
        }
    }

    public void add(long fingerprint) {
        fingerprints = exists() ? fingerprints : LongTable.ofWidth(1);
        var _ = fingerprints.add(fingerprint);
    }

    public boolean contains(long fingerprint) {
        return exists() && fingerprints.contains(fingerprint);
    }

    public void clear() {
        fingerprints = null;
    }

    private int size() {
        return exists() ? fingerprints.size() : 0;
    }

    /** Hashes a message's id, subject and payload. Checkpoints hold the result, so the function must not change. */
    public static long fingerprint(String id, String subject, MessageBytes message) {
        long hash = fold(fold(FNV_OFFSET, id), subject);
        for (int i = 0; i < message.payloadLength; i++) {
            hash = (hash ^ (message.array[message.payloadOffset + i] & 0xFF)) * FNV_PRIME;
        }
        return hash;
    }

    private static long fold(long start, String text) {
        long hash = (start ^ text.length()) * FNV_PRIME;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        LongTable frozen = exists() ? fingerprints.copy() : LongTable.ofWidth(1);
        return out -> {
            out.varint(frozen.size());
            for (int at = frozen.first(); at != LongTable.NONE; at = frozen.next(at)) {
                out.int64(frozen.get(at, 0));
            }
        };
    }

    @Override
    public void decode(ByteReader in) {
        for (long left = in.varint(); left > 0; left--) {
            add(in.int64());
        }
    }

    /**
     * A cut has all fingerprints whenever the digest has changed, so only the top bits of their number count. A standby's
     * first cut has all, and later it can lack the newest sixteenth.
     */
    @Override
    public long digest(long sum) {
        int ignored = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(size()) - DIGESTED_BITS);
        return sum * 31 + (size() >> ignored << ignored);
    }

    @Override
    public long memoryBytes() {
        return exists() ? fingerprints.memoryBytes() : 0;
    }

    @Override
    public long encodedBytes() {
        return (long) Long.BYTES * (size() + 1);
    }
}
