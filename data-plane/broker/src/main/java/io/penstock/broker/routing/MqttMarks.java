package io.penstock.broker.routing;

import io.penstock.broker.transport.Slice;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Overwrites with zeros the headers that make MQTT subscribers skip a live copy. A stream stores those headers, so they
 * come back when somebody publishes a stored message again.
 */
public final class MqttMarks {
    private static final byte[][] QUEUED = {name(MqttHeaders.QUEUED)};
    private static final byte[][] ALL = {QUEUED[0], name(MqttHeaders.REPEATED), name(MqttHeaders.LOCAL)};

    private MqttMarks() {}

    /** For a message of a NATS client, which is never a live copy. */
    public static void clearAll(Slice headers) {
        clear(headers, ALL);
    }

    /** For a message from a leaf link, which may be another site's live copy but was not queued here. */
    public static void clearQueued(Slice headers) {
        clear(headers, QUEUED);
    }

    private static void clear(Slice headers, byte[][] names) {
        byte[] bytes = headers.bytes();
        int end = headers.offset() + headers.length();
        for (int at = headers.offset(); at + 1 < end; at++) {
            if (bytes[at] == '\n' && bytes[at + 1] == 'P') {
                for (byte[] name : names) {
                    int value = at + 1 + name.length;
                    if (value <= end && Arrays.equals(bytes, at + 1, value, name, 0, name.length)) {
                        clearValue(bytes, value, end);
                    }
                }
            }
        }
    }

    private static void clearValue(byte[] bytes, int from, int end) {
        for (int at = from; at < end && bytes[at] != '\r' && bytes[at] != '\n'; at++) {
            if (bytes[at] != ' ') {
                bytes[at] = '0';
            }
        }
    }

    private static byte[] name(String header) {
        return (header + ":").getBytes(StandardCharsets.US_ASCII);
    }
}
