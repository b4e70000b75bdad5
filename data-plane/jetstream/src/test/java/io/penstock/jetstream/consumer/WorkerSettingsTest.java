package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's side of nak delays and held messages, and its count of unread messages that expired. */
class WorkerSettingsTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    @BeforeEach
    void storeOneMessage() {
        node.create("S", "'subjects':['s.*']");
        node.publish("s.a", "job");
    }

    private Message nextAfter(int seconds) {
        node.loop.advance(seconds * SECOND - SECOND / 4);
        assertThat(worker.fetch(1)).isEmpty();
        node.loop.advance(SECOND / 2);
        return worker.next();
    }

    @Test
    void plainNaksWaitByDeliveryCountAlsoOverARestart() {
        worker.put(Stored.json("'max_deliver':6,'metadata':{'penstock.nak_delay':'1s 10s 1m'}"));
        Message message = worker.next();
        for (int seconds : List.of(1, 10, 60, 60)) {
            worker.answer("-NAK", message);
            node.crash();
            message = nextAfter(seconds);
        }
        worker.answer("-NAK 2s", message);
        worker.answer("-NAK", nextAfter(2));
        assertThat(worker.fetch(1)).isEmpty();
        assertThat(worker.info().get("num_ack_pending").asInt())
                .as("the last nak has no delay")
                .isZero();
    }

    @Test
    void ignoresNaksAndProgressOfAnOlderDelivery() {
        worker.put(Stored.json("'metadata':{'penstock.hold':'15m'}"));
        Message first = worker.next();
        nextAfter(30);
        node.loop.advance(20 * SECOND);
        worker.answer("+WPI", first);
        worker.answer("-NAK", first);
        Message third = nextAfter(10);
        worker.answer("-NAK 2s", third);
        worker.answer("+WPI", third);
        nextAfter(2);
    }

    @Test
    void aNewLeaderWaitsForTheProgressOfHeldMessages() {
        worker.put(Stored.json("'metadata':{'penstock.hold':'15m'}"));
        worker.next();
        node.loop.advance(29 * SECOND);
        node.crash();
        nextAfter(10);
    }

    @Test
    void refusesWhatCannotWorkByName() {
        for (String key : List.of("penstock.hold", "penstock.nak_delay")) {
            String metadata = Stored.json("'metadata':{'" + key + "':'%s'}");
            assertThat(worker.put(metadata.formatted("soon")).toString()).contains(key + " must be");
            assertThat(node.createConsumer("S", "c", metadata.formatted("1m")).toString())
                    .contains(key + " needs ack policy explicit");
        }
    }

    @Test
    void countsExpiredMessagesThatADurableConsumerStillNeeded() {
        node.update("S", "'subjects':['s.*'],'max_age':" + 5 * SECOND);
        worker.put(Stored.json("'filter_subject':'s.a'"));
        worker.answerAll("+ACK");
        node.publish("s.a", "pending");
        worker.next();
        node.publish("s.a", "undelivered");
        node.publish("s.b", "filtered out");
        node.loop.advance(9 * SECOND);
        assertThat(node.payloads("S")).isEmpty();
        assertThat(node.api("STREAM.STATUS.S", "").get("expired_unread").asInt())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 6 * SECOND})
    void countsMessagesThatTheirOwnTtlRemovesButNoDeleteMarkers(long maxAge) {
        node.create(
                "T",
                "'subjects':['t.*'],'allow_msg_ttl':true,'subject_delete_marker_ttl':" + SECOND + ",'max_age':"
                        + maxAge);
        TestingWorker reader = new TestingWorker(node, "T", "c");
        reader.put("");
        node.publish("t.a", "acknowledged", "Nats-TTL", "2s");
        reader.answerAll("+ACK");
        node.publish("t.b", "pending", "Nats-TTL", "2s");
        reader.next();
        node.publish("t.c", "undelivered", "Nats-TTL", "2s");
        node.publish("t.d", "", "Nats-TTL", "8s", "KV-Operation", "PURGE");
        node.loop.advance(20 * SECOND);
        assertThat(node.payloads("T")).isEmpty();
        assertThat(node.api("STREAM.STATUS.T", "").get("expired_unread").asInt())
                .isEqualTo(2);
    }

    @Test
    void countsExpiredJobsThatHaveNoConsumerYet() {
        node.create("Q", "'subjects':['q.*'],'retention':'workqueue','max_age':" + SECOND);
        node.publish("q.a", "no consumer");
        node.loop.advance(5 * SECOND);
        new TestingWorker(node, "Q", "c").put(Stored.json("'filter_subject':'q.b'"));
        node.publish("q.a", "no matching consumer");
        node.loop.advance(5 * SECOND);
        assertThat(node.api("STREAM.STATUS.Q", "").get("expired_unread").asInt())
                .isEqualTo(2);
    }

    @Test
    void countsDiscardedMessagesThatADurableConsumerHadNotRead() {
        node.update("S", "'subjects':['s.*'],'max_msgs':1");
        node.publish("s.a", "read");
        worker.put(Stored.json("'filter_subject':'s.a'"));
        worker.next();
        node.publish("s.b", "filtered out");
        node.publish("s.a", "unread");
        node.publish("s.a", "stays");
        assertThat(node.api("STREAM.STATUS.S", "").get("discarded_unread").asInt())
                .isOne();
    }

    @Test
    void aConnectorsConsumerOutlastsItsStreamsInactiveThreshold() {
        node.update("S", "'subjects':['s.*'],'consumer_limits':{'inactive_threshold':" + SECOND + "}");
        TestingWorker connector = new TestingWorker(node, "S", "connector-conn_" + "0".repeat(26));
        connector.put("");
        worker.put("");
        node.loop.advance(60 * SECOND);
        assertThat(worker.info().has("error")).isTrue();
        assertThat(connector.info().has("error")).isFalse();
    }
}
