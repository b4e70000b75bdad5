package io.penstock.jetstream;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The progress of an ordered consumer is logged once a second, and that of any other consumer with each batch. */
class OrderedProgressTest {
    private static final int BATCHES = 10;
    private static final String ORDERED = "\"mem_storage\":true,\"num_replicas\":1";
    private static final String CONSUMER = """
            {"stream_name":"S","config":{"name":"c","ack_policy":"none","inactive_threshold":300000000000,%s}}""";

    private final TestingSimCluster nodes = new TestingSimCluster(7);

    private void create(String consumer) {
        nodes.create("S", "\"subjects\":[\"s\"]");
        assertThat(Answers.error(nodes.api("CONSUMER.CREATE.S.c", CONSUMER.formatted(consumer))))
                .isZero();
        for (int i = 1; i <= BATCHES + 1; i++) {
            nodes.publish("s", "m" + i, "id" + i);
        }
        nodes.cluster.run(SECOND);
    }

    private List<Message> fetch() {
        TestingSimCluster.Inbox box = nodes.pull("S", "c", "1");
        nodes.cluster.run(SECOND / 20);
        return box.messages;
    }

    private void readBatches() {
        for (int i = 1; i <= BATCHES; i++) {
            assertThat(fetch()).extracting(Message::payload).containsExactly("m" + i);
        }
    }

    private long entries() {
        return nodes.leader().log.appliedIndex();
    }

    private void killLeader() {
        nodes.crash(nodes.leader().name, false);
        nodes.awaitLeader();
        nodes.cluster.run(SECOND);
    }

    private void assertNextIs(int sequence) {
        assertThat(fetch())
                .singleElement()
                .extracting(Message::reply)
                .asString()
                .startsWith("$JS.ACK.S.c.1.%d.%d.".formatted(sequence, sequence));
    }

    @Test
    void batchesShareOneEntryFromWhichTheNextLeaderGoesOn() {
        create(ORDERED);
        long before = entries();
        readBatches();
        assertThat(entries()).isEqualTo(before);

        nodes.cluster.run(SECOND);
        assertThat(entries()).isEqualTo(before + 1);
        killLeader();
        assertNextIs(BATCHES + 1);
    }

    @Test
    void aDeliveryThatTheNextLeaderRepeatsShowsItsOldConsumerSequence() {
        create(ORDERED);
        readBatches();
        killLeader();
        assertNextIs(1);
    }

    @Test
    void aPlannedTransferRepeatsNothing() {
        create(ORDERED);
        readBatches();
        String before = nodes.leader().name;
        var _ = nodes.leader().engine.transferLeadership(nodes.follower());
        nodes.cluster.run(SECOND / 4);
        assertThat(nodes.awaitLeader().name).isNotEqualTo(before);
        assertNextIs(BATCHES + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"num_replicas\":1", "\"mem_storage\":true", ORDERED + ",\"durable_name\":\"c\""})
    void otherConsumersRepeatNothingAfterAMoment(String consumer) {
        create(consumer);
        readBatches();
        killLeader();
        assertNextIs(BATCHES + 1);
    }

    @Test
    void anInterestStreamRemovesWhatAnOrderedConsumerGotAtOnce() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", "\"subjects\":[\"s\"],\"retention\":\"interest\"");
        node.api("CONSUMER.CREATE.S.c", CONSUMER.formatted(ORDERED));
        node.publish("s", "m");
        assertThat(node.payloads("S")).containsExactly("m");

        node.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
        node.loop.advance(SECOND / 20);

        assertThat(node.payloads("S")).isEmpty();
    }
}
