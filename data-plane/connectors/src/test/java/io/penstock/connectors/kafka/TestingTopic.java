package io.penstock.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.stream.TestingStream;
import io.penstock.testkit.KafkaCluster;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A new topic on a real Kafka, with clients that reach only 127.0.0.1. */
public final class TestingTopic implements AutoCloseable {
    public final String name;
    public final String address;
    final Admin admin;

    public TestingTopic(KafkaCluster kafka, String name, int partitions) throws Exception {
        this(kafka, name, partitions, Map.of());
    }

    TestingTopic(KafkaCluster kafka, String name, int partitions, Map<String, String> settings) throws Exception {
        this.name = name;
        this.address = kafka.bootstrapServers();
        this.admin = client(Map.of(), Admin::create);
        create(partitions, settings);
    }

    void create(int partitions, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(settings)))
                .all()
                .get();
        awaitLeaders(partitions);
    }

    void awaitLeaders(int partitions) {
        Map<TopicPartition, OffsetSpec> all = new HashMap<>();
        IntStream.range(0, partitions)
                .forEach(number -> all.put(new TopicPartition(name, number), OffsetSpec.latest()));
        TestingStream.await(() -> admin.listOffsets(all).all().get().size() == partitions);
    }

    public Producer<byte[], byte[]> producer(Map<String, Object> settings) {
        return client(settings, all -> new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    /** A consumer at the beginning of all partitions. */
    public Consumer<byte[], byte[]> consumer() {
        Consumer<byte[], byte[]> consumer = client(
                Map.of(
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "receive.buffer.bytes",
                        -1),
                all -> new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
        consumer.assign(consumer.partitionsFor(name).stream()
                .map(info -> new TopicPartition(name, info.partition()))
                .toList());
        return consumer;
    }

    void send(int partition, List<String> values) {
        try (Producer<byte[], byte[]> producer = producer(Map.of())) {
            List<? extends Future<?>> answers = values.stream()
                    .map(value -> producer.send(new ProducerRecord<>(name, partition, null, value.getBytes(UTF_8))))
                    .toList();
            producer.flush();
            answers.forEach(Future::resultNow);
        }
    }

    /** Reads the committed records with kcat, which shares no code with the connector. Each is a line in kcat's {@code format}. */
    public List<String> witness(String format) throws Exception {
        Process kcat = new ProcessBuilder(
                        "kcat",
                        "-CeqZ",
                        "-b",
                        address,
                        "-t",
                        name,
                        "-X",
                        "isolation.level=read_committed",
                        "-X",
                        "fetch.wait.max.ms=10",
                        "-f",
                        format + "\\n")
                .start();
        List<String> lines = kcat.inputReader(UTF_8).lines().toList();
        assertThat(kcat.waitFor())
                .as(new String(kcat.getErrorStream().readAllBytes(), UTF_8))
                .isZero();
        return lines;
    }

    /** Waits until no transaction is open. Kafka answers a commit before readers can see its records. */
    public void awaitStable() {
        TestingStream.await(() -> {
            List<TopicPartition> partitions =
                    admin.describeTopics(List.of(name)).allTopicNames().get().get(name).partitions().stream()
                            .map(info -> new TopicPartition(name, info.partition()))
                            .toList();
            return admin.describeProducers(partitions).all().get().values().stream()
                    .flatMap(state -> state.activeProducers().stream())
                    .allMatch(
                            producer -> producer.currentTransactionStartOffset().isEmpty());
        });
    }

    /** A connector between this topic and the stream of the same name, with the default settings. */
    public Definition definition(ConnectorType type) {
        Definition.Kafka kafka = new Definition.Kafka(
                List.of(address), name, null, null, "subject", Definition.Guarantee.EXACTLY_ONCE, null);
        return new Definition(
                type,
                name,
                Definition.Start.ALL,
                Definition.OnError.STALL,
                null,
                name,
                List.of(),
                new Definition.Tls(false, null, null),
                kafka,
                null,
                null);
    }

    private <T> T client(Map<String, Object> settings, Function<Map<String, Object>, T> constructor) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", address);
        return GuardedResolver.create(
                _ -> new InetAddress[] {InetAddress.ofLiteral("127.0.0.1")}, () -> constructor.apply(all));
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
