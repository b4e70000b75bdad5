package io.penstock.jetstream.state.header;

import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes the headers that the server added to an MQTT message if they alone would take it over {@code max_msg_size}. No
 * stored message then exceeds that size, which mirrors and backups rely on. Pure.
 */
public final class AddedHeaders {
    private static final List<String> FLAGS = Stream.of(
                    MqttHeaders.QOS,
                    MqttHeaders.RETAIN,
                    MqttHeaders.QUEUED,
                    MqttHeaders.SEQUENCE,
                    MqttHeaders.REPEATED,
                    MqttHeaders.LOCAL,
                    MqttHeaders.FROM_HUB)
            .map(name -> name + ":")
            .toList();

    private static final List<String> FLAGS_AND_ID =
            Stream.concat(FLAGS.stream(), Stream.of("Nats-Msg-Id: mqtt-")).toList();

    private AddedHeaders() {}

    /** Returns a block of at most {@code room} bytes that keeps the id; null if the message is not from MQTT or cannot fit. */
    public static byte[] withoutFlags(byte[] headers, long room) {
        return without(FLAGS, headers, room);
    }

    /** The same without the id. Only the log may drop that, once it has recognised a repeat by it. */
    public static byte[] withoutAll(byte[] headers, long room) {
        return without(FLAGS_AND_ID, headers, room);
    }

    private static byte[] without(List<String> removed, byte[] headers, long room) {
        if (Headers.value(headers, MqttHeaders.QOS) == null) {
            return null;
        }
        ByteWriter out = new ByteWriter(headers.length);
        int kept = HeaderEdits.copyWithout(out, headers, 0, headers.length, removed);
        byte[] block = kept == 0 ? Headers.NONE : HeaderEdits.endLine(out).toBytes();
        return block.length <= room ? block : null;
    }
}
