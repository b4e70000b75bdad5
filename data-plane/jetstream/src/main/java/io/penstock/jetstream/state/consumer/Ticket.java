package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * Identifies a message that one stream hands to another, so that repeated attempts store it once.
 *
 * @param sender a consumer's dead letters, or one redrive
 * @param number rises with each message of the sender
 * @param previous the number of the message that must be stored first; 0 when all earlier ones are settled
 */
public record Ticket(long sender, long number, long previous) {
    public void write(ByteWriter out) {
        out.int64(sender).varint(number).varint(previous);
    }

    public static Ticket read(ByteReader in) {
        return new Ticket(in.int64(), in.varint(), in.varint());
    }
}
