package io.penstock.jetstream.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An idle consumer holds nothing on the leader, and clients cannot tell. */
class IdleConsumersTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String EXPLICIT = "\"ack_policy\":\"explicit\"";

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void createStream() {
        node.createStream("S", "\"subjects\":[\"s.>\"]");
    }

    private int active() {
        return node.stream("S").ledConsumers().active();
    }

    private TestingSimNode.Message next(String consumer) {
        return node.request("$JS.API.CONSUMER.MSG.NEXT.S." + consumer, "{\"no_wait\":true}");
    }

    private JsonNode info(String consumer) {
        return node.api("CONSUMER.INFO.S." + consumer, "");
    }

    private void createMany(int count) {
        for (int i = 0; i < count; i++) {
            node.createConsumer("S", "c%04d".formatted(i), EXPLICIT + ",\"filter_subject\":\"s." + i + "\"");
        }
    }

    @Test
    void creatingListingAndPublishingMakeNoConsumerActiveAndAddNoSubscription() {
        node.createConsumer("S", "first", EXPLICIT);
        int subscriptions = node.client.subscriptions();

        createMany(600);
        node.publish("s.300", "x");
        JsonNode list = node.api("CONSUMER.LIST.S", "{\"offset\":290}");

        assertThat(list.get("total").asInt()).isEqualTo(601);
        assertThat(list.get("consumers")).hasSize(256);
        assertThat(list.at("/consumers/10/name").asText()).isEqualTo("c0300");
        assertThat(list.at("/consumers/10/num_pending").asInt()).isEqualTo(1);
        assertThat(list.at("/consumers/11/num_pending").asInt()).isZero();
        assertThat(active()).isZero();
        assertThat(node.client.subscriptions()).isEqualTo(subscriptions);
    }

    @Test
    void aConsumerIsActiveUntilItsMessagesAreAcknowledgedAndGoesOnWhereItWas() {
        node.createConsumer("S", "c", EXPLICIT + ",\"ack_wait\":" + 600 * SECOND);
        node.publish("s.1", "one");
        TestingSimNode.Message first = next("c");
        node.loop.advance(60 * SECOND);
        assertThat(active()).isEqualTo(1);

        node.answer(first, null, "+ACK");
        node.loop.advance(11 * SECOND);
        assertThat(active()).isZero();

        node.publish("s.1", "two");
        assertThat(info("c").at("/ack_floor/stream_seq").asInt()).isEqualTo(1);
        assertThat(node.request(first.reply(), "+ACK").status())
                .as("a repeated acknowledgement is confirmed")
                .isEmpty();
        assertThat(next("c").reply()).startsWith("$JS.ACK.S.c.1.2.2.");
    }

    @Test
    void aConsumerInMemoryKeepsItsProgress() {
        node.createConsumer("S", "c", "\"ack_policy\":\"none\",\"mem_storage\":true");
        node.publish("s.1", "one");
        node.publish("s.1", "two");
        next("c");

        node.loop.advance(60 * SECOND);

        assertThat(next("c").payload()).isEqualTo("two");
    }

    @Test
    void anAcknowledgementThatNoConsumerTakesHasNoResponders() {
        node.createConsumer("S", "kept", EXPLICIT);
        node.createConsumer("S", "silent", "\"ack_policy\":\"none\"");

        for (String names : List.of("S.missing", "S.silent", "hub.hash.S.missing")) {
            assertThat(node.request("$JS.ACK." + names + ".1.1.1.1.0", "+ACK").status())
                    .as(names)
                    .isEqualTo("503");
        }
        assertThat(node.request("$JS.ACK.S.kept.x.x.x.x.x", "+ACK")).isNull();
        node.api("CONSUMER.DELETE.S.kept", "");
        assertThat(node.client.hasInterest("$JS.ACK.S.kept.1.1.1.1.0")).isFalse();
    }

    @Test
    void aPushConsumerIsActiveWhileSomebodyListens() {
        node.createConsumer("S", "c", "\"ack_policy\":\"none\",\"deliver_subject\":\"out\"");
        for (String payload : List.of("one", "two")) {
            node.publish("s.1", payload);
            assertThat(active()).isZero();

            TestingSimNode.Inbox out = node.inbox("out");
            assertThat(out.messages).extracting(TestingSimNode.Message::payload).containsExactly(payload);
            out.close();
            node.loop.advance(11 * SECOND);
        }
    }

    @Test
    void theInactiveThresholdCountsFromTheLastUseThoughTheConsumerIsIdleMeanwhile() {
        node.createConsumer("S", "c", EXPLICIT + ",\"inactive_threshold\":" + 60 * SECOND);
        node.loop.advance(30 * SECOND);
        next("c");

        node.loop.advance(59 * SECOND);
        assertThat(active()).isZero();
        assertThat(info("c").has("error")).isFalse();
        node.loop.advance(2 * SECOND);
        assertThat(info("c").at("/error/err_code").asInt()).isEqualTo(10014);
    }

    @Test
    void afterARestartOnlyConsumersWithPendingMessagesAreActive() {
        createMany(600);
        node.publish("s.599", "x");
        next("c0599");
        node.loop.advance(SECOND);
        node.checkpoint();

        node.crash();

        assertThat(active()).isEqualTo(1);
        node.loop.advance(31 * SECOND);
        assertThat(next("c0599").reply()).startsWith("$JS.ACK.S.c0599.2.1.2.");
    }

    @Test
    void manyActiveConsumersHearOfTheirOwnMessages() {
        createMany(40);
        TestingSimNode.Inbox box = node.inbox();
        for (int i = 0; i < 40; i++) {
            node.send("$JS.API.CONSUMER.MSG.NEXT.S.c%04d".formatted(i), box.subject, "1");
        }
        node.publish("s.7", "first");
        node.publish("s.7", "second");
        node.publish("s.7", "third");
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":1}");
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":2}");

        assertThat(box.messages).extracting(TestingSimNode.Message::payload).containsExactly("first");
        assertThat(info("c0007").get("num_pending").asInt()).isEqualTo(1);
        assertThat(info("c0007").get("num_ack_pending").asInt()).isZero();
    }
}
