package io.penstock.benchmarks.latency;

import io.penstock.testkit.KafkaCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** One partition on all nodes, a producer with acks=all, and a consumer that commits its offset every five seconds. */
final class KafkaTarget implements Target {
    private static final String TOPIC = "load";
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final KafkaCluster cluster;
    private final Events events;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<ByteBuffer, ByteBuffer> consumer;
    private final Thread poller =
            Thread.ofPlatform().daemon().name("kafka-consumer").unstarted(this::poll);

    private KafkaTarget(KafkaCluster cluster, int lingerMillis, Events events) {
        this.cluster = cluster;
        this.events = events;
        String servers = cluster.bootstrapServers();
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "acks", "all", "linger.ms", lingerMillis),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        this.consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "group.id", "bench"),
                new ByteBufferDeserializer(),
                new ByteBufferDeserializer());
    }

    static Target start(Path libraries, int size, int lingerMillis, Events events)
            throws IOException, InterruptedException {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
        KafkaCluster cluster = KafkaCluster.start(libraries, size);
        KafkaTarget target = null;
        try {
            createTopic(cluster, size);
            target = new KafkaTarget(cluster, lingerMillis, events);
            target.connect();
            return target;
        } catch (ExecutionException | KafkaException e) {
            try (cluster;
                    var _ = target) {
                throw new IOException("Kafka did not start: " + e + "\n" + cluster.tail(), e);
            }
        }
    }

    private static void createTopic(KafkaCluster cluster, int size) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            long begin = System.nanoTime();
            while (admin.describeCluster().nodes().get().size() < size) {
                if (System.nanoTime() - begin > START_LIMIT.toNanos()) {
                    throw new KafkaException("fewer than " + size + " brokers joined");
                }
                LockSupport.parkNanos(100_000_000);
            }
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) size)))
                    .all()
                    .get();
        }
    }

    /** Kafka's clients connect lazily. One message, which the consumer skips, keeps that out of the measurement. */
    private void connect() throws ExecutionException, InterruptedException {
        producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[0])).get();
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        consumer.assign(List.of(partition));
        consumer.position(partition, START_LIMIT);
        poller.start();
    }

    private void poll() {
        try {
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> events.delivered(record.value()));
            }
        } catch (WakeupException e) {
            // close() ends the loop.
        } catch (KafkaException e) {
            events.failed("consumer: " + e);
        }
    }

    @Override
    public void publish(byte[] body) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, 0, null, body), (_, failure) -> {
            if (failure == null) {
                events.acknowledged();
            } else {
                events.failed(failure.toString());
            }
        });
    }

    /** The producer's own thread sends. */
    @Override
    public void flush() {}

    @Override
    public List<Long> pids() {
        return cluster.pids();
    }

    @Override
    public void close() {
        try (cluster) {
            producer.close(Duration.ZERO);
            consumer.wakeup();
            poller.join();
            consumer.close(CloseOptions.timeout(Duration.ofSeconds(1)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
