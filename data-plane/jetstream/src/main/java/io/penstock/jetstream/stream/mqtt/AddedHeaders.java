package io.penstock.jetstream.stream.mqtt;

import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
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

    /** The id goes last, because the stream recognises a repeated message by it. */
    private static final List<List<String>> STAGES = List.of(
            FLAGS,
            Stream.concat(FLAGS.stream(), Stream.of("Nats-Msg-Id: mqtt-")).toList());

    private AddedHeaders() {}

    /** Returns a block of at most {@code room} bytes; null if the message is not from MQTT or cannot fit. */
    public static byte[] trim(byte[] headers, long room) {
        if (Headers.value(headers, MqttHeaders.QOS) == null) {
            return null;
        }
        for (List<String> removed : STAGES) {
            ByteWriter out = new ByteWriter(headers.length);
            int kept = HeaderEdits.copyWithout(out, headers, 0, headers.length, removed);
            byte[] block = kept == 0 ? Headers.NONE : HeaderEdits.endLine(out).toBytes();
            if (block.length <= room) {
                return block;
            }
        }
        return null;
    }
}
