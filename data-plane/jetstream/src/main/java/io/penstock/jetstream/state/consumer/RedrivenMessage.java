package io.penstock.jetstream.state.consumer;

import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StoredMessage;
import java.util.List;

/**
 * A dead letter that was given back to its consumer. The consumer's state holds the whole message, because it may have left
 * its stream and no other consumer is to see it.
 *
 * @param key its key in the {@link PendingSet}: {@link #FIRST_KEY} plus the time that its ack subject shows
 * @param sequence what it had in its stream
 * @param subject wire bytes
 * @param headers with {@link #FIRST_STORED}, unless an earlier release redrove it
 */
public record RedrivenMessage(long key, long sequence, String subject, byte[] headers, byte[] payload) {
    /** Above every stream sequence that an ack subject can carry. */
    public static final long FIRST_KEY = 1L << 62;

    /** A consumer takes no further redriven message while it holds so many, or so many bytes. */
    public static final int MOST_MESSAGES = 1_000;

    public static final int MOST_BYTES = 4 << 20;

    /** The header with the time at which the message was first stored. Its next dead letter gets it; workers do not. */
    public static final String FIRST_STORED = "Penstock-Dead-Time";

    public RedrivenMessage withKey(long newKey) {
        return new RedrivenMessage(newKey, sequence, subject, headers, payload);
    }

    /** The message as it is delivered. */
    public StoredMessage stored() {
        ByteWriter shown = new ByteWriter(headers.length);
        HeaderEdits.copyWithout(shown, headers, 0, headers.length, List.of(FIRST_STORED + ":"));
        byte[] block = HeaderEdits.endLine(shown).toBytes();
        return new StoredMessage(sequence, key - FIRST_KEY, subject, block, payload);
    }

    public long memoryBytes() {
        return 128L + subject.length() + headers.length + payload.length;
    }

    public void write(ByteWriter out) {
        out.varint(key).varint(sequence).latin(subject).block(headers).block(payload);
    }

    public static RedrivenMessage read(ByteReader in) {
        return new RedrivenMessage(in.varint(), in.varint(), in.latin(), in.block(), in.block());
    }
}
