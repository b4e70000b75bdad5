package io.penstock.jetstream.mqtt.deadletter;

import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.mqtt.MqttDeadLetters;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.List;
import java.util.Locale;

/** Encodes a dead letter as the body of a publish record. Pure. */
final class LetterEncoding {
    private static final int MAX_TEXT_CHARS = 1_024;
    private static final List<String> REMOVED_HEADERS =
            List.of(MqttHeaders.QUEUED, MqttHeaders.SEQUENCE, MqttHeaders.REPEATED);

    private LetterEncoding() {}

    static byte[] encode(DeadLetter letter) {
        MqttMessage message = letter.message();
        ByteWriter headers = new ByteWriter(message.headers().length + 256);
        HeaderEdits.copyWithout(headers, message.headers(), 0, message.headers().length, REMOVED_HEADERS);
        text(headers, MqttDeadLetters.REASON, letter.reason().name().toLowerCase(Locale.ROOT));
        text(headers, MqttDeadLetters.DETAIL, letter.detail());
        text(headers, MqttDeadLetters.CLIENT, letter.clientId());
        text(headers, MqttDeadLetters.TOPIC, letter.invalidTopic());
        if (letter.invalidTopic() == null) {
            HeaderEdits.line(headers, MqttDeadLetters.SUBJECT, message.subject());
        }
        byte[] block = HeaderEdits.endLine(headers).toBytes();
        return new ByteWriter(32 + block.length + message.payload().length)
                .latin(source(letter))
                .block(block)
                .raw(message.payload(), 0, message.payload().length)
                .toBytes();
    }

    /** The stored subject, by which the leader shares out its room. Publishes that nobody may make share one. */
    private static String source(DeadLetter letter) {
        if (letter.reason() == Loss.PUBLISH_DENIED || letter.reason() == Loss.PUBLISH_INVALID) {
            return "forbidden";
        }
        return letter.clientId() == null
                ? "will." + Integer.toHexString(letter.message().subject().hashCode())
                : "client." + Integer.toHexString(letter.clientId().hashCode());
    }

    /** The client chooses these texts, so they must not be able to end their line. */
    private static void text(ByteWriter headers, String name, String value) {
        if (value != null) {
            StringBuilder shown = new StringBuilder();
            value.codePoints()
                    .limit(MAX_TEXT_CHARS)
                    .forEach(c -> shown.appendCodePoint(Character.isISOControl(c) ? 0xFFFD : c));
            HeaderEdits.line(headers, name, Subjects.fromUtf8(shown.toString()));
        }
    }
}
