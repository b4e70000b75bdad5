package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.Resent;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An ordered consumer's progress is logged once a second, and what a lost leader had not logged harms no client. */
class OrderedProgressTest {
    private static final long MILLISECOND = SECOND / 1000;
    private static final int MESSAGES = 250;
    private static final String ORDERED = "\"mem_storage\":true,\"num_replicas\":1";
    private static final String CONSUMER = """
            {"stream_name":"S","config":{"name":"c","ack_policy":"none","inactive_threshold":300000000000,%s}}""";

    private final TestingSimCluster nodes = new TestingSimCluster(7);

    private void create(String consumer) {
        nodes.create("S", "\"subjects\":[\"s\"]");
        assertThat(Answers.error(nodes.api("CONSUMER.CREATE.S.c", CONSUMER.formatted(consumer))))
                .isZero();
        for (int i = 1; i <= MESSAGES; i++) {
            nodes.send("s", null, "m" + i);
        }
        nodes.cluster.run(SECOND);
    }

    private long read(int batches) {
        return read(batches, 5);
    }

    /** Pulls one message at a time, and returns how many entries that added to the log. */
    private long read(int batches, int pauseMillis) {
        long before = nodes.leader().log.appliedIndex();
        for (int i = 1; i <= batches; i++) {
            TestingSimCluster.Inbox box = nodes.pull("S", "c", "1");
            nodes.cluster.run(pauseMillis * MILLISECOND);
            assertThat(box.messages).extracting(Message::payload).containsExactly("m" + i);
        }
        return nodes.leader().log.appliedIndex() - before;
    }

    private Message resendPull(int received) {
        return nodes.request(SECOND, "$JS.API.CONSUMER.MSG.NEXT.S.c", "7", Resent.RECEIVED_HEADER, "" + received);
    }

    private void killLeader() {
        nodes.crash(nodes.leader().name, false);
        nodes.awaitLeader();
        nodes.cluster.run(SECOND);
    }

    private void assertNextIs(int sequence) {
        assertThat(nodes.pull("S", "c", "1").await(SECOND).reply())
                .startsWith("$JS.ACK.S.c.1.%d.%d.".formatted(sequence, sequence));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 50})
    void aReplayCostsOneEntryASecond(int pauseMillis) {
        create(ORDERED);
        assertThat(read(1250 / pauseMillis, pauseMillis)).isOne();
    }

    @Test
    void aWatchAddsNoEntryToAWrite() {
        TestingSimCluster.Inbox watcher = nodes.inbox();
        create(ORDERED + ",\"deliver_subject\":\"" + watcher.subject + "\"");
        nodes.cluster.run(SECOND);
        long before = nodes.leader().log.appliedIndex();
        for (int i = 1; i <= 10; i++) {
            nodes.send("s", null, "live");
            nodes.cluster.run(200 * MILLISECOND);
        }
        assertThat(watcher.messages).hasSize(MESSAGES + 10);
        assertThat(nodes.leader().log.appliedIndex() - before).isEqualTo(10);
    }

    @Test
    void anOrderedConsumerDoesNotDelayTheProgressOfAnother() {
        create(ORDERED);
        nodes.createConsumer("S", "worker", "");
        read(1);
        long before = nodes.leader().log.appliedIndex();
        nodes.pull("S", "worker", "1");
        nodes.cluster.run(50 * MILLISECOND);
        assertThat(nodes.leader().log.appliedIndex() - before).isOne();
    }

    @Test
    void aReaderThatHasPausedGoesOnAtTheNextLeaderWithoutARepeat() {
        create(ORDERED);
        read(20);
        nodes.cluster.run(SECOND);
        killLeader();
        assertThat(resendPull(20).payload()).isEqualTo("m21");
    }

    @ParameterizedTest
    @ValueSource(ints = {19, 21})
    void aResentPullThatWouldSkipOrRepeatMessagesTimesOut(int received) {
        create(ORDERED);
        read(20);
        assertThat(resendPull(received).headers())
                .isEqualTo("NATS/1.0 408 Request Timeout\r\nNats-Pending-Messages: 7\r\nNats-Pending-Bytes: 0\r\n\r\n");
        assertNextIs(21);
    }

    @Test
    void aWorkersResentPullIsServedWhateverItHasReceived() {
        create(ORDERED + ",\"durable_name\":\"c\"");
        read(20);
        assertThat(resendPull(3).payload()).isEqualTo("m21");
    }

    @Test
    void aDeliveryThatTheNextLeaderRepeatsShowsItsOldConsumerSequence() {
        create(ORDERED);
        read(20);
        killLeader();
        assertNextIs(1);
    }

    @Test
    void aPlannedTransferRepeatsNothing() {
        create(ORDERED);
        read(20);
        String before = nodes.leader().name;
        var _ = nodes.leader().engine.transferLeadership(nodes.follower());
        nodes.cluster.run(SECOND / 4);
        assertThat(nodes.awaitLeader().name).isNotEqualTo(before);
        assertNextIs(21);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"num_replicas\":1", "\"mem_storage\":true", ORDERED + ",\"durable_name\":\"c\""})
    void otherConsumersAreLoggedWhileTheyDeliver(String consumer) {
        create(consumer);
        assertThat(read(20)).isGreaterThan(3);
    }

    @Test
    void anInterestStreamRemovesMessagesWhileAnOrderedConsumerDelivers() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", "\"subjects\":[\"s\"],\"retention\":\"interest\"");
        node.api("CONSUMER.CREATE.S.c", CONSUMER.formatted(ORDERED));
        for (int i = 1; i <= 20; i++) {
            node.publish("s", "m" + i);
        }
        for (int i = 1; i <= 20; i++) {
            node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", node.inbox().subject, "1");
            node.loop.advance(5 * MILLISECOND);
        }
        assertThat(node.payloads("S")).hasSizeLessThan(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "20"})
    void theNextLeaderAnswersAResentPullWithAHeartbeatThatNamesTheLastDelivery(String received) {
        create(ORDERED);
        read(20);
        nodes.cluster.run(SECOND);
        killLeader();

        Message first = nodes.request(
                SECOND,
                "$JS.API.CONSUMER.MSG.NEXT.S.c",
                "{\"batch\":1,\"expires\":30000000000,\"idle_heartbeat\":15000000000}",
                Resent.HEADER,
                "ADDS",
                Resent.RECEIVED_HEADER,
                received);

        assertThat(first.headers())
                .isEqualTo("NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: 20\r\nNats-Last-Stream: 20\r\n\r\n");
    }

    private static String bothStarts(int sequence, String time) {
        return ORDERED
                + ",\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":%d,\"opt_start_time\":\"%s\""
                        .formatted(sequence, time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2001-01-01T00:00:00Z", "2101-01-01T00:00:00Z"})
    void aReaderThatBeganAtATimeGoesOnAtItsSequence(String time) {
        create(ORDERED);
        nodes.api("CONSUMER.DELETE.S.c", "");

        assertThat(Answers.error(nodes.api("CONSUMER.CREATE.S.c", CONSUMER.formatted(bothStarts(7, time)))))
                .isZero();
        assertThat(nodes.pull("S", "c", "1").await(SECOND).payload()).isEqualTo("m7");
    }

    @Test
    void aReaderThatHasHadNoMessageGetsNoneFromBeforeItsTime() {
        create(ORDERED);
        nodes.api("CONSUMER.DELETE.S.c", "");
        nodes.send("s", null, "new");
        nodes.cluster.run(SECOND);
        String time = nodes.api("STREAM.INFO.S", "").at("/state/last_ts").asText();

        assertThat(Answers.error(nodes.api("CONSUMER.CREATE.S.c", CONSUMER.formatted(bothStarts(1, time)))))
                .isZero();
        assertThat(nodes.pull("S", "c", "1").await(SECOND).payload()).isEqualTo("new");
    }

    @Test
    void aDurableConsumerHasOneStart() {
        nodes.create("S", "\"subjects\":[\"s\"]");
        String durable = bothStarts(7, "2001-01-01T00:00:00Z") + ",\"durable_name\":\"c\"";

        assertThat(Answers.error(nodes.api("CONSUMER.CREATE.S.c", CONSUMER.formatted(durable))))
                .isEqualTo(10094);
    }
}
