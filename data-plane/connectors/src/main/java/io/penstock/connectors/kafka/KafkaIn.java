package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.StreamWriter;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;

/** Copies a Kafka topic into a stream, which stores each record once and in partition order. */
public final class KafkaIn implements Connector {
    @Override
    public void run(ConnectorContext context) throws InterruptedException {
        try (StreamWriter<PartitionCursor.Pending> writer = StreamWriter.open(context)) {
            if (!writer.stream().onDisk()) {
                throw ConnectorException.stall(Cause.STREAM, "kafka_in needs a stream with file storage.");
            }
            KafkaClients clients = KafkaClients.connect(context.remote());
            try (TopicMonitor monitor = new TopicMonitor(clients, context.remote())) {
                Consumer<byte[], byte[]> consumer =
                        clients.recordConsumer(monitor.check().leaders());
                try {
                    new InboundCopy(context, consumer, writer, monitor).run();
                } finally {
                    consumer.close(CloseOptions.timeout(Duration.ZERO));
                }
            }
        } catch (KafkaException e) {
            throw KafkaFailures.explain(e, context.remote());
        }
    }

    @Override
    public void test(Remote remote) throws InterruptedException {
        try (TopicMonitor monitor = new TopicMonitor(KafkaClients.connect(remote), remote)) {
            monitor.test();
        } catch (KafkaException | ExecutionException e) {
            throw KafkaFailures.explain(e, remote);
        }
    }
}
