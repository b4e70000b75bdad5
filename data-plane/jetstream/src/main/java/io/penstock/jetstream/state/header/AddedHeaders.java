package io.penstock.jetstream.state.header;

import io.penstock.broker.internal.ObjectDescription;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes the headers that the server added to an MQTT message or to a chunk from a leaf link, if they alone would take it over {@code max_msg_size}. No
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
        return isMqtt(headers) ? without(FLAGS, headers, room) : null;
    }

    /** The same without the id. Only the log may drop that, once it has recognised a repeat by it. */
    public static byte[] withoutAll(byte[] headers, long room) {
        return isMqtt(headers) ? without(FLAGS_AND_ID, headers, room) : null;
    }

    /** The headers of an object's chunk without its leaf link's digest; null if they cannot fit. */
    public static byte[] withoutDigest(byte[] headers, long room) {
        return without(List.of(ObjectDescription.DIGEST_SO_FAR + ":"), headers, room);
    }

    private static boolean isMqtt(byte[] headers) {
        return Headers.value(headers, MqttHeaders.QOS) != null;
    }

    private static byte[] without(List<String> removed, byte[] headers, long room) {
        ByteWriter out = new ByteWriter(headers.length);
        int kept = HeaderEdits.copyWithout(out, headers, 0, headers.length, removed);
        byte[] block = kept == 0 ? Headers.NONE : HeaderEdits.endLine(out).toBytes();
        return block.length <= room ? block : null;
    }
}
