package io.penstock.connectors.kafka;

import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.SentBatch;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes each batch in one transaction with its {@link Receipt}. Each receipt replaces the last, so the stream must have
 * confirmed one batch's acknowledgements before the next is written.
 */
final class TransactionWriter implements BatchWriter {
    private final Producer<byte[], byte[]> producer;
    private final BatchWriter records;
    private final TopicPartition receiptPartition;
    private final Instant consumerCreated;
    private ConsumerGroupMetadata group;

    TransactionWriter(Producer<byte[], byte[]> producer, BatchWriter records, String topic, Instant consumerCreated) {
        this.producer = producer;
        this.records = records;
        this.receiptPartition = new TopicPartition(topic, 0);
        this.consumerCreated = consumerCreated;
    }

    /** Fences earlier producers and returns the messages of the last committed batch. Must precede the first write. */
    SentBatch recover(Consumer<?, ?> offsets) {
        producer.initTransactions();
        group = offsets.groupMetadata();
        // The consumer waits while a transaction on this offset is still being completed.
        OffsetAndMetadata last = offsets.committed(Set.of(receiptPartition)).get(receiptPartition);
        return last == null ? SentBatch.NONE : Receipt.parse(last.metadata(), consumerCreated);
    }

    @Override
    public Result write(List<OutboundMessage> batch) throws InterruptedException {
        Receipt receipt = Receipt.of(
                consumerCreated,
                batch.stream().mapToLong(OutboundMessage::time).max().orElseThrow(),
                batch.stream().map(OutboundMessage::key).toList());
        producer.beginTransaction();
        Result result = records.write(batch.subList(0, receipt.messages()));
        if (result.refusal().isPresent()) {
            producer.abortTransaction();
            return new Result(List.of(), result.refusal());
        }
        producer.sendOffsetsToTransaction(Map.of(receiptPartition, new OffsetAndMetadata(0, receipt.text())), group);
        producer.commitTransaction();
        return result;
    }
}
