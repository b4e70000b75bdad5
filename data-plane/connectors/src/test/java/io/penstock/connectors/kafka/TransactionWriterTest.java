package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectors.stream.MessageKey;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.SentBatch;
import io.penstock.connectors.stream.TestingNats;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class TransactionWriterTest {
    private final MockProducer<byte[], byte[]> producer =
            new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
    private final MockConsumer<byte[], byte[]> offsets = new MockConsumer<>("none");
    private final List<OutboundMessage> batch = List.of(TestingNats.outbound("a", "x"));

    private TransactionWriter open(Optional<String> refusal) {
        TransactionWriter writer = new TransactionWriter(
                producer, messages -> new BatchWriter.Result(messages, refusal), "orders", Instant.EPOCH);
        assertThat(writer.recover(offsets)).isEqualTo(SentBatch.NONE);
        return writer;
    }

    @Test
    void aSuccessorLearnsFromTheReceiptWhatWasCommitted() throws Exception {
        assertThat(open(Optional.empty()).write(batch).written()).isEqualTo(batch);
        assertThat(producer.transactionCommitted()).isTrue();
        var committed = producer.consumerGroupOffsetsHistory()
                .getFirst()
                .get(offsets.groupMetadata().groupId());
        offsets.assign(List.of(new TopicPartition("orders", 0)));
        offsets.commitSync(committed);
        var next = new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
        assertThat(new TransactionWriter(next, null, "orders", Instant.EPOCH).recover(offsets))
                .isEqualTo(new SentBatch(Set.of(new MessageKey(7, 0)), 7000));
    }

    @Test
    void aRefusalAbortsTheBatchAndNothingCountsAsWritten() throws Exception {
        assertThat(open(Optional.of("too large")).write(batch))
                .isEqualTo(new BatchWriter.Result(List.of(), Optional.of("too large")));
        assertThat(producer.transactionAborted()).isTrue();
        assertThat(producer.consumerGroupOffsetsHistory()).isEmpty();
    }
}
