package io.penstock.broker.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttTopics;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * The MQTT view of a header block. Any NATS client may have written the block, so values that MQTT cannot carry are left
 * out. Immutable once parsed.
 */
final class MessageProperties {
    private static final MessageProperties NONE = new MessageProperties(new byte[0]);
    private static final int MAX_STRING_BYTES = 0xFFFF;
    private static final int MAX_HEADER_BYTES = 64 * 1024;
    private static final byte[] NO_BYTES = {};

    /** The receivers of one message follow each other on a thread, and share the parsed block. */
    private static final ThreadLocal<MessageProperties> LAST = ThreadLocal.withInitial(() -> NONE);

    private final byte[] block;
    private final List<StringPair> userProperties = new ArrayList<>();
    private int qos;
    private boolean retain;
    private boolean repeated;
    private String queuedMark;
    private long sequence;
    private String sender;
    private long expiresMillis = -1;
    private long format = -1;
    private String contentType;
    private String responseTopic;
    private byte[] correlation;

    private MessageProperties(byte[] block) {
        this.block = block;
        String text = new String(block, StandardCharsets.UTF_8);
        int start = text.indexOf("\r\n") + 2;
        for (int end = text.indexOf("\r\n", start); end > start; end = text.indexOf("\r\n", start)) {
            String line = text.substring(start, end);
            int colon = line.indexOf(':');
            if (colon > 0) {
                read(line.substring(0, colon), line.substring(colon + 1).trim());
            }
            start = end + 2;
        }
    }

    static MessageProperties of(byte[] headers) {
        return of(headers, 0, headers.length);
    }

    static MessageProperties of(byte[] bytes, int offset, int length) {
        if (length == 0 || bytes == PublishHeaders.plain(0, false)) {
            return NONE;
        }
        int end = offset + Math.min(length, MAX_HEADER_BYTES);
        MessageProperties last = LAST.get();
        if (!Arrays.equals(last.block, 0, last.block.length, bytes, offset, end)) {
            last = new MessageProperties(Arrays.copyOfRange(bytes, offset, end));
            LAST.set(last);
        }
        return last;
    }

    private void read(String name, String value) {
        switch (name) {
            case MqttHeaders.QOS -> qos = Math.clamp(number(value), 0, 2);
            case MqttHeaders.RETAIN -> retain = true;
            case MqttHeaders.REPEATED -> repeated = value.equals("1");
            case MqttHeaders.QUEUED -> queuedMark = value;
            case MqttHeaders.SEQUENCE -> sequence = number(value);
            case MqttHeaders.SENDER -> sender = PublishHeaders.unescape(value);
            case MqttHeaders.EXPIRES -> expiresMillis = number(value);
            case MqttHeaders.FORMAT -> format = number(value);
            case MqttHeaders.CONTENT_TYPE -> contentType = PublishHeaders.unescape(value);
            case MqttHeaders.RESPONSE_TOPIC -> responseTopic = PublishHeaders.unescape(value);
            case MqttHeaders.CORRELATION -> correlation = base64(value);
            case PublishHeaders.SCHEMA_ID -> addUserProperty(name, value);
            case MqttHeaders.PROPERTY -> {
                int equals = value.indexOf('=');
                if (equals >= 0) {
                    addUserProperty(
                            PublishHeaders.unescape(value.substring(0, equals)),
                            PublishHeaders.unescape(value.substring(equals + 1)));
                }
            }
            default -> {
                if (!PublishHeaders.isReserved(name)) {
                    addUserProperty(name, value);
                }
            }
        }
    }

    private void addUserProperty(String name, String value) {
        if (isString(name) && isString(value)) {
            userProperties.add(new StringPair(name, value));
        }
    }

    private static long number(String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException _) {
            return -1;
        }
    }

    private static byte[] base64(String value) {
        try {
            return Base64.getDecoder().decode(value);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static boolean isString(String text) {
        return text != null && text.indexOf(0) < 0 && ByteBufUtil.utf8Bytes(text) <= MAX_STRING_BYTES;
    }

    static boolean isTopicName(String text) {
        return isString(text) && !text.isEmpty() && text.indexOf('+') < 0 && text.indexOf('#') < 0;
    }

    int qos() {
        return qos;
    }

    boolean retain() {
        return retain;
    }

    boolean isRepeated() {
        return repeated;
    }

    boolean isFrom(String clientId) {
        return clientId.equals(sender);
    }

    boolean isQueuedIn(long queueId, Slice subject) {
        return queuedMark != null && queuedMark.equals(MqttHeaders.queuedMark(queueId, subject.text()));
    }

    /** The sequence in the queue; not positive if it is not known. */
    long sequence() {
        return sequence;
    }

    boolean isExpired(long nowMillis) {
        return expiresMillis >= 0 && expiresMillis <= nowMillis;
    }

    /** The response topic's subject; null if there is none, or if it is one that a requester must not choose. */
    String responseSubject() {
        if (responseTopic == null || responseTopic.startsWith("$") || responseTopic.startsWith("_R_/")) {
            return null;
        }
        try {
            return MqttTopics.toSubject(responseTopic);
        } catch (InvalidTopicException _) {
            return null;
        }
    }

    /**
     * Encodes the properties of a PUBLISH, without their length.
     *
     * @param reply a reply subject, which takes the place of the response topic; or null
     */
    byte[] encode(String reply, List<Integer> subscriptionIds) {
        if (block.length <= PublishHeaders.plain(0, false).length
                && userProperties.isEmpty()
                && reply == null
                && subscriptionIds.isEmpty()) {
            return NO_BYTES;
        }
        ByteBuf out = Unpooled.buffer(block.length + 32);
        if (format == 0 || format == 1) {
            out.writeByte(MqttProperties.PAYLOAD_FORMAT_INDICATOR).writeByte((int) format);
        }
        if (expiresMillis >= 0) {
            long seconds = Math.ceilDiv(expiresMillis - System.currentTimeMillis(), 1000);
            out.writeByte(MqttProperties.PUBLICATION_EXPIRY_INTERVAL)
                    .writeInt((int) Math.clamp(seconds, 1L, 0xFFFFFFFFL));
        }
        if (isString(contentType)) {
            writeString(out.writeByte(MqttProperties.CONTENT_TYPE), contentType);
        }
        String response = reply == null ? responseTopic : MqttTopics.toTopic(reply);
        if (isTopicName(response)) {
            writeString(out.writeByte(MqttProperties.RESPONSE_TOPIC), response);
        }
        if (correlation != null) {
            out.writeByte(MqttProperties.CORRELATION_DATA)
                    .writeShort(correlation.length)
                    .writeBytes(correlation);
        }
        for (int id : subscriptionIds) {
            byte[] number = new byte[4];
            out.writeByte(MqttProperties.SUBSCRIPTION_IDENTIFIER)
                    .writeBytes(number, 0, VariableInteger.write(id, number, 0));
        }
        for (StringPair pair : userProperties) {
            writeString(out.writeByte(MqttProperties.USER_PROPERTY), pair.key);
            writeString(out, pair.value);
        }
        byte[] encoded = ByteBufUtil.getBytes(out);
        out.release();
        return encoded;
    }

    private static void writeString(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(bytes.length).writeBytes(bytes);
    }
}
