package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Definition;
import io.penstock.connectors.stream.OutboundMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

/** Sends a batch and waits for Kafka's answer to each record. */
final class PlainWriter implements BatchWriter {
    private final Producer<byte[], byte[]> producer;
    private final Function<OutboundMessage, ProducerRecord<byte[], byte[]>> mapping;
    private final TopicMonitor monitor;

    PlainWriter(Producer<byte[], byte[]> producer, Definition.Kafka kafka, TopicMonitor monitor)
            throws InterruptedException {
        this.producer = producer;
        this.mapping = RecordMapping.toRecords(kafka, monitor.check().place());
        this.monitor = monitor;
    }

    @Override
    public Result write(List<OutboundMessage> batch) throws InterruptedException {
        List<Future<?>> answers = new ArrayList<>(batch.size());
        List<Throwable> failures = new ArrayList<>();
        try {
            for (OutboundMessage message : batch) {
                answers.add(producer.send(mapping.apply(message)));
                // A send that timed out returns a failed future, and each further one would block as long.
                if (answers.getLast().state() == Future.State.FAILED) {
                    break;
                }
            }
        } catch (KafkaException e) {
            failures.add(e);
        }
        List<OutboundMessage> written = new ArrayList<>(batch.size());
        for (int i = 0; i < answers.size(); i++) {
            try {
                await(answers.get(i));
                written.add(batch.get(i));
            } catch (ExecutionException e) {
                failures.add(e);
            }
        }
        Optional<String> refusal = failures.stream()
                .flatMap(failure -> KafkaFailures.recordRefusal(failure).stream())
                .findFirst();
        if (!failures.isEmpty() && refusal.isEmpty()) {
            throw new KafkaException(failures.getFirst());
        }
        return new Result(written, refusal);
    }

    private void await(Future<?> answer) throws InterruptedException, ExecutionException {
        while (true) {
            try {
                answer.get(1, TimeUnit.SECONDS);
                return;
            } catch (TimeoutException stillWaiting) {
                monitor.check();
            }
        }
    }
}
