package io.penstock.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;

/** Writes the flags and properties of a PUBLISH as a header block. {@link MessageProperties} reads them back. */
final class PublishHeaders {
    /** Leaves room for the server's own headers within the 64 KiB that a stream stores. */
    static final int MAX_BYTES = 60 * 1024;

    /** The one reserved name that a client may set. A stream reads the message with the schema of this id. */
    static final String SCHEMA_ID = "Penstock-Schema-Id";

    private static final byte[][] PLAIN = new byte[6][];
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    static {
        for (int i = 0; i < PLAIN.length; i++) {
            PLAIN[i] = of(i / 2, i % 2 == 1, MqttProperties.NO_PROPERTIES);
        }
    }

    private PublishHeaders() {}

    /** Returns the shared block of a message without properties. */
    static byte[] plain(int qos, boolean retain) {
        return PLAIN[qos * 2 + (retain ? 1 : 0)];
    }

    /** Leaves out the expiry, which depends on the time of publication. */
    static byte[] of(int qos, boolean retain, MqttProperties properties) {
        StringBuilder block = new StringBuilder("NATS/1.0\r\n" + MqttHeaders.QOS + ":" + qos + "\r\n");
        if (retain) {
            add(block, MqttHeaders.RETAIN, "1");
        }
        long format = PacketCodec.number(properties, MqttProperties.PAYLOAD_FORMAT_INDICATOR, -1);
        PacketException.require(format <= 1, "the payload format must be 0 or 1");
        if (format >= 0) {
            add(block, MqttHeaders.FORMAT, Long.toString(format));
        }
        if (properties.getProperty(MqttProperties.CONTENT_TYPE) instanceof StringProperty type) {
            add(block, MqttHeaders.CONTENT_TYPE, escape(type.value()));
        }
        if (properties.getProperty(MqttProperties.RESPONSE_TOPIC) instanceof StringProperty topic) {
            PacketException.require(
                    MessageProperties.isTopicName(topic.value()), "the response topic is not a topic name");
            add(block, MqttHeaders.RESPONSE_TOPIC, escape(topic.value()));
        }
        if (properties.getProperty(MqttProperties.CORRELATION_DATA) instanceof BinaryProperty data) {
            add(block, MqttHeaders.CORRELATION, Base64.getEncoder().encodeToString(data.value()));
        }
        for (Object property : properties.getProperties(MqttProperties.USER_PROPERTY)) {
            StringPair pair = ((UserProperty) property).value();
            if (pair.key.strip().equalsIgnoreCase(SCHEMA_ID) && isPlainValue(pair.value.strip())) {
                add(block, SCHEMA_ID, pair.value.strip());
            } else if (isFreeName(pair.key) && isPlainValue(pair.value)) {
                add(block, pair.key, pair.value);
            } else {
                add(block, MqttHeaders.PROPERTY, escape(pair.key).replace("=", "%3D") + "=" + escape(pair.value));
            }
        }
        if (block.length() > MAX_BYTES) {
            throw tooLarge();
        }
        return block.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII);
    }

    static PacketException tooLarge() {
        return new PacketException(
                Reason.PACKET_TOO_LARGE, "a message's properties can take at most " + MAX_BYTES + " bytes as headers");
    }

    /** Returns a copy of the block with one more header. */
    static byte[] with(byte[] block, String name, String value) {
        byte[] tail = (name + ": " + value + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
        byte[] longer = Arrays.copyOf(block, block.length - 2 + tail.length);
        System.arraycopy(tail, 0, longer, block.length - 2, tail.length);
        return longer;
    }

    private static void add(StringBuilder block, String name, String value) {
        block.append(name).append(": ").append(value).append("\r\n");
    }

    /** Whether a name is one that only servers set on MQTT messages. */
    static boolean isReserved(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.startsWith("nats-") || lower.startsWith("nmqtt-") || lower.startsWith("penstock-");
    }

    private static boolean isFreeName(String name) {
        return !name.isEmpty()
                && name.chars().allMatch(c -> c > ' ' && c < 0x7F && "\"(),/:;<=>?@[\\]{}".indexOf(c) < 0)
                && !isReserved(name)
                && !name.equalsIgnoreCase(MqttHeaders.CONTENT_TYPE);
    }

    /** NATS clients trim header values, and some accept only ASCII. */
    private static boolean isPlainValue(String value) {
        return !value.isEmpty() && value.equals(value.trim()) && value.chars().allMatch(c -> c >= ' ' && c < 0x7F);
    }

    /** Percent-encodes what a header value cannot hold. */
    static String escape(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        StringBuilder escaped = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            byte b = bytes[i];
            if ((b > ' ' && b < 0x7F && b != '%') || (b == ' ' && i > 0 && i < bytes.length - 1)) {
                escaped.append((char) b);
            } else {
                HEX.toHexDigits(escaped.append('%'), b);
            }
        }
        return escaped.toString();
    }

    /** Reverses {@link #escape}. A percent sign that begins no escape stays, since NATS clients write these headers too. */
    static String unescape(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = 0;
        int i = 0;
        while (i < bytes.length) {
            byte b = bytes[i++];
            if (b == '%'
                    && i + 1 < bytes.length
                    && HexFormat.isHexDigit(bytes[i])
                    && HexFormat.isHexDigit(bytes[i + 1])) {
                b = (byte) (HexFormat.fromHexDigit(bytes[i]) << 4 | HexFormat.fromHexDigit(bytes[i + 1]));
                i += 2;
            }
            bytes[length++] = b;
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }
}
