package io.penstock.jetstream.mqtt.wire;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * Identifies a delivery. The queue's sequence tells it from a later one with the same packet id.
 *
 * @param sharedFilter the shared group that it came from, or null
 */
public record Sent(int packetId, long sequence, String sharedFilter) {
    ByteWriter write(ByteWriter out) {
        return Fields.writeOptional(out.varint(packetId).varint(sequence), sharedFilter);
    }

    static Sent read(ByteReader in) {
        return new Sent((int) in.varint(), in.varint(), Fields.optional(in));
    }
}
