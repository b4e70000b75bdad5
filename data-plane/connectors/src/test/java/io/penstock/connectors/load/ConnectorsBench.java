package io.penstock.connectors.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.IterableConsumer;
import io.nats.client.JetStream;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.kafka.KafkaIn;
import io.penstock.connectors.kafka.KafkaOut;
import io.penstock.connectors.kafka.TestingTopic;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.NetworkGuard;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.spi.TestingProgress;
import io.penstock.egress.AddressPolicy;
import io.penstock.egress.RawHeadersPort;
import io.penstock.testkit.KafkaCluster;
import io.penstock.testkit.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ./penstock bench connectors}: each Kafka direction beside a plain copy loop, in alternating rounds. Both run in
 * this JVM, which has a runner's heap. The plain loops copy no headers, keep no position and use no transactions.
 */
@Tag("bench")
class ConnectorsBench {
    private static final int RECORDS = Integer.getInteger("connectors.records", 300_000);
    private static final int ROUNDS = Integer.getInteger("connectors.rounds", 5);
    private static final int WARM_UP_ROUNDS = 2;
    private static final int BYTES = 1_024;
    private static final int PARTITIONS = 4;
    private static final int WINDOW = 1_000;

    /** The connector's batch and socket sizes, which are faster than Kafka's defaults. */
    private static final Map<String, Object> PRODUCER_SETTINGS =
            Map.of("batch.size", 256 << 10, "send.buffer.bytes", -1);

    @TempDir
    private static Path folder;

    @AutoClose
    private Brokers brokers;

    /** Copies all records once. */
    private interface Copy {
        void run(TestingTopic topic) throws Exception;
    }

    @Test
    void measure() throws Exception {
        brokers = new Brokers(folder, 1);
        try (KafkaCluster kafka = KafkaCluster.start(Programs.kafka(), 1);
                TestingTopic in = new TestingTopic(kafka, "in", PARTITIONS);
                TestingTopic out = new TestingTopic(kafka, "out", PARTITIONS)) {
            System.out.printf(
                    Locale.ROOT,
                    "%,d records of %,d bytes, %d partitions, %d MiB of heap%n",
                    RECORDS,
                    BYTES,
                    PARTITIONS,
                    Runtime.getRuntime().maxMemory() >> 20);
            try (Producer<byte[], byte[]> producer = in.producer(PRODUCER_SETTINGS)) {
                for (int number = 0; number < RECORDS; number++) {
                    var _ = producer.send(
                            new ProducerRecord<>(in.name, number % PARTITIONS, null, Brokers.payload(number, BYTES)));
                }
            }
            compare(
                    "kafka_in",
                    () -> rateIn(in, this::plainIn),
                    () -> rateIn(in, topic -> run(new KafkaIn(), topic.definition(ConnectorType.KAFKA_IN))));
            brokers.createStream(out.name);
            brokers.fill(out.name, 0, RECORDS, BYTES);
            compare(
                    "kafka_out",
                    () -> rateOut(out, this::plainOut),
                    () -> rateOut(out, topic -> run(new KafkaOut(), topic.definition(ConnectorType.KAFKA_OUT))));
        }
    }

    private static void compare(String name, Callable<Double> plain, Callable<Double> connector) throws Exception {
        List<Double> ratios = new ArrayList<>();
        for (int round = 1 - WARM_UP_ROUNDS; round <= ROUNDS; round++) {
            double plainRate = plain.call();
            double rate = connector.call();
            if (round > 0) {
                System.out.printf(
                        Locale.ROOT,
                        "%-9s round %d: connector %,.0f/s, plain loop %,.0f/s%n",
                        name,
                        round,
                        rate,
                        plainRate);
                ratios.add(rate / plainRate);
            }
        }
        Collections.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "%-9s median %.2f of the plain loop (%.2f to %.2f)%n",
                name,
                ratios.get((ROUNDS - 1) / 2),
                ratios.getFirst(),
                ratios.getLast());
    }

    private double rateIn(TestingTopic topic, Copy copy) throws Exception {
        brokers.createStream(topic.name);
        double rate = rate(topic, copy, () -> brokers.stored(topic.name));
        brokers.nats.jetStreamManagement().deleteStream(topic.name);
        return rate;
    }

    private double rateOut(TestingTopic topic, Copy copy) throws Exception {
        brokers.createConsumer(topic.name, topic.definition(ConnectorType.KAFKA_OUT));
        double rate = rate(topic, copy, () -> brokers.acknowledged(topic.name, topic.name));
        brokers.nats.jetStreamManagement().deleteConsumer(topic.name, ConnectorNames.consumer(topic.name));
        return rate;
    }

    /** Records a second by the broker's count, from the first record on. */
    private static double rate(TestingTopic topic, Copy copy, Callable<Long> count) throws Exception {
        FutureTask<Void> task = new FutureTask<>(() -> {
            copy.run(topic);
            return null;
        });
        Thread.ofPlatform().daemon().start(task);
        Brokers.await(() -> task.isDone() || count.call() > 0);
        long first = count.call();
        long began = System.nanoTime();
        Brokers.await(() -> task.state() == Future.State.FAILED || count.call() == RECORDS);
        double rate = (RECORDS - first) * 1e9 / (System.nanoTime() - began);
        task.get();
        return rate;
    }

    private void run(Connector connector, Definition definition) throws Exception {
        String id = definition.stream();
        NetworkGuard guard =
                new NetworkGuard(new AddressPolicy(List.of("127.0.0.1/32"), List.of(), List.of()), _ -> List.of());
        TestingProgress progress = new TestingProgress();
        StopSignal stop = new StopSignal();
        Thread.ofPlatform().daemon().start(() -> {
            Brokers.await(() -> progress.copied.get() >= RECORDS);
            stop.request();
        });
        Connection nats = Nats.connect(
                brokers.options().dataPortType(RawHeadersPort.class.getName()).build());
        connector.run(new ConnectorContext(
                id, 0, Instant.EPOCH, new Remote(id, definition, ConnectorSecrets.NONE, guard), nats, progress, stop));
        nats.close();
    }

    private void plainIn(TestingTopic topic) throws Exception {
        JetStream stream = brokers.nats.jetStream();
        Deque<Future<?>> window = new ArrayDeque<>();
        try (Consumer<byte[], byte[]> consumer = topic.consumer()) {
            int left = RECORDS;
            while (left > 0) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    if (window.size() == WINDOW) {
                        window.remove().get();
                    }
                    window.add(stream.publishAsync(topic.name + "." + record.partition(), record.value()));
                    left--;
                }
            }
        }
    }

    private void plainOut(TestingTopic topic) throws Exception {
        IterableConsumer messages = brokers.nats
                .getConsumerContext(topic.name, ConnectorNames.consumer(topic.name))
                .iterate(ConsumeOptions.builder().batchSize(WINDOW).build());
        try (Producer<byte[], byte[]> producer = topic.producer(PRODUCER_SETTINGS)) {
            for (int left = RECORDS; left > 0; left--) {
                Message message = messages.nextMessage(Duration.ofMinutes(1));
                var _ = producer.send(
                        new ProducerRecord<>(topic.name, message.getSubject().getBytes(UTF_8), message.getData()));
                message.ack();
            }
        }
        messages.close();
    }
}
