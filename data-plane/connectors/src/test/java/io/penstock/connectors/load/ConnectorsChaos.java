package io.penstock.connectors.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectors.kafka.TestingTopic;
import io.penstock.connectors.worker.TestingServices;
import io.penstock.connectors.worker.TestingWorker;
import io.penstock.testkit.KafkaCluster;
import io.penstock.testkit.RabbitProcess;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ./penstock chaos connectors}: all five types copy numbered messages while workers, broker nodes and Kafka are
 * killed. The control plane is a fake, which ends a killed worker's leases at once.
 */
@Tag("bench")
class ConnectorsChaos {
    private static final int RECORDS = Integer.getInteger("connectors.records", 1_000_000);
    private static final int KILLS = Integer.getInteger("connectors.kills", 20);
    private static final int BYTES = 100;
    private static final int PARTITIONS = 4;

    /** RabbitMQ and the webhook get one message for this many Kafka records. */
    private static final int RECORDS_PER_OTHER_MESSAGE = 50;

    private static final String IN = "kafka_in";
    private static final String OUT = "kafka_out";
    private static final List<Victim> VICTIMS = List.of(
            Victim.WORKER,
            Victim.IN_LEADER,
            Victim.KAFKA,
            Victim.WORKER,
            Victim.OUT_LEADER,
            Victim.WORKER,
            Victim.WORKER);

    private enum Victim {
        WORKER,
        IN_LEADER,
        OUT_LEADER,
        KAFKA
    }

    private final Map<String, TestingWorker> workers = new HashMap<>();
    private final long began = System.nanoTime();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;

    @AutoClose
    private KafkaCluster kafka;

    @AutoClose
    private Brokers brokers;

    @AutoClose
    private TestingServices services;

    @Test
    void nothingIsLostAndKafkaRepeatsNothing() throws Exception {
        System.out.println("Logs, kept after a failure: " + folder);
        kafka = KafkaCluster.startSmall("");
        brokers = new Brokers(folder, 3);
        services = new TestingServices();
        try (RabbitProcess rabbit = RabbitProcess.start(folder.resolve("rabbit"), "");
                RabbitAndWebhookLoad others = new RabbitAndWebhookLoad(brokers, rabbit, services);
                TestingTopic source = connect(ConnectorType.KAFKA_IN);
                TestingTopic target = connect(ConnectorType.KAFKA_OUT);
                Producer<byte[], byte[]> producer = source.producer(Map.of("delivery.timeout.ms", 300_000))) {
            while (workers.size() < 3) {
                startWorker();
            }
            try {
                for (int round = 0; round < KILLS; round++) {
                    runRound(round, producer, others);
                }
            } finally {
                Stream.of(IN, OUT)
                        .map(services::report)
                        .filter(report -> report != null && report.reason() != null)
                        .forEach(report -> System.out.println(report.id() + " last reported: " + report.reason()));
            }
            others.verify();
            verify(source, target);
        } finally {
            workers.values().forEach(TestingWorker::close);
        }
    }

    private TestingTopic connect(ConnectorType type) throws Exception {
        TestingTopic topic = new TestingTopic(kafka, type.wire(), PARTITIONS);
        brokers.createStream(topic.name);
        if (!type.inbound()) {
            brokers.createConsumer(topic.name, topic.definition(type));
        }
        services.put(topic.name, "account", topic.definition(type), ConnectorSecrets.NONE);
        return topic;
    }

    private void startWorker() throws IOException {
        TestingWorker worker =
                TestingWorker.start(services, brokers.urls(), Files.createTempFile(folder, "worker-", ".log"));
        workers.put(worker.id(), worker);
    }

    /** Feeds one share of the records, kills a process while they are copied, and waits for the rest. */
    private void runRound(int round, Producer<byte[], byte[]> producer, RabbitAndWebhookLoad others) throws Exception {
        int from = (int) ((long) RECORDS * round / KILLS);
        int to = (int) (RECORDS * (round + 1L) / KILLS);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> feeds = List.of(
                    threads.submit(() -> brokers.fill(OUT, from, to, BYTES)),
                    threads.submit(() -> IntStream.range(from, to)
                            .mapToObj(number -> producer.send(new ProducerRecord<>(
                                    IN, number % PARTITIONS, null, Brokers.payload(number, BYTES))))
                            .toList()
                            .getLast()
                            .get()));
            int mark = from + ThreadLocalRandom.current().nextInt((to - from) / 4 + 1);
            Brokers.await(() -> brokers.stored(IN) > mark && brokers.acknowledged(OUT, OUT) > from);
            // These few messages would be through before the kill if they were fed earlier.
            others.feedUpTo(to / RECORDS_PER_OTHER_MESSAGE);
            Victim victim = VICTIMS.get(round % VICTIMS.size());
            System.out.printf(
                    Locale.ROOT,
                    "%4d s  kill %2d: %-10s with %,d records to go in and %,d out%n",
                    Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                    round + 1,
                    victim.name().toLowerCase(Locale.ROOT),
                    to - brokers.stored(IN),
                    to - brokers.acknowledged(OUT, OUT));
            killAndRestart(victim);
            for (Future<?> feed : feeds) {
                feed.get();
            }
        }
        Brokers.await(() -> brokers.stored(IN) >= to
                && brokers.acknowledged(OUT, OUT) >= to
                && brokers.isReplicated(IN)
                && brokers.isReplicated(OUT));
    }

    private void killAndRestart(Victim victim) throws Exception {
        switch (victim) {
            case KAFKA -> kafka.restart();
            case IN_LEADER, OUT_LEADER -> {
                ServerProcess node = brokers.leader(victim == Victim.IN_LEADER ? IN : OUT);
                node.kill();
                node.start();
            }
            case WORKER -> {
                String holder = services.holder(OUT);
                workers.remove(holder).kill();
                services.expire(holder);
                startWorker();
            }
        }
    }

    private void verify(TestingTopic source, TestingTopic target) throws Exception {
        target.awaitStable();
        assertThat(List.of(
                        Tally.of(RECORDS, source.witness("%p %s")).print("source topic"),
                        Tally.of(RECORDS, brokers.read(IN)).print(IN),
                        Tally.of(RECORDS, target.witness("%k %s")).print(OUT)))
                .containsOnly(new Tally(RECORDS, 0, 0, 0));
    }
}
