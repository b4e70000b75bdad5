package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * A will that the leader has yet to publish.
 *
 * @param message the bytes of {@link MqttRecord.Attach#will}
 * @param sequence its queue sequence once {@link MqttRecord.QueueWill} is applied, else 0
 */
@SuppressWarnings("ArrayRecordComponent") // The bytes are never changed or compared.
public record MqttDueWill(long id, byte[] message, long sequence) {
    private static final int FIXED_BYTES = 64;

    long bytes() {
        return (long) FIXED_BYTES + message.length;
    }

    void encode(ByteWriter out) {
        out.varint(id).block(message).varint(sequence);
    }

    static MqttDueWill decode(ByteReader in) {
        return new MqttDueWill(in.varint(), in.block(), in.varint());
    }
}
