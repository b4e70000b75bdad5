package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PriorityGroupTest {
    private static final long SECOND = 1_000_000_000L;

    private final TestingSimNode node = new TestingSimNode().start();

    private JsonNode create(String policy) {
        node.createStream("S", "\"subjects\":[\"s\"]");
        return node.createConsumer(
                "S",
                "c",
                "\"ack_policy\":\"explicit\",\"ack_wait\":3600000000000,\"priority_groups\":[\"g\"],\"priority_policy\":\""
                        + policy + "\"");
    }

    private Inbox pull(String fields) {
        Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, "{" + fields + "}");
        node.loop.runAll();
        return inbox;
    }

    private void publish(int messages) {
        IntStream.range(0, messages).forEach(i -> node.publish("s", "m"));
    }

    @Test
    void refusesRequestsThatDoNotFitThePolicy() {
        create("overflow");
        assertThat(pull("\"batch\":1").take().status()).isEqualTo("400 Bad Request - Priority Group missing");
        assertThat(pull("\"group\":\"h\"").take().status()).isEqualTo("400 Bad Request - Invalid Priority Group");
        assertThat(pull("\"group\":\"g\",\"id\":\"x\"").take().status())
                .isEqualTo("400 Bad Request - Not a Pinned Client Priority consumer");
        assertThat(error(node.api("CONSUMER.UNPIN.S.c", "{\"group\":\"h\"}"))).isEqualTo(10160);
        assertThat(error(node.api("CONSUMER.UNPIN.S.c", "{\"group\":\"a b\"}"))).isEqualTo(10162);
        assertThat(error(node.createConsumer("S", "d", "\"priority_policy\":\"overflow\",\"priority_groups\":[\"\"]")))
                .isEqualTo(10161);
    }

    @Test
    void servesAnOverflowRequestOnlyWhileTheConsumerIsBehind() {
        create("overflow");
        Inbox byPending = pull("\"batch\":9,\"group\":\"g\",\"min_pending\":3");
        publish(2);
        assertThat(byPending.messages).isEmpty();
        publish(1);
        assertThat(byPending.messages).hasSize(1);
        Inbox byAcks = pull("\"batch\":1,\"group\":\"g\",\"min_ack_pending\":2");
        assertThat(byAcks.messages).isEmpty();
        assertThat(pull("\"batch\":1,\"group\":\"g\"").messages).hasSize(1);
        assertThat(byAcks.messages).hasSize(1);
    }

    @Test
    void servesLowerPrioritiesFirstAndEqualOnesInTurn() {
        create("prioritized");
        Inbox last = pull("\"batch\":9,\"group\":\"g\",\"priority\":5");
        Inbox one = pull("\"batch\":2,\"group\":\"g\",\"priority\":1");
        Inbox other = pull("\"batch\":2,\"group\":\"g\",\"priority\":1");
        publish(2);
        assertThat(List.of(one, other, last)).extracting(i -> i.messages.size()).containsExactly(1, 1, 0);
        publish(3);
        assertThat(List.of(one, other, last)).extracting(i -> i.messages.size()).containsExactly(2, 2, 1);
    }

    @Test
    void aResentPullReplacesTheWaitingOneAndItsRefusalHasCounts() {
        create("pinned_client");
        Inbox inbox = pull("\"batch\":9,\"group\":\"g\"");
        publish(1);
        inbox.take();

        String rest = "{\"batch\":8,\"group\":\"g\",\"id\":\"old\"}";
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, rest, "Penstock-Resent", "REPLACES");
        node.loop.runAll();

        var refusal = inbox.take();
        assertThat(refusal.status()).isEqualTo("423 Nats-Pin-Id mismatch");
        assertThat(refusal.header("Nats-Pending-Messages")).isEqualTo("8");
        assertThat(node.api("CONSUMER.INFO.S.c", "").get("num_waiting").asInt()).isZero();
    }

    @Test
    void pinsOneClientUntilItIsSilentOrUnpinned() {
        assertThat(create("pinned_client").at("/config/priority_timeout").asLong())
                .isEqualTo(120 * SECOND);
        Inbox events = node.inbox("$JS.EVENT.ADVISORY.CONSUMER.*.S.c");
        Inbox first = pull("\"batch\":9,\"group\":\"g\"");
        Inbox second = pull("\"batch\":9,\"group\":\"g\"");
        publish(2);
        String id = first.messages.getFirst().header("Nats-Pin-Id");
        assertThat(first.messages).hasSize(2);
        assertThat(second.messages).isEmpty();
        assertThat(TestingSimNode.json(events.take()).get("pinned_id").asText()).isEqualTo(id);
        assertThat(node.api("CONSUMER.INFO.S.c", "")
                        .at("/priority_groups/0/pinned_client_id")
                        .asText())
                .isEqualTo(id);
        assertThat(pull("\"group\":\"g\",\"id\":\"x\"").take().status()).isEqualTo("423 Nats-Pin-Id mismatch");

        node.loop.advance(100 * SECOND);
        pull("\"batch\":1,\"group\":\"g\",\"id\":\"" + id + "\"");
        node.loop.advance(100 * SECOND);
        assertThat(events.messages).isEmpty();
        node.loop.advance(21 * SECOND);
        assertThat(TestingSimNode.json(events.take()).get("reason").asText()).isEqualTo("timeout");
        publish(2);
        assertThat(second.messages)
                .hasSize(2)
                .allSatisfy(m -> assertThat(m.header("Nats-Pin-Id")).isNotEqualTo(id));
        assertThat(first.messages.getLast().status()).isEqualTo("423 Nats-Wrong-Pin-Id");

        assertThat(error(node.api("CONSUMER.UNPIN.S.c", "{\"group\":\"g\"}"))).isZero();
        Message unpinned = events.messages.getLast();
        assertThat(TestingSimNode.json(unpinned).get("reason").asText()).isEqualTo("admin");
        assertThat(node.api("CONSUMER.INFO.S.c", "").at("/priority_groups/0").has("pinned_client_id"))
                .isFalse();
    }
}
