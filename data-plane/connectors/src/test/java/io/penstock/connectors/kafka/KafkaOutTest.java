package io.penstock.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.TestingStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaOutTest extends KafkaFixture {
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final CompletableFuture<Void> thawed = new CompletableFuture<>();

    @AfterEach
    void thaw() {
        thawed.complete(null);
    }

    private KafkaOut freezingAfter(String step) {
        return freezingAfter(step, 0);
    }

    /** A connector that copies some messages, then freezes after a call of a producer's method. Until it thaws, it is as good as killed. */
    @SuppressWarnings("unchecked")
    private KafkaOut freezingAfter(String step, int copied) {
        return new KafkaOut(real -> (Producer<byte[], byte[]>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Producer.class}, (_, method, arguments) -> {
                    try {
                        Object result = method.invoke(real, arguments);
                        if (method.getName().equals(step)
                                && stream.progress.copied.get() >= copied
                                && reached.complete(null)) {
                            thawed.get();
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"initTransactions", "beginTransaction", "send", "sendOffsetsToTransaction", "commitTransaction"})
    void aSuccessorWritesOneCopyAndFencesARunnerThatFrozeAfter(String step) throws Exception {
        publish(numbers(0, 30));
        Run frozen = runOut(freezingAfter(step));
        await(reached::isDone);
        Run successor = runOut(new KafkaOut());
        assertThat(written("%s")).isEqualTo(numbers(0, 30));
        successor.finish();

        publish(numbers(30, 40));
        thaw();
        // After a commit, the gap in its deliveries stops the old runner before Kafka does.
        assertThat(frozen.failure().kind())
                .isEqualTo(
                        step.equals("commitTransaction")
                                ? ConnectorException.Kind.RETRY
                                : ConnectorException.Kind.FENCED);
        runOut(new KafkaOut());
        assertThat(written("%s")).isEqualTo(numbers(0, 40));
    }

    @Test
    void aSuccessorRecoversABatchThatSpansSeveralPagesOfPendingMessages() throws Exception {
        Connection nats = stream.context(remote(ConnectorType.KAFKA_OUT)).nats();
        numbers(0, 3_000).forEach(number -> nats.publish(stream.name + ".a", number.getBytes(UTF_8)));
        await(() -> stream.count(stream.name) == 3_000);
        runOut(freezingAfter("commitTransaction", 600));
        await(reached::isDone);
        assertThat(stream.consumer("num_ack_pending")).isGreaterThan(1_000);
        runOut(new KafkaOut());
        assertThat(written("%s")).isEqualTo(numbers(0, 3_000));
    }

    @Test
    void aDestinationSlowerThanAckWaitCausesNoRepeats() throws Exception {
        stream.ackWait = Duration.ofMillis(500);
        publish(numbers(0, 30));
        runOut(freezingAfter("send"));
        await(reached::isDone);
        CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS).execute(this::thaw);
        assertThat(written("%s")).isEqualTo(numbers(0, 30));
    }

    @ParameterizedTest
    @EnumSource
    void aPartlyRefusedBatchNeitherRepeatsNorReorders(Definition.Guarantee chosen) throws Exception {
        guarantee = chosen;
        stream.onError = Definition.OnError.DEAD_LETTER;
        List<String> payloads = numbers(0, 30).stream()
                .map(number -> number + " ".repeat(MAX_RECORD_BYTES / 5))
                .toList();
        publish(payloads.subList(0, 13));
        stream.publish("a", "x".repeat(MAX_RECORD_BYTES));
        publish(payloads.subList(13, 30));
        runOut(new KafkaOut());
        assertThat(written("%s")).map(String::strip).isEqualTo(numbers(0, 30));
        assertThat(stream.message(stream.deadLetters(), 1).getData()).hasSize(MAX_RECORD_BYTES);
    }

    @Test
    void stallsAtARecordWithoutAKeyForACompactedTopicUntilItIsRemoved() throws Exception {
        topic.close();
        topicName += "-compacted";
        topic = new TestingTopic(servers.kafka, topicName, 1, Map.of("cleanup.policy", "compact"));
        key = "none";
        assertThatThrownBy(() -> new KafkaOut().test(remote(ConnectorType.KAFKA_OUT)))
                .hasMessageContaining("compacted");
        key = "header:Key";
        stream.publish("a", "before", "Key: 1");
        stream.publish("a", "no key");
        stream.publish("a", "after", "Key: 2");
        stream.run(new KafkaOut(), remote(ConnectorType.KAFKA_OUT));
        assertThat(stream.awaitFailure(Cause.MESSAGE)).hasMessageContainingAll("Message 2", "without key");
        assertThat(stream.consumer("ack_floor/stream_seq")).isEqualTo(1);
        stream.call("STREAM.MSG.DELETE." + stream.name, "{'seq':2}");
        assertThat(written("%k %s")).containsExactly("1 before", "2 after");
    }

    @Test
    void worksOffABacklogWithinTheLargestRequestAndSetsALargerMessageAside() throws Exception {
        topic.close();
        topicName += "-wide";
        topic = new TestingTopic(servers.kafka, topicName, 8, Map.of());
        guarantee = Definition.Guarantee.AT_LEAST_ONCE;
        maxRequestBytes = 1_046_528;
        stream.onError = Definition.OnError.DEAD_LETTER;
        Connection nats = stream.context(remote(ConnectorType.KAFKA_OUT)).nats();
        numbers(0, 700).forEach(number -> nats.publish(stream.name + "." + number, new byte[10_000]));
        await(() -> stream.count(stream.name) == 700);
        stream.publish("a", "x".repeat(1_046_500));
        runOut(new KafkaOut());
        assertThat(written("%k")).hasSize(700).doesNotHaveDuplicates();
        assertThat(stream.message(stream.deadLetters(), 1).getData()).hasSize(1_046_500);
    }

    @Test
    void takesTheKeyFromAnEscapedHeader() throws Exception {
        key = "header:City";
        stream.publish("a", "", "Penstock-Header: City=K%C3%B6ln");
        runOut(new KafkaOut());
        assertThat(written("%k")).containsExactly("Köln");
    }

    @ParameterizedTest
    @CsvSource({"subject,@.eu.7", "token:3,7", "token:4,NULL", "none,NULL", "original,k"})
    void derivesTheKey(String rule, String expected) throws Exception {
        key = rule;
        stream.publish("eu.7", "", "Penstock-Kafka-Key: aw==");
        runOut(new KafkaOut());
        assertThat(written("%k %S")).containsExactly(expected.replace("@", stream.name) + " 0");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @ResourceLock(SERVERS)
    void aReceiptDoesNotCoverLaterMessagesWithTheSameSequences() throws Exception {
        stream.call("STREAM.DELETE." + stream.name, "");
        stream.call(
                "STREAM.CREATE." + stream.name,
                "{'name':'@','subjects':['@.>'],'storage':'memory'}".replace("@", stream.name));
        publish(List.of("before"));
        Run first = runOut(new KafkaOut());
        written("%s");
        first.finish();
        servers.broker.kill();
        servers.broker.start();
        await(() -> stream.count(stream.name) == 0);
        publish(List.of("after"));
        runOut(new KafkaOut());
        assertThat(written("%s")).containsExactly("before", "after");
        assertThat(topic.witness("%h")).as("the headers with Penstock-Id").doesNotHaveDuplicates();
    }

    @Test
    void aNewConsumerIgnoresTheOldReceipt() throws Exception {
        publish(List.of("again"));
        Run first = runOut(new KafkaOut());
        written("%s");
        first.finish();
        stream.call("CONSUMER.DELETE." + stream.consumerPath(), "");
        runOut(new KafkaOut());
        assertThat(written("%s")).containsExactly("again", "again");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @ResourceLock(SERVERS)
    void bothDirectionsReportADeadKafkaAndLoseNothingWhenItAndTheBrokerReturn() throws Exception {
        try (TestingStream copy = new TestingStream(servers.broker)) {
            Remote out = remote(ConnectorType.KAFKA_OUT);
            Definition in = new Definition(
                    ConnectorType.KAFKA_IN,
                    copy.name,
                    start,
                    copy.onError,
                    null,
                    copy.name,
                    List.of(),
                    copy.tls,
                    out.definition().kafka(),
                    null,
                    null);
            String padding = " ".repeat(10 << 10);
            publish(numbers(0, 10));
            stream.run(new KafkaOut(), out);
            copy.run(new KafkaIn(), new Remote(copy.name, in, out.secrets(), out.guard()));
            await(() -> copy.count(copy.name) == 10);
            servers.kafka.kill();
            try {
                publish(numbers(10, 1_200).stream()
                        .map(number -> number + padding)
                        .toList());
                stream.awaitFailure(Cause.UNREACHABLE);
                copy.awaitFailure(Cause.UNREACHABLE);
                assertThat(stream.consumer("ack_floor/stream_seq")).isLessThanOrEqualTo(10);
                assertThat((stream.consumer("delivered/stream_seq") - 10) * padding.length())
                        .as("bytes taken from a backlog of 11 MiB")
                        .isLessThanOrEqualTo(8 << 20);

                servers.broker.kill();
                servers.broker.start();
            } finally {
                servers.kafka.restart();
            }
            assertThat(written("%s")).map(String::strip).isEqualTo(numbers(0, 1_200));
            assertThat(copy.message(copy.name, 1_200).getData()).asString(UTF_8).isEqualTo("1199" + padding);
        }
    }
}
