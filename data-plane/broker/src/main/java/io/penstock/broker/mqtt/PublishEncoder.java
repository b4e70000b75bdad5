package io.penstock.broker.mqtt;

import io.penstock.broker.client.UserConnection;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.routing.MessageHead;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.mqtt.MqttTopics;
import java.nio.charset.StandardCharsets;

/** Writes PUBLISH packets straight into a lane's output for one client. Any lane may call. */
final class PublishEncoder {
    private final UserConnection connection;
    private final AttachedClient client;
    private final boolean version5;
    private final long maxPacketBytes;

    PublishEncoder(AttachedClient client) {
        this.connection = client.connection();
        this.client = client;
        this.version5 = client.terms().version5();
        this.maxPacketBytes = Math.min(client.terms().maxPacketBytes(), VariableInteger.MAX);
    }

    static int firstByte(int qos, boolean duplicate, boolean retain) {
        return 0x30 | (duplicate ? 8 : 0) | qos << 1 | (retain ? 1 : 0);
    }

    /**
     * Encodes a message's properties, and permits the answer to a request. Returns null in version 3.1.1.
     *
     * @param reply the message's reply subject, or null
     * @param ofAnswer the authority of an answer to it. A response topic in a header is unchecked, and gets the least.
     */
    byte[] properties(
            Lane from, Slice subject, MessageProperties properties, String reply, Authority ofAnswer, Match match) {
        if (!version5) {
            return null;
        }
        Permissions permissions = connection.permissions();
        if (permissions.responses() != null) {
            String answer = reply == null ? properties.responseSubject() : reply;
            boolean forgeable = permissions.isDevice()
                    && properties.responseSubject() != null
                    && permissions.canForgeRequest(subject.text(), answer);
            if (answer != null && !forgeable) {
                from.outbox(connection).addReply(answer, reply == null ? Authority.REPLY : ofAnswer);
            }
        }
        boolean hidden = reply != null && permissions.hidesInboxes() && reply.startsWith(Authority.SHARED_INBOX_PREFIX);
        return properties.encode(hidden ? null : reply, match.identifiers());
    }

    /**
     * Returns false, and counts the loss, if the packet is larger than the client accepts.
     *
     * @param packetId 0 at QoS 0
     */
    boolean write(Lane from, int firstByte, int packetId, Slice subject, byte[] properties, Content content) {
        int topicLength = MqttTopics.topicLength(subject.bytes(), subject.offset(), subject.length());
        int head = 2
                + topicLength
                + (packetId == 0 ? 0 : 2)
                + (properties == null ? 0 : VariableInteger.size(properties.length) + properties.length);
        int remaining = head + content.payloadLength();
        int fixed = 1 + VariableInteger.size(remaining);
        if ((long) fixed + remaining > maxPacketBytes) {
            client.dropDelivery(Loss.DELIVERY_TOO_LARGE, subject.text(), "it exceeds the client's maximum packet size");
            return false;
        }
        Outbox outbox = from.outbox(connection);
        byte[] out = outbox.beginMessage(fixed + head, content, Content.Form.BARE_PAYLOAD);
        int at = outbox.position();
        out[at] = (byte) firstByte;
        at = writeShort(topicLength, out, VariableInteger.write(remaining, out, at + 1));
        at = MqttTopics.writeTopic(subject.bytes(), subject.offset(), subject.length(), out, at);
        if (packetId != 0) {
            at = writeShort(packetId, out, at);
        }
        if (properties != null) {
            outbox.countAsContent(properties.length);
            at = MessageHead.copy(properties, out, VariableInteger.write(properties.length, out, at));
        }
        outbox.endMessage(at, content, Content.Form.BARE_PAYLOAD);
        return true;
    }

    /** Encodes the properties and writes the packet, on the connection's loop. The reply may be null. */
    boolean write(
            int firstByte, int packetId, MqttMessage message, MessageProperties properties, String reply, Match match) {
        Slice subject = new Slice();
        subject.set(message.subject().getBytes(StandardCharsets.ISO_8859_1));
        Content content = new Content();
        content.set(message.headers(), message.payload());
        byte[] encoded = properties(connection.lane, subject, properties, reply, Authority.REPLY, match);
        return write(connection.lane, firstByte, packetId, subject, encoded, content);
    }

    private static int writeShort(int value, byte[] out, int at) {
        out[at] = (byte) (value >> 8);
        out[at + 1] = (byte) value;
        return at + 2;
    }
}
