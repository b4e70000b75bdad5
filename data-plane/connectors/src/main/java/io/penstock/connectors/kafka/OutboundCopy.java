package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.Place;
import io.penstock.connectors.stream.StreamReader;
import java.time.Duration;
import java.util.List;

/** Pulls, writes and acknowledges batches. It halves a refused batch until the message at fault stands alone. */
final class OutboundCopy {
    private static final Duration PULL_WAIT = Duration.ofSeconds(1);

    private final ConnectorContext context;
    private final StreamReader reader;
    private final BatchWriter writer;
    private final TopicMonitor monitor;

    /** Starts small, because a connector that keeps failing pulls its batch again each time, and deliveries are metered. */
    private int batchSize = 8;

    private int stalls;

    OutboundCopy(ConnectorContext context, StreamReader reader, BatchWriter writer, TopicMonitor monitor) {
        this.context = context;
        this.reader = reader;
        this.writer = writer;
        this.monitor = monitor;
    }

    void run() throws InterruptedException {
        while (!context.stop().isRequested()) {
            Place topic = monitor.check().place();
            boolean pulled = reader.unsettled().isEmpty()
                    && !reader.pull(batchSize, PULL_WAIT).isEmpty();
            try {
                List<OutboundMessage> waiting = reader.skipLoops(topic);
                reader.awaitAcks();
                if (!waiting.isEmpty()) {
                    write(waiting.subList(0, Math.min(batchSize, waiting.size())));
                    continue;
                }
                if (pulled) {
                    growBatch();
                }
                context.progress().running();
            } catch (ConnectorException failure) {
                if (failure.category() != Cause.MESSAGE) {
                    throw failure;
                }
                reader.pause(failure, Connector.RETRY_PAUSES.pause(stalls++));
            }
        }
    }

    private void write(List<OutboundMessage> batch) throws InterruptedException {
        BatchWriter.Result result = writer.write(batch);
        if (!result.written().isEmpty()) {
            reader.ack(result.written());
            context.progress().copied(result.written().size());
            stalls = 0;
        }
        if (result.refusal().isEmpty()) {
            growBatch();
        } else if (batch.size() > 1) {
            batchSize = batch.size() / 2;
        } else {
            reader.reject(batch.getFirst(), result.refusal().get());
        }
        reader.awaitAcks();
    }

    private void growBatch() {
        batchSize = Math.min(ConnectorConsumer.MAX_ACK_PENDING, batchSize * 4);
    }
}
