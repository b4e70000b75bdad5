package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer with work under way is not inactive; its threshold counts from the end of that work. */
class InactiveConsumerTest {
    private static final long SECOND = 1_000_000_000L;

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void fill() {
        node.createStream("S", "");
        node.publish("S", "one");
        node.publish("S", "two");
    }

    /** Makes a consumer that is inactive after 3 s. */
    private void consumer(String more) {
        assertThat(error(node.createConsumer(
                        "S", "c", "\"ack_policy\":\"explicit\",\"inactive_threshold\":3000000000," + more)))
                .isZero();
    }

    private Message fetch() {
        return node.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
    }

    private boolean existsAfter(int seconds) {
        node.loop.advance(seconds * SECOND);
        return error(node.api("CONSUMER.INFO.S.c", "")) == 0;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'deliver_subject':'to'"})
    void anUnusedEphemeralConsumerOutlivesItsThresholdByLessThanASecond(String more) {
        node.api("CONSUMER.CREATE.S.c", Stored.json("{'stream_name':'S','config':{'name':'c'" + more + "}}"));
        node.loop.advance(SECOND / 10);
        assertThat(existsAfter(5)).isTrue();
        assertThat(existsAfter(1)).isFalse();
    }

    @Test
    void waitsForTheAckWaitOfAPendingMessage() {
        consumer("\"ack_wait\":20000000000");
        fetch();
        assertThat(existsAfter(22)).isTrue();
        assertThat(existsAfter(2)).isFalse();
    }

    @Test
    void countsFromTheAcknowledgement() {
        consumer("\"ack_wait\":20000000000");
        Message first = fetch();
        assertThat(existsAfter(8)).isTrue();
        assertThat(node.request(first.reply(), "+ACK")).isNotNull();
        assertThat(existsAfter(2)).isTrue();
        assertThat(existsAfter(2)).isFalse();
    }

    @Test
    void staysWhileTheWorkerReportsProgress() {
        consumer("\"ack_wait\":5000000000");
        Message first = fetch();
        for (int i = 0; i < 5; i++) {
            assertThat(existsAfter(4)).isTrue();
            node.answer(first, null, "+WPI");
        }
        assertThat(existsAfter(9)).isFalse();
    }

    @Test
    void waitsForADelayedNak() {
        consumer("\"ack_wait\":1000000000");
        node.answer(fetch(), null, "-NAK {\"delay\":60000000000}");
        assertThat(existsAfter(62)).isTrue();
        assertThat(existsAfter(2)).isFalse();
    }

    @Test
    void waitsForTheBackoffOfARedelivery() {
        consumer("\"max_deliver\":5,\"backoff\":[1000000000,30000000000]");
        fetch();
        node.loop.advance(2 * SECOND);
        assertThat(fetch().payload()).isEqualTo("one");
        assertThat(existsAfter(32)).isTrue();
        assertThat(existsAfter(2)).isFalse();
    }

    @Test
    void aPushConsumerStaysWhileItsSubscriberAcknowledgesWhatItHasLeft() {
        Inbox inbox = node.inbox("to");
        consumer("\"deliver_subject\":\"to\"");
        inbox.close();
        assertThat(existsAfter(2)).isTrue();
        node.answer(inbox.take(), null, "+ACK");
        assertThat(existsAfter(2)).isTrue();
        assertThat(existsAfter(2)).isFalse();
    }
}
