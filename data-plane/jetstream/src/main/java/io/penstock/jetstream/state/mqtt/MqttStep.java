package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;

/**
 * One step in the delivery of a queued message to a session or shared group.
 *
 * @param packetId read only with the two kinds that send
 */
public record MqttStep(Kind kind, long sequence, int packetId) {
    /** The codes are stored. A message that is in flight has one of the first three as its state. */
    public enum Kind {
        /** Sent at QoS 1 and awaits PUBACK. Moves the cursor to the sequence. */
        SENT_QOS1(0),
        /** Sent at QoS 2 and awaits PUBREC. Moves the cursor to the sequence. */
        SENT_QOS2(1),
        /** PUBREC came. The message is no longer needed, and PUBREL is owed until PUBCOMP. */
        RECEIVED(2),
        /** PUBACK or PUBCOMP came, or the delivery was given up. */
        DONE(3);

        private static final List<Kind> BY_CODE = List.of(values());

        final int code;

        Kind(int code) {
            this.code = code;
        }

        static Kind of(int code) {
            return BY_CODE.get(code);
        }
    }

    void encode(ByteWriter out) {
        out.u8(kind.code).varint(sequence).varint(packetId);
    }

    static MqttStep decode(ByteReader in) {
        return new MqttStep(Kind.of(in.u8()), in.varint(), (int) in.varint());
    }
}
