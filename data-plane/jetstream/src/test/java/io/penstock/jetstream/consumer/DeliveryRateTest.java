package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryRateTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    @BeforeEach
    void createStream() {
        node.createStream("S", "\"subjects\":[\"s.>\"]");
    }

    private void declare(String rate, String more, String metadata) {
        assertThat(worker.put(Stored.json(more + "'metadata':{'penstock.rate':'" + rate + "'" + metadata + "}"))
                        .get("error"))
                .isNull();
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            node.send("s." + i % 7, null, "job");
        }
        node.loop.runAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pull", "push", "keys"})
    void noSecondHasMoreDeliveriesAndRetriesThanTheRateEvenAfterIdleness(String kind) {
        List<Long> times = new ArrayList<>();
        node.client.subscribe("to", message -> {
            times.add(node.loop.steady());
            node.send(Message.of(message).reply(), null, times.size() % 3 == 0 ? "-NAK" : "+ACK");
        });
        declare(
                "50/s",
                kind.equals("push") ? "'deliver_subject':'to'," : "",
                kind.equals("keys") ? ",'penstock.key_token':'2'" : "");
        if (!kind.equals("push")) {
            node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "to", "9999");
        }
        publish(1);
        node.loop.advance(60 * SECOND);
        times.clear();

        publish(500);
        node.loop.advance(4 * SECOND);

        assertThat(times).hasSizeBetween(195, 200);
        for (int i = 50; i < times.size(); i++) {
            assertThat(times.get(i) - times.get(i - 50)).isGreaterThanOrEqualTo(SECOND);
        }
        assertThat(worker.status().get("stall_reason").asText()).isEqualTo("rate_limited");
    }

    @Test
    void answersAPullThatDoesNotWaitAndSaysWhy() {
        declare("1 per minute", "", "");
        publish(3);
        Inbox inbox = node.inbox();
        for (int i = 0; i < 2; i++) {
            node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, "{\"batch\":2,\"no_wait\":true}");
            node.loop.runAll();
        }
        assertThat(inbox.messages)
                .extracting(Message::status)
                .containsExactly("", "404 No Messages", "404 No Messages");
        assertThat(worker.status().get("stall_detail").asText())
                .isEqualTo("2 messages to deliver, and penstock.rate is 1 per minute");
    }

    @Test
    void keepsTheGapOverAnIdleTimeAndARestart() {
        declare("1/m", "", "");
        publish(5);
        assertThat(worker.answerAll("+ACK")).hasSize(1);
        node.loop.advance(50 * SECOND);
        assertThat(worker.answerAll("+ACK")).isEmpty();
        node.loop.advance(11 * SECOND);
        assertThat(worker.answerAll("+ACK")).hasSize(1);

        node.crash();
        node.loop.advance(50 * SECOND);
        assertThat(worker.answerAll("+ACK")).isEmpty();
        node.loop.advance(11 * SECOND);
        assertThat(worker.answerAll("+ACK")).hasSize(1);
    }

    @Test
    void followsAChangeAtOnce() {
        declare("1/h", "", "");
        publish(9);
        Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, "9");
        node.loop.runAll();
        declare("1/s", "", "");
        node.loop.advance(5 * SECOND / 2);
        assertThat(inbox.messages).hasSize(3);

        worker.put("");
        assertThat(inbox.messages).hasSize(9);
    }
}
