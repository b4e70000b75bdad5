package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.StreamReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Copies a stream to a Kafka topic, by default exactly once for {@code read_committed} readers. */
public final class KafkaOut implements Connector {
    /** Time for a closing producer to abort its transaction, which would otherwise hold up the topic's readers. */
    private static final Duration ABORT_WAIT = Duration.ofSeconds(1);

    private final UnaryOperator<Producer<byte[], byte[]>> producerDecorator;

    public KafkaOut() {
        this(UnaryOperator.identity());
    }

    /** Tests wrap the producer to crash or freeze the connector between its steps. */
    KafkaOut(UnaryOperator<Producer<byte[], byte[]>> producerDecorator) {
        this.producerDecorator = producerDecorator;
    }

    /** The connector's transactional id, which is also the group that holds its receipt. */
    static String transactionalId(String connector) {
        return "penstock-" + connector;
    }

    @Override
    public void run(ConnectorContext context) throws InterruptedException {
        try (StreamReader reader = StreamReader.open(context)) {
            KafkaClients clients = KafkaClients.connect(context.remote());
            try (TopicMonitor monitor = new TopicMonitor(clients, context.remote())) {
                copy(context, reader, clients, monitor);
            }
        } catch (KafkaException e) {
            throw KafkaFailures.explain(e, context.remote());
        }
    }

    private void copy(ConnectorContext context, StreamReader reader, KafkaClients clients, TopicMonitor monitor)
            throws InterruptedException {
        Definition.Kafka kafka = context.definition().kafka();
        String id = kafka.guarantee() == Definition.Guarantee.AT_LEAST_ONCE ? null : transactionalId(context.id());
        Producer<byte[], byte[]> producer = producerDecorator.apply(
                clients.producer(id, monitor.check().ends().size()));
        try {
            BatchWriter writer = new PlainWriter(producer, kafka, monitor);
            if (id != null) {
                TransactionWriter transactions =
                        new TransactionWriter(producer, writer, kafka.topic(), reader.consumerCreated());
                try (Consumer<byte[], byte[]> offsets = clients.offsetConsumer(id)) {
                    reader.takeOver(transactions.recover(offsets));
                }
                writer = transactions;
            }
            new OutboundCopy(context, reader, writer, monitor).run();
        } finally {
            producer.close(ABORT_WAIT);
        }
    }

    @Override
    public void test(Remote remote) throws InterruptedException {
        try (TopicMonitor monitor = new TopicMonitor(KafkaClients.connect(remote), remote)) {
            monitor.test();
            testKey(monitor.admin(), remote.definition().kafka());
            if (remote.definition().kafka().guarantee() != Definition.Guarantee.AT_LEAST_ONCE) {
                testTransactionRights(monitor.admin(), transactionalId(remote.id()));
            }
        } catch (KafkaException | ExecutionException e) {
            throw KafkaFailures.explain(e, remote);
        }
    }

    /** A user who may not read the topic's configuration passes. */
    private static void testKey(Admin admin, Definition.Kafka kafka) throws InterruptedException {
        if (!kafka.key().equals("none")) {
            return;
        }
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, kafka.topic());
        ConfigEntry policy;
        try {
            policy =
                    admin.describeConfigs(List.of(topic)).all().get().get(topic).get("cleanup.policy");
        } catch (ExecutionException unknown) {
            return;
        }
        if (policy != null && String.valueOf(policy.value()).contains("compact")) {
            throw ConnectorException.stall(
                    Cause.DESTINATION,
                    "The topic is compacted, so it refuses records without a key. Change kafka.key.");
        }
    }

    /** Checks only the right Describe, which Read and Write imply. A real transaction would fence the running connector. */
    private static void testTransactionRights(Admin admin, String id) throws InterruptedException, ExecutionException {
        Future<?> offsets = admin.listConsumerGroupOffsets(id).all();
        try {
            admin.describeTransactions(List.of(id)).all().get();
        } catch (ExecutionException e) {
            // Brokers before 3.0 have transactions but cannot describe them.
            if (!(e.getCause() instanceof TransactionalIdNotFoundException
                    || e.getCause() instanceof UnsupportedVersionException)) {
                throw e;
            }
        }
        offsets.get();
    }
}
