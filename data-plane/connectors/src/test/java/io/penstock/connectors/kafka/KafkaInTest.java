package io.penstock.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.api.MessageInfo;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaInTest extends KafkaFixture {
    private static final String TOO_LARGE = "x".repeat(2_000);

    @Test
    void threeRunnersAndAStaleOffsetStoreOneCopyInOrder() throws Exception {
        topic.send(0, numbers(0, 300));
        List<Run> three = List.of(runIn(), runIn(), runIn());
        stored(300);
        for (Run run : three) {
            run.finish();
        }
        stream.progress.savePositions(Map.of("0", "0"));
        topic.send(0, numbers(300, 310));
        runIn();
        assertThat(stored(310)).isEqualTo(numbers(0, 310));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void continuesFromAStreamThatIsRestoredWhileItRuns(boolean justStarted) throws Exception {
        topic.send(0, numbers(0, 10));
        Run run = runIn();
        stored(10);
        Callable<?> restore = stream.snapshot();
        topic.send(0, numbers(10, 20));
        topic.send(1, numbers(20, 30));
        await(() -> stream.progress.copied.get() == 30);
        if (justStarted) {
            run.finish();
            stream.progress.everRunning = false;
            run = runIn();
            await(() -> stream.progress.everRunning);
        }
        restore.call();
        topic.send(0, numbers(30, 40));
        assertThat(run.failure().category()).isEqualTo(Cause.STREAM);
        runIn();
        assertThat(stored(40)).containsExactlyInAnyOrderElementsOf(numbers(0, 40));
    }

    @Test
    void stallsIfARestoredStreamHasRemovedAPartitionAndANewConnectorCopiesOnlyThatAgain() throws Exception {
        topic.send(0, List.of("kept"));
        topic.send(1, List.of("removed"));
        Run first = runIn();
        await(() -> stream.progress.copied.get() == 2);
        first.finish();
        stream.call("STREAM.PURGE." + stream.name, "{'filter':'" + stream.name + ".1'}");
        stream.snapshot().call();
        assertThat(runIn().failure())
                .hasMessageContaining(stream.name + ".1")
                .returns(Cause.POSITION_LOST, ConnectorException::category);

        stream.progress.savePositions(Map.of());
        run(new KafkaIn(), 0, Instant.EPOCH.plusSeconds(1));
        await(() -> stream.progress.copied.get() > 2 && stream.progress.lag == 0);
        assertThat(stream.count(stream.name)).isEqualTo(2);
    }

    @Test
    void aNewConnectorIgnoresTheOffsetsOfAnEarlierTopicOfTheSameName() throws Exception {
        stream.publish(
                "0",
                "earlier",
                "Penstock-Kafka-Topic: " + topic.name,
                "Penstock-Kafka-Topic-Id: other",
                "Penstock-Kafka-Partition: 0",
                "Penstock-Kafka-Offset: 0");
        topic.send(0, numbers(0, 2));
        runIn();
        assertThat(stored(3)).containsExactly("earlier", "0", "1");
    }

    @Test
    void passesOffsetGapsAndEveryCodecButNoAbortedRecord() throws Exception {
        List<String> codecs = List.of("gzip", "snappy", "lz4", "zstd");
        for (String codec : codecs) {
            try (Producer<byte[], byte[]> producer =
                    topic.producer(Map.of("transactional.id", codec, "compression.type", codec))) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic.name, 0, null, codec.getBytes(UTF_8)))
                        .get();
                producer.commitTransaction();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic.name, 0, null, "aborted".getBytes(UTF_8)))
                        .get();
                producer.abortTransaction();
            }
        }
        runIn();
        await(() -> "16".equals(stream.progress.positions().get("0")) && stream.progress.lag == 0);
        assertThat(stored(4)).isEqualTo(codecs);
    }

    @Test
    void aTombstoneAndBinaryHeadersSurviveTheWayToAnotherTopic() throws Exception {
        long time = Instant.now().minusSeconds(60).toEpochMilli();
        byte[] binary = {0, -1, '\r', '\n'};
        ProducerRecord<byte[], byte[]> sent = new ProducerRecord<>(topic.name, 1, time, binary, (byte[]) null);
        sent.headers()
                .add("trace", binary)
                .add("Nats-Rollup", "all".getBytes(UTF_8))
                .add("none", null);
        try (Producer<byte[], byte[]> producer = topic.producer(Map.of())) {
            producer.send(sent).get();
        }
        runIn();
        assertThat(stored(1)).containsExactly("");
        MessageInfo message = stream.message(stream.name, 1);
        assertThat(message.getSubject()).isEqualTo(stream.name + ".1");
        assertThat(Stream.of("Topic", "Partition", "Offset", "Timestamp", "Key", "Tombstone")
                        .map(name -> message.getHeaders().getFirst("Penstock-Kafka-" + name)))
                .containsExactly(topic.name, "1", "0", Long.toString(time), "AP8NCg==", "true");
        try (TestingTopic target = copyTo(Map.of())) {
            ConsumerRecord<byte[], byte[]> copy = read(target, 1).getFirst();
            assertThat(copy.key()).isEqualTo(binary);
            assertThat(copy.value()).isNull();
            assertThat(copy.headers()).containsAll(sent.headers());
        }
    }

    @Test
    void anOldRecordWithEmptyPartsReachesATopicThatRefusesOldTimestamps() throws Exception {
        byte[] empty = {};
        ProducerRecord<byte[], byte[]> sent = new ProducerRecord<>(topic.name, 0, 0L, empty, empty);
        sent.headers().add("", empty).add("", null).add("empty", empty);
        try (Producer<byte[], byte[]> producer = topic.producer(Map.of())) {
            producer.send(sent).get();
        }
        runIn();
        try (TestingTopic target = copyTo(Map.of("message.timestamp.before.max.ms", "3600000"))) {
            ConsumerRecord<byte[], byte[]> copy = read(target, 1).getFirst();
            assertThat(copy.key()).isEmpty();
            assertThat(copy.value()).isEmpty();
            assertThat(copy.headers()).containsAll(sent.headers());
        }
    }

    @Test
    void aTwoWayBridgeRepeatsNothingOnEitherSide() throws Exception {
        topic.send(0, List.of("foreign"));
        publish(List.of("own"));
        runIn();
        runOut(new KafkaOut());
        await(() -> stream.progress.skipped.get() == 2);
        assertThat(written("%s")).containsExactlyInAnyOrder("foreign", "own");
        assertThat(stored(2)).containsExactly("own", "foreign");
    }

    @Test
    void storesAnAnswerThatKeptTheHeadersAndDoesNotSendItRoundAgain() throws Exception {
        publish(List.of("job"));
        runIn();
        try (TestingTopic jobs = copyTo(Map.of());
                Producer<byte[], byte[]> service = topic.producer(Map.of())) {
            var headers = read(jobs, 1).getFirst().headers();
            service.send(new ProducerRecord<>(topic.name, 0, (byte[]) null, "result".getBytes(UTF_8), headers))
                    .get();
            assertThat(stored(2)).containsExactly("job", "result");
            await(() -> stream.progress.skipped.get() == 1);
            stream.awaitDrained();
            assertThat(stream.progress.copied).hasValue(2);
        }
    }

    @Test
    void oneRecordIsSkippedOrSetAsideWithoutItsPayload() throws Exception {
        stream.limit("'max_msg_size':1000,");
        stream.limitDeadLetters("'max_msg_size':1000,");
        topic.send(0, List.of(TOO_LARGE, "0", TOO_LARGE, "1"));
        stream.skip(runIn().failure());
        assertThat(runIn().failure().position()).isEqualTo("0:2");
        assertThat(stream.progress.skipped).hasValue(1);

        stream.onError = Definition.OnError.DEAD_LETTER;
        runIn();
        assertThat(stored(2)).containsExactly("0", "1");
        assertThat(stream.message(stream.deadLetters(), 1).getHeaders().getFirst("Penstock-Dead-Position"))
                .isEqualTo("0:2");
    }

    @Test
    void deletedRecordsAreReportedOnlyIfTheStreamLacksThemAndASkipRepeatsNothing() throws Exception {
        topic.send(0, numbers(0, 2));
        topic.send(1, numbers(2, 4));
        Run first = runIn();
        stored(4);
        first.finish();
        // Release 0.3.0 lost the last positions at a pause, and then marked the partition.
        stream.progress.updatePositions(Map.of("0", "0", "1", "0", "lost", "0"));
        deleteBefore(2);
        topic.send(0, numbers(4, 5));
        Run second = runIn();
        stored(5);
        second.finish();

        topic.send(0, List.of("deleted", "5"));
        deleteBefore(4);
        ConnectorException lost = runIn().failure();
        assertThat(lost).hasMessageContaining("partition 0 from offset 3");
        stream.skip(lost);
        runIn();
        await(() -> "5".equals(stream.progress.positions().get("0")) && stream.progress.lag == 0);
        assertThat(stored(6)).containsExactlyInAnyOrderElementsOf(numbers(0, 6));
    }

    @Test
    void aTruncatedPartitionContinuesAtItsEndAfterASkip() throws Exception {
        topic.send(0, numbers(0, 2));
        Run first = runIn();
        stored(2);
        first.finish();
        stream.progress.updatePositions(Map.of("0", "9"));
        assertThat(runIn().failure()).hasMessageContaining("no longer has offset 9");
        topic.send(0, numbers(2, 12));
        stream.skip(runIn().failure());
        runIn();
        assertThat(stored(12)).isEqualTo(numbers(0, 12));
    }

    @Test
    void continuesWhenAnUpgradeGivesTheTopicAnId() throws Exception {
        stream.progress.savePositions(Map.of("topic_id", topic.name, "0", "1"));
        topic.send(0, numbers(0, 3));
        runIn();
        assertThat(stored(2)).containsExactly("1", "2");
    }

    @Test
    void aRejectedRecordHoldsThePositionUntilItBecomesADeadLetter() throws Exception {
        stream.limit("'max_msg_size':1000,");
        topic.send(
                0,
                Stream.of(numbers(0, 20), List.of(TOO_LARGE, "20", TOO_LARGE, TOO_LARGE), numbers(21, 40))
                        .flatMap(List::stream)
                        .toList());
        assertThat(runIn().failure())
                .hasMessageContaining("offset 20")
                .returns(Cause.MESSAGE, ConnectorException::category);
        assertThat(stream.count(stream.name)).isEqualTo(20);
        assertThat(stream.progress.positions()).containsEntry("0", "20");
        assertThat(stream.progress.lag).isEqualTo(23);

        stream.progress.savePositions(Map.of("0", "0"));
        stream.onError = Definition.OnError.DEAD_LETTER;
        runIn();
        assertThat(stored(40)).isEqualTo(numbers(0, 40));
        assertThat(stream.count(stream.deadLetters())).isEqualTo(3);
    }

    @Test
    void aFullStreamLosesNothing() throws Exception {
        stream.limit("'max_msgs':10,'discard':'new',");
        topic.send(0, numbers(0, 30));
        assertThat(runIn().failure().category()).isEqualTo(Cause.STREAM);
        assertThat(stream.progress.positions()).containsEntry("0", "10");
        stream.limit("");
        runIn();
        assertThat(stored(30)).isEqualTo(numbers(0, 30));
    }

    @Test
    void startsAtItsCreationTimeAndFollowsNewPartitions() throws Exception {
        try (Producer<byte[], byte[]> producer = topic.producer(Map.of())) {
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord<>(
                                topic.name,
                                partition,
                                Instant.now().minusSeconds(7_200).toEpochMilli(),
                                null,
                                "old".getBytes(UTF_8)))
                        .get();
            }
        }
        topic.send(0, List.of("while waiting"));
        start = Definition.Start.NEW;
        run(new KafkaIn(), 0, Instant.now().minusSeconds(3_600));
        stored(1);
        topic.admin
                .createPartitions(Map.of(topic.name, NewPartitions.increaseTo(3)))
                .all()
                .get();
        topic.awaitLeaders(3);
        topic.send(2, List.of("added"));
        assertThat(stored(2)).containsExactly("while waiting", "added");
    }

    @Test
    void stallsUntilAResetWhenItsOffsetsNoLongerHold() throws Exception {
        topic.send(1, List.of("kept"));
        Run first = runIn();
        stored(1);
        first.finish();
        topic.send(0, List.of("deleted"));
        deleteBefore(1);
        assertThat(runIn().failure())
                .hasMessageContaining("partition 0")
                .returns(Cause.POSITION_LOST, ConnectorException::category);

        stream.progress.savePositions(Map.of());
        Run reset = run(new KafkaIn(), 1, Instant.EPOCH);
        assertThat(stored(2)).containsExactly("kept", "kept");
        reset.finish();

        stream.progress.savePositions(Map.of());
        Run afterDatabaseRestore = run(new KafkaIn(), 1, Instant.EPOCH.plusSeconds(1));
        assertThat(stored(3)).containsOnly("kept");
        afterDatabaseRestore.finish();

        stream.call("STREAM.DELETE." + stream.name, "");
        stream.call("STREAM.CREATE." + stream.name, "{'name':'" + stream.name + "'}");
        assertThat(runIn().failure()).hasMessageContaining("restored or recreated");

        topic.admin.deleteTopics(List.of(topic.name)).all().get();
        topic.create(3, Map.of());
        assertThat(runIn().failure()).hasMessageContaining("another topic");
    }

    private void deleteBefore(long offset) throws Exception {
        topic.admin
                .deleteRecords(Map.of(new TopicPartition(topic.name, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    /** Copies the stream to a new topic, with the original keys. */
    private TestingTopic copyTo(Map<String, String> settings) throws Exception {
        topicName = topic.name + "-target";
        key = "original";
        TestingTopic target = new TestingTopic(servers.kafka, topicName, 1, settings);
        runOut(new KafkaOut());
        return target;
    }

    private List<ConsumerRecord<byte[], byte[]>> read(TestingTopic source, int count) throws Exception {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer = source.consumer()) {
            await(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                return records.size() >= count;
            });
        }
        return records;
    }
}
