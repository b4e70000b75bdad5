package io.penstock.jetstream.mqtt.wire;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;

/** A connection's request to the leader. It is safe to repeat. The reply is {@code Done} or {@code Failed} unless noted. */
public sealed interface Request {
    /** A number that the node uses for this connection only. */
    long connection();

    /** Answered by {@link Reply.Attached}. */
    record Connect(long connection, Attach attach, int maxSessions) implements Request {}

    /**
     * Continues an attachment on a new link, ahead of the connection's other requests.
     *
     * @param lastSequence of the last push from the session itself that the node has received
     * @param shared the unacknowledged deliveries from shared groups
     */
    record Resume(long connection, String clientId, int window, long lastSequence, List<Sent> shared)
            implements Request {}

    record Detach(long connection, boolean publishWill, long expirySeconds) implements Request {}

    record DropWill(long connection) implements Request {}

    record Subscribe(long connection, List<TopicSubscription> subscriptions, int maxSessions) implements Request {}

    record Unsubscribe(long connection, List<String> filters) implements Request {}

    /** Answered by {@link Reply.Published}. {@code serial} counts the connection's publishes from 1. */
    record Publish(long connection, long serial, int qos, int packetId, MqttMessage message) implements Request {}

    /** Answered by {@link Reply.Released}. */
    record Release(long connection, int packetId) implements Request {}

    record Ack(long connection, Sent sent, Acknowledgement kind) implements Request {}

    /** Adds to the account's dropped messages. It belongs to no connection, and a repeat counts again. */
    record Count(Loss loss, long messages) implements Request {
        @Override
        public long connection() {
            return 0;
        }
    }

    default byte[] encode() {
        ByteWriter out = switch (this) {
            case Connect(long _, Attach a, int maxSessions) -> {
                ByteWriter head = begin(1, 0)
                        .text(a.clientId())
                        .bool(a.cleanStart())
                        .varint(a.expirySeconds())
                        .varint(a.window());
                yield Fields.write(
                        Fields.write(head, a.will()).varint(maxSessions).text(a.userKey()), a.userName());
            }
            case Resume r ->
                Fields.writeList(
                        begin(2, 0).text(r.clientId).varint(r.window).varint(r.lastSequence),
                        r.shared,
                        (to, sent) -> sent.write(to));
            case Detach r -> begin(3, 0).bool(r.publishWill).varint(r.expirySeconds);
            case DropWill _ -> begin(4, 0);
            case Subscribe r ->
                Fields.writeList(begin(5, 0), r.subscriptions, Fields::write).varint(r.maxSessions);
            case Unsubscribe r -> Fields.writeList(begin(6, 0), r.filters, ByteWriter::text);
            case Publish r ->
                Fields.write(
                        begin(7, r.message.size()).varint(r.serial).u8(r.qos).varint(r.packetId), r.message);
            case Release r -> begin(8, 0).varint(r.packetId);
            case Count r -> begin(10, 0).text(r.loss.name()).varint(r.messages);
            case Ack r -> r.sent.write(begin(9, 0)).u8(Fields.ACKS.indexOf(r.kind));
        };
        return out.toBytes();
    }

    private ByteWriter begin(int type, int messageBytes) {
        return new ByteWriter(48 + messageBytes).u8(type).varint(connection());
    }

    private static Connect decodeConnect(long connection, ByteReader in) {
        String clientId = in.text();
        boolean cleanStart = in.bool();
        long expirySeconds = in.varint();
        int window = (int) in.varint();
        Will will = Fields.will(in);
        int maxSessions = (int) in.varint();
        String userKey = in.text();
        return new Connect(
                connection,
                new Attach(clientId, cleanStart, expirySeconds, window, will, userKey, Fields.userName(in)),
                maxSessions);
    }

    static Request decode(ByteReader in) {
        int type = in.u8();
        long connection = in.varint();
        return switch (type) {
            case 1 -> decodeConnect(connection, in);
            case 2 -> new Resume(connection, in.text(), (int) in.varint(), in.varint(), Fields.list(in, Sent::read));
            case 3 -> new Detach(connection, in.bool(), in.varint());
            case 4 -> new DropWill(connection);
            case 5 -> new Subscribe(connection, Fields.list(in, Fields::subscription), (int) in.varint());
            case 6 -> new Unsubscribe(connection, Fields.list(in, ByteReader::text));
            case 7 -> new Publish(connection, in.varint(), in.u8(), (int) in.varint(), Fields.message(in));
            case 8 -> new Release(connection, (int) in.varint());
            case 9 -> new Ack(connection, Sent.read(in), Fields.ACKS.get(in.u8()));
            case 10 -> new Count(Loss.valueOf(in.text()), in.varint());
            default -> throw new IllegalArgumentException("unknown MQTT request " + type);
        };
    }
}
