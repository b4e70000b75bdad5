package io.penstock.jetstream.mqtt.wire;

import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/** What the leader sends to a connection without being asked. */
public sealed interface Push {
    long connection();

    record Deliver(long connection, Sent sent, int qos, boolean duplicate, MqttMessage message) implements Push {}

    /** The client is owed a PUBREL. */
    record Release(long connection, Sent sent) implements Push {}

    record Ended(long connection, Failure failure, String reason) implements Push {}

    default byte[] encode() {
        ByteWriter out = switch (this) {
            case Deliver p ->
                Fields.write(p.sent.write(begin(1, p.message.size())).u8(p.qos).bool(p.duplicate), p.message);
            case Release p -> p.sent.write(begin(2, 0));
            case Ended p -> begin(3, 0).u8(Fields.FAILURES.indexOf(p.failure)).text(p.reason);
        };
        return out.toBytes();
    }

    private ByteWriter begin(int type, int messageBytes) {
        return new ByteWriter(48 + messageBytes).u8(type).varint(connection());
    }

    static Push decode(ByteReader in) {
        int type = in.u8();
        long connection = in.varint();
        return switch (type) {
            case 1 -> new Deliver(connection, Sent.read(in), in.u8(), in.bool(), Fields.message(in));
            case 2 -> new Release(connection, Sent.read(in));
            case 3 -> new Ended(connection, Fields.FAILURES.get(in.u8()), in.text());
            default -> throw new IllegalArgumentException("unknown MQTT push " + type);
        };
    }
}
