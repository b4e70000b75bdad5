package io.penstock.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.stream.TestingStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.ResourceLockTarget;

/** Gives each test a stream, a topic of two partitions, and connector settings that it may change. */
@Tag("connectors")
@ExtendWith(TestingServers.Shared.class)
@ResourceLock(value = KafkaFixture.SERVERS, mode = ResourceAccessMode.READ, target = ResourceLockTarget.CHILDREN)
abstract class KafkaFixture {
    /** A test that kills a shared server takes this lock for writing. */
    static final String SERVERS = "Kafka and its broker";

    static final int MAX_RECORD_BYTES = 20_000;

    TestingServers servers;
    TestingStream stream;
    TestingTopic topic;
    List<String> bootstrap;
    String topicName;
    String mechanism;
    String username;
    String password;
    String tlsKey;
    String key = "subject";
    Integer maxRequestBytes;
    Definition.Start start = Definition.Start.ALL;
    Definition.Guarantee guarantee = Definition.Guarantee.EXACTLY_ONCE;

    private final List<Run> runs = new ArrayList<>();

    /** One call of {@link Connector#run} on its own thread. */
    record Run(StopSignal stop, Future<?> end) {
        void finish() throws Exception {
            stop.request();
            end.get(90, TimeUnit.SECONDS);
        }

        ConnectorException failure() {
            return ConnectorException.of(
                    catchThrowableOfType(ExecutionException.class, () -> end.get(90, TimeUnit.SECONDS)));
        }
    }

    @BeforeEach
    void open(TestingServers shared) throws Exception {
        servers = shared;
        stream = new TestingStream(servers.broker);
        topic = new TestingTopic(
                servers.kafka, stream.name, 2, Map.of("max.message.bytes", Integer.toString(MAX_RECORD_BYTES)));
        bootstrap = List.of(topic.address);
        topicName = topic.name;
    }

    @AfterEach
    void close() {
        runs.forEach(run -> run.end().cancel(true));
        stream.close();
        topic.close();
    }

    Remote remote(ConnectorType type) {
        Remote base = stream.remote(type, null, null, new ConnectorSecrets(password, tlsKey, null, null, null, null));
        Definition.Kafka kafka =
                new Definition.Kafka(bootstrap, topicName, mechanism, username, key, guarantee, maxRequestBytes);
        Definition definition = new Definition(
                type,
                stream.name,
                start,
                stream.onError,
                base.definition().deadLetterSubject(),
                stream.name,
                List.of(),
                stream.tls,
                kafka,
                null,
                null);
        return new Remote(base.id(), definition, base.secrets(), base.guard());
    }

    Run runIn() throws InterruptedException {
        return run(new KafkaIn(), 0, Instant.EPOCH);
    }

    Run runOut(KafkaOut connector) throws InterruptedException {
        return run(connector, 0, Instant.EPOCH);
    }

    Run run(Connector connector, int resets, Instant since) throws InterruptedException {
        Remote remote = remote(connector instanceof KafkaIn ? ConnectorType.KAFKA_IN : ConnectorType.KAFKA_OUT);
        ConnectorContext context = new ConnectorContext(
                stream.name, resets, since, remote, stream.context(remote).nats(), stream.progress, new StopSignal());
        FutureTask<Void> task = new FutureTask<>(() -> {
            connector.run(context);
            return null;
        });
        Thread.ofPlatform().daemon().start(task);
        runs.add(new Run(context.stop(), task));
        return runs.getLast();
    }

    /** Like {@link TestingStream#await}, but fails at once with the exception that ended the latest run. */
    void await(Callable<Boolean> condition) throws Exception {
        TestingStream.await(() ->
                condition.call() || (!runs.isEmpty() && runs.getLast().end().state() == Future.State.FAILED));
        if (!runs.isEmpty() && runs.getLast().end().isDone()) {
            runs.getLast().end().get();
        }
    }

    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    void publish(List<String> payloads) throws InterruptedException {
        for (String payload : payloads) {
            stream.publish("a", payload);
        }
    }

    /** All payloads in the stream, once it has at least {@code count}. */
    List<String> stored(int count) throws Exception {
        await(() -> stream.count(stream.name) >= count);
        List<String> payloads = new ArrayList<>();
        for (long sequence = 1; sequence <= stream.count(stream.name); sequence++) {
            String data = stream.call("STREAM.MSG.GET." + stream.name, "{'seq':" + sequence + "}")
                    .at("/message/data")
                    .asText();
            payloads.add(new String(Base64.getDecoder().decode(data), UTF_8));
        }
        return payloads;
    }

    /** The topic's records in kcat's {@code format}, once the connector has acknowledged the whole stream. */
    List<String> written(String format) throws Exception {
        await(() -> stream.consumer("num_pending") == 0 && stream.consumer("num_ack_pending") == 0);
        topic.awaitStable();
        return topic.witness(format);
    }
}
