package io.penstock.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.InboundMessage;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.Place;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;

/** Converts between Kafka records and stream messages. */
final class RecordMapping {
    private static final String TOPIC = "Penstock-Kafka-Topic";
    private static final String TOPIC_ID = "Penstock-Kafka-Topic-Id";
    private static final String PARTITION = "Penstock-Kafka-Partition";
    private static final String OFFSET = "Penstock-Kafka-Offset";
    private static final String KEY = "Penstock-Kafka-Key";
    private static final String TOMBSTONE = "Penstock-Kafka-Tombstone";

    private RecordMapping() {}

    static InboundMessage toMessage(String subject, TopicMonitor.Topic topic, ConsumerRecord<byte[], byte[]> record) {
        InboundMessage message = new InboundMessage(topic.place(), subject, record.value())
                .set(TOPIC, record.topic())
                .set(TOPIC_ID, topic.id())
                .set(PARTITION, Integer.toString(record.partition()))
                .set(OFFSET, Long.toString(record.offset()))
                .set("Penstock-Kafka-Timestamp", Long.toString(record.timestamp()));
        if (record.key() != null) {
            message.set(KEY, Base64.getEncoder().encodeToString(record.key()));
        }
        if (record.value() == null) {
            message.set(TOMBSTONE, "true");
        }
        record.headers().forEach(header -> message.copy(header.key(), header.value()));
        return message;
    }

    /** The offset after a stored message's, if the message came from this partition. */
    static Optional<Long> nextOffset(List<Header> headers, List<String> topicIds, TopicPartition partition) {
        Map<String, String> values = new HashMap<>();
        headers.forEach(header -> values.putIfAbsent(header.name(), header.text()));
        boolean matches = topicIds.contains(values.getOrDefault(TOPIC_ID, ""))
                && partition.topic().equals(values.get(TOPIC))
                && Integer.toString(partition.partition()).equals(values.get(PARTITION))
                && values.getOrDefault(OFFSET, "").matches("[0-9]{1,18}");
        return matches ? Optional.of(Long.parseLong(values.get(OFFSET)) + 1) : Optional.empty();
    }

    /** The function throws {@link InvalidRecordException} for a message whose key cannot be read. */
    static Function<OutboundMessage, ProducerRecord<byte[], byte[]>> toRecords(Definition.Kafka kafka, Place topic) {
        Function<OutboundMessage, byte[]> keys = keys(kafka.key());
        return message -> {
            boolean tombstone =
                    message.payload().length == 0 && Arrays.equals(message.header(TOMBSTONE), "true".getBytes(UTF_8));
            ProducerRecord<byte[], byte[]> record =
                    new ProducerRecord<>(kafka.topic(), keys.apply(message), tombstone ? null : message.payload());
            message.headers(topic).forEach(header -> record.headers().add(header.name(), header.value()));
            return record;
        };
    }

    /** A message that lacks the token or header gets no key. */
    private static Function<OutboundMessage, byte[]> keys(String rule) {
        String[] parts = rule.split(":", 2);
        return switch (parts[0]) {
            case "subject" -> message -> message.subject().getBytes(UTF_8);
            case "token" -> message -> token(message.subject(), Integer.parseInt(parts[1]));
            case "header" -> message -> message.restoredHeader(parts[1]);
            case "original" -> RecordMapping::originalKey;
            case "none" -> _ -> null;
            default ->
                throw ConnectorException.stall(Cause.INTERNAL, "This worker does not know the key rule " + rule + ".");
        };
    }

    private static byte[] token(String subject, int position) {
        String[] tokens = subject.split("\\.", -1);
        return position <= tokens.length ? tokens[position - 1].getBytes(UTF_8) : null;
    }

    private static byte[] originalKey(OutboundMessage message) {
        byte[] encoded = message.header(KEY);
        try {
            return encoded == null ? null : Base64.getDecoder().decode(encoded);
        } catch (IllegalArgumentException e) {
            throw new InvalidRecordException(KEY + " is not base64");
        }
    }
}
