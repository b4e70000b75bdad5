package io.penstock.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.ParsedMessage;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttTopics;
import java.nio.charset.StandardCharsets;

/** The PUBLISH that a connection has just read, and its topic aliases. Reused for every packet, on the connection's loop. */
final class PublishPacket implements ParsedMessage {
    static final int MAX_ALIASES = 16;

    private static final byte[] NONE = {};

    final Slice subject = new Slice();
    final Slice payload = new Slice();
    byte[] headers = NONE;
    int qos;
    boolean retain;
    boolean duplicate;
    int packetId;

    /** The response topic's subject, or null. */
    String reply;

    /** Why the topic maps to no subject, or null. */
    String topicError;

    /** The topic that {@link #topicError} is about. */
    String invalidTopic;

    private final PacketCodec codec;
    private int propertyBytes;
    private int sentPropertyBytes;
    private String[] aliases;
    private int aliasBytes;

    PublishPacket(PacketCodec codec) {
        this.codec = codec;
    }

    /** Reads a packet. One with an ordinary topic and no properties is read in place, which overwrites its topic. */
    void read(byte[] bytes, int start, int body, int end, boolean version5) {
        qos = bytes[start] >> 1 & 3;
        retain = (bytes[start] & 1) != 0;
        duplicate = (bytes[start] & 8) != 0;
        reply = null;
        topicError = null;
        sentPropertyBytes = 0;
        PacketException.require(qos > 0 || !duplicate, "a PUBLISH at QoS 0 cannot be marked DUP");
        if (qos == 3 || end - body < 2 || !readInPlace(bytes, body, end, version5)) {
            MqttPublishMessage decoded = (MqttPublishMessage) codec.decode(bytes, start, end);
            int length = decoded.payload().readableBytes();
            decoded.release();
            payload.set(bytes, end - length, length);
            read(decoded.variableHeader());
        }
    }

    private boolean readInPlace(byte[] bytes, int body, int end, boolean version5) {
        int topic = body + 2;
        int length = unsignedShort(bytes, body);
        int properties = topic + length + (qos > 0 ? 2 : 0);
        int content = properties + (version5 ? 1 : 0);
        if (content > end) {
            return false;
        }
        if (version5 && bytes[properties] != 0) {
            sentPropertyBytes = VariableInteger.read(bytes, properties, VariableInteger.end(bytes, properties, end));
            if (sentPropertyBytes > PublishHeaders.MAX_BYTES) {
                throw PublishHeaders.tooLarge();
            }
            return false;
        }
        packetId = qos > 0 ? unsignedShort(bytes, topic + length) : -1;
        if (packetId == 0 || !MqttTopics.toSubjectInPlace(bytes, topic, length)) {
            return false;
        }
        subject.set(bytes, topic, length);
        payload.set(bytes, content, end - content);
        headers = PublishHeaders.plain(qos, retain);
        propertyBytes = 0;
        return true;
    }

    private static int unsignedShort(byte[] bytes, int at) {
        return (bytes[at] & 0xFF) << 8 | (bytes[at + 1] & 0xFF);
    }

    private void read(MqttPublishVariableHeader header) {
        MqttProperties properties = header.properties();
        PacketException.require(
                properties.getProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER) == null,
                "a client's PUBLISH cannot have a subscription identifier");
        packetId = header.packetId();
        headers = PublishHeaders.of(qos, retain, properties);
        long expiry = PacketCodec.number(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, 0);
        if (expiry > 0) {
            headers = PublishHeaders.with(
                    headers, MqttHeaders.EXPIRES, Long.toString(System.currentTimeMillis() + expiry * 1000));
        }
        propertyBytes = headers.length - PublishHeaders.plain(qos, retain).length;
        if (properties.getProperty(MqttProperties.RESPONSE_TOPIC) != null) {
            reply = MessageProperties.of(headers).responseSubject();
        }
        String topic =
                resolve(header.topicName(), (int) PacketCodec.number(properties, MqttProperties.TOPIC_ALIAS, -1));
        PacketException.require(topic != null && !topic.isEmpty(), "a PUBLISH needs a topic or a known topic alias");
        try {
            subject.set(MqttTopics.toSubject(topic).getBytes(StandardCharsets.ISO_8859_1));
        } catch (InvalidTopicException e) {
            subject.set(NONE);
            topicError = e.getMessage();
            invalidTopic = topic;
        }
    }

    private String resolve(String topic, int alias) {
        if (alias < 0) {
            return topic;
        }
        if (alias == 0 || alias > MAX_ALIASES) {
            throw new PacketException(Reason.ALIAS_INVALID, "a topic alias must be from 1 to " + MAX_ALIASES);
        }
        if (aliases == null) {
            aliases = new String[MAX_ALIASES + 1];
        }
        if (!topic.isEmpty()) {
            aliasBytes += 2 * (topic.length() - (aliases[alias] == null ? 0 : aliases[alias].length()));
            aliases[alias] = topic;
        }
        return aliases[alias];
    }

    int aliasBytes() {
        return aliasBytes;
    }

    /** Drops the references to the last packet. */
    void clear() {
        subject.set(NONE);
        payload.set(NONE);
        headers = NONE;
        invalidTopic = null;
    }

    @Override
    public int subjectOffset() {
        return subject.offset();
    }

    @Override
    public int subjectLength() {
        return subject.length();
    }

    /** The size that is metered: the payload, and the properties as the client encoded them. */
    int sentLength() {
        return sentPropertyBytes + payload.length();
    }

    /** The size that limits see: the payload, and the properties as headers. */
    @Override
    public int contentLength() {
        return propertyBytes + payload.length();
    }

    @Override
    public byte[] keepMessage(byte[] bytes) {
        // The array's length is what the throttle charges, so it includes the headers.
        byte[] kept = new byte[subject.length() + payload.length() + headers.length];
        payload.copyTo(kept, subject.copyTo(kept, 0));
        subject.set(kept, 0, subject.length());
        payload.set(kept, subject.length(), payload.length());
        return kept;
    }
}
