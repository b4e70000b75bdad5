package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerStatusTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    @BeforeEach
    void fill() {
        node.createStream("S", "\"subjects\":[\"s.*\"]");
        IntStream.rangeClosed(1, 5).forEach(i -> node.publish("s.a", "m" + i));
    }

    private String reason() {
        return worker.status().get("stall_reason").asText();
    }

    @Test
    void saysWhyAConsumerDoesNotAdvance() {
        worker.put("\"max_ack_pending\":2");
        assertThat(worker.status().get("stall_detail").asText())
                .isEqualTo("5 messages to deliver, but no pull request waits");
        worker.next();
        assertThat(reason()).as("while the worker works").isEmpty();
        node.loop.advance(6 * SECOND);
        assertThat(reason()).isEqualTo("nobody_pulling");
        Message second = worker.next();
        assertThat(reason()).isEqualTo("ack_window_full");
        worker.api("PAUSE", "{\"pause_until\":\"2040-01-01T00:00:00Z\"}");
        assertThat(reason()).isEqualTo("paused");
        worker.api("PAUSE", "");
        worker.answer("+ACK", second);
        assertThat(reason()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"s.typo,all,filter_matches_nothing", "other,new,filter_matches_nothing", "s.b,new,''", "s.a,new,''"})
    void knowsAFilterThatMatchesNothing(String filter, String policy, String reason) {
        worker.put("\"filter_subject\":\"" + filter + "\",\"deliver_policy\":\"" + policy + "\"");
        assertThat(reason()).isEqualTo(reason);
    }

    @Test
    void countsAnswersAndTheirLatencyBeyondIdleTimes() {
        worker.put("");
        List<Message> messages = worker.fetch(5);
        node.loop.advance(2 * SECOND);
        worker.answer("+WPI", messages.get(0));
        node.loop.advance(SECOND);
        worker.answer("+ACK", messages.get(0), messages.get(0), messages.get(1));
        worker.answer("+TERM", messages.get(2));
        worker.answer("-NAK", messages.get(3), messages.get(4));
        worker.answerAll("+TERM");
        node.loop.advance(60 * SECOND);
        assertThat(node.stream("S").ledConsumers().active()).isZero();
        JsonNode status = worker.status();
        assertThat(status.toString()).contains("\"acks\":2,\"naks\":2,\"terms\":3,\"redeliveries\":2");
        assertThat(status.at("/ack_latency/count").asLong()).isEqualTo(2);
        assertThat(status.at("/ack_latency/max").asLong()).isBetween(3 * SECOND, 3 * SECOND + SECOND / 10);
        assertThat(status.at("/ack_latency/p50").asLong()).isBetween(2 * SECOND, 3 * SECOND);
    }

    @Test
    void timesAMessageFromItsPublishAcrossRetriesAndOnlyOnce() {
        worker.put("");
        List<Message> messages = worker.fetch(3);
        node.loop.advance(2 * SECOND);
        worker.answer("+ACK", messages.get(0), messages.get(0));
        worker.answer("-NAK", messages.get(1));
        worker.answer("+TERM", messages.get(2));
        node.loop.advance(20 * SECOND);
        worker.answer("+ACK", worker.fetch(1).getFirst());
        JsonNode times = worker.status().get("publish_to_ack");
        assertThat(times.get("counts")).hasToString("[0,0,0,0,0,0,1,0,1,0,0,0,0,0]");
        assertThat(times.get("sum_micros").asLong()).isBetween(24_000_000L, 25_000_000L);
    }

    @Test
    void takesNoTimeFromAHandMadeOrForgedAck() {
        worker.put("");
        worker.fetch(2);
        node.send("$JS.ACK.S.c.1.1.1.1.0", null, "+ACK");
        node.send("$JS.ACK.S.c.1.2.2.1000000000000.0", null, "+ACK");
        node.loop.advance(SECOND);
        JsonNode status = worker.status();
        assertThat(status.get("acks").asLong()).isEqualTo(1);
        assertThat(status.at("/publish_to_ack/counts").valueStream()).allMatch(count -> count.asLong() == 0);
    }

    @Test
    void timesALateAckFromTheDeliveryThatItAnswers() {
        worker.put("\"ack_wait\":" + 2 * SECOND);
        Message first = worker.fetch(1).getFirst();
        node.loop.advance(2 * SECOND + SECOND / 10);
        worker.fetch(1);
        node.loop.advance(SECOND);
        worker.answer("+ACK", first);
        JsonNode status = worker.status();
        assertThat(status.get("redeliveries").asLong()).isEqualTo(1);
        assertThat(status.at("/ack_latency/max").asLong()).isBetween(3 * SECOND, 3 * SECOND + SECOND / 2);
    }

    @Test
    void listsPendingMessagesInPages() {
        worker.put("");
        List<Message> messages = worker.fetch(4);
        worker.answer("+ACK", messages.get(1));
        worker.answer("-NAK 1h", messages.get(2));
        JsonNode first = worker.api("STATUS", "{\"limit\":2}");
        assertThat(first.get("pending").findValuesAsText("stream_seq")).containsExactly("1", "3");
        assertThat(first.get("pending").findValuesAsText("state")).containsExactly("in_flight", "awaiting_redelivery");
        assertThat(first.at("/pending/1/delivered_at")).isEqualTo(first.at("/pending/0/delivered_at"));
        JsonNode second = worker.api("STATUS", "{\"limit\":2,\"after\":" + first.get("next") + "}");
        assertThat(second.get("pending").findValuesAsText("subject")).containsExactly("s.a");
        assertThat(second.has("next")).isFalse();
        assertThat(error(worker.api("STATUS", "{\"limit\":1001}"))).isEqualTo(10003);
    }
}
