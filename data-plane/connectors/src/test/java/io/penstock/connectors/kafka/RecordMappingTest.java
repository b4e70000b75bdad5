package io.penstock.connectors.kafka;

import static io.penstock.connectors.stream.TestingNats.headers;
import static io.penstock.connectors.stream.TestingNats.outbound;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectorapi.Definition;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordMappingTest {
    private static TopicMonitor.Topic topic(String id, String cluster) {
        return new TopicMonitor.Topic(id, cluster, new TopicDescription("orders", false, List.of()), Map.of());
    }

    private static List<String> stored(byte[] key, byte[] value) {
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>(
                "orders",
                2,
                41,
                1234,
                TimestampType.CREATE_TIME,
                0,
                0,
                key,
                value,
                new RecordHeaders(),
                Optional.empty());
        record.headers().add("Unit", "bar".getBytes(UTF_8));
        return headers(RecordMapping.toMessage("in.2", topic("T", "C"), record));
    }

    private static ProducerRecord<byte[], byte[]> sent(String rule, OutboundMessage message) {
        Definition.Kafka kafka = new Definition.Kafka(List.of(), "out", null, null, rule, null, null);
        return RecordMapping.toRecords(kafka, Place.named("T")).apply(message);
    }

    @Test
    void aRecordIsStoredWithItsPositionKeyAndHeaders() {
        assertThat(stored("key".getBytes(UTF_8), new byte[0]))
                .containsExactly(
                        "Penstock-Kafka-Topic: orders",
                        "Penstock-Kafka-Topic-Id: T",
                        "Penstock-Kafka-Partition: 2",
                        "Penstock-Kafka-Offset: 41",
                        "Penstock-Kafka-Timestamp: 1234",
                        "Penstock-Kafka-Key: a2V5",
                        "Unit: bar");
    }

    @Test
    void onlyAStoredTombstoneLeavesAsANullValue() {
        String[] tombstone = stored(null, null).toArray(String[]::new);
        ProducerRecord<byte[], byte[]> record = sent("original", outbound("a", "", tombstone));
        assertThat(record.topic()).isEqualTo("out");
        assertThat(record.key()).isNull();
        assertThat(record.value()).isNull();
        assertThat(record.headers().lastHeader("Unit").value()).asString(UTF_8).isEqualTo("bar");
        assertThat(sent("none", outbound("a", "x", tombstone)).value()).containsExactly('x');
        assertThat(sent("none", outbound("a", "", "Penstock-Header: Penstock-Kafka-Tombstone=true"))
                        .value())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "subject, a.b",
        "token:1, a",
        "token:2, b",
        "token:3,",
        "header:City, Köln",
        "header:None,",
        "original, key",
        "none,"
    })
    void theKeyFollowsItsRule(String rule, String key) {
        OutboundMessage message = outbound("a.b", "x", "Penstock-Header: City=K%C3%B6ln", "Penstock-Kafka-Key: a2V5");
        assertThat(sent(rule, message).key()).isEqualTo(key == null ? null : key.getBytes(UTF_8));
    }

    @Test
    void anUnreadableKeyIsTheMessagesFault() {
        assertThatThrownBy(() -> sent("original", outbound("a", "", "Penstock-Kafka-Key: *")))
                .isInstanceOf(InvalidRecordException.class);
    }

    @ParameterizedTest
    @CsvSource({"T, orders, 2, 42", "other, orders, 2,", "T, other, 2,", "T, orders, 3,"})
    void aStoredMessageGivesTheNextOffsetOfItsOwnPartition(String id, String name, int partition, Long next) {
        List<Header> headers = stored(null, null).stream()
                .map(line -> line.split(": ", 2))
                .map(parts -> Header.of(parts[0], parts[1]))
                .toList();
        assertThat(RecordMapping.nextOffset(headers, List.of("older", id), new TopicPartition(name, partition)))
                .isEqualTo(Optional.ofNullable(next));
    }

    @Test
    void aTopicWithoutAnIdIsToldApartByItsCluster() {
        assertThat(topic("orders", "C").place())
                .isNotEqualTo(topic("orders", "D").place());
        assertThat(topic("T", "C").place()).isEqualTo(topic("T", "D").place());
    }
}
