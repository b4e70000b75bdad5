package io.penstock.jetstream.stream.publish;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.ReadPause;
import io.penstock.jetstream.TestingAccount;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.metrics.Latencies;
import io.penstock.protocol.metrics.LatencyRecorder;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PublishFloodTest {

    private static final String LARGE = "x".repeat(64 << 10);

    private final TestingSimNode node = new TestingSimNode();
    private int pauses;

    private void start(JetStreamOptions.Builder options) {
        node.options = options.build();
        node.start();
        node.client.pauses = () -> {
            pauses++;
            return () -> pauses--;
        };
        node.createStream("S", "\"allow_atomic\":true");
    }

    private static JetStreamOptions.Builder options() {
        return JetStreamOptions.builder(Path.of("unused"), "n1");
    }

    /** Publishes as a connection does, while the loop stands still; answers how many messages were read. */
    private int sendUntilPaused(String subject, String payload) {
        int sent = 0;
        for (; pauses == 0 && sent < 50_000; sent++) {
            node.send(subject, null, payload);
        }
        return sent;
    }

    private long memory() {
        return node.hosts.accounts().get("A").memory().bytes();
    }

    @Test
    void aPublisherIsPausedAtAFewMiBAndResumedWhenTheyAreStored() {
        start(options());
        long before = memory();
        assertThat(sendUntilPaused("S", LARGE)).isEqualTo(64);
        assertThat(memory() - before).isGreaterThanOrEqualTo(4 << 20);
        node.loop.runAll();
        assertThat(pauses).isZero();
        StreamMachine stream = node.stream("S").machine();
        assertThat(stream.store().state().messages()).isEqualTo(64);
        assertThat(memory()).isEqualTo(stream.memoryBytes());
    }

    @Test
    void smallMessagesAreCountedToo() {
        start(options());
        assertThat(sendUntilPaused("S", "x")).isBetween(4_000, 8_000);
    }

    @Test
    void manyStreamsShareTheWindowOfTheirAccount() {
        start(options());
        for (int i = 0; i < 8; i++) {
            node.createStream("T" + i, "");
        }
        TestingAccount other = new TestingAccount(node, "B");
        other.api("STREAM.CREATE.S", "{\"name\":\"S\"}");
        other.client.pauses = node.client.pauses;
        int sent = 0;
        while (pauses == 0 && sent < 400) {
            node.send("T" + sent++ % 8, null, LARGE);
        }
        assertThat(sent).isBetween(185, 195);
        other.client.publish("S", null, TestingSimNode.headers(), new byte[1]);
        assertThat(pauses).isEqualTo(1);
        node.loop.runAll();
        assertThat(pauses).isZero();
    }

    @Test
    void anOpenAtomicBatchIsChargedButDoesNotPauseItsPublisher() {
        start(options());
        long before = memory();
        for (int i = 1; i <= 100; i++) {
            node.send("S", null, LARGE, "Nats-Batch-Id", "b", "Nats-Batch-Sequence", Integer.toString(i));
            assertThat(pauses).isZero();
            node.loop.runAll();
        }
        assertThat(memory() - before).isGreaterThan(100L * LARGE.length());
        JsonNode ack =
                node.publish("S", "", "Nats-Batch-Id", "b", "Nats-Batch-Sequence", "101", "Nats-Batch-Commit", "1");
        assertThat(ack.get("count").asInt()).isEqualTo(101);
        assertThat(memory()).isEqualTo(node.stream("S").machine().memoryBytes());
    }

    @Test
    void messagesThatCannotBePausedAreRefusedAtTheMemoryBound() {
        start(options().memoryBudget(8 << 20));
        node.client.pauses = () -> ReadPause.NONE;
        Inbox inbox = node.inbox();
        for (int i = 0; i < 200; i++) {
            node.send("S", inbox.subject, LARGE);
        }
        assertThat(memory()).isLessThan(8 << 20);
        node.loop.runAll();
        assertThat(inbox.messages).hasSize(200).anyMatch(reply -> reply.status().startsWith("429"));
    }

    @Test
    void everyStoredPublishIsCountedInTheLatencyHistogram() {
        long[] recorded = {0};
        LatencyRecorder publishes = (nanos, count) -> recorded[0] += count;
        start(options()
                .latencies(new Latencies(publishes, LatencyRecorder.NONE, LatencyRecorder.NONE, LatencyRecorder.NONE)));
        for (int i = 0; i < 10; i++) {
            node.send("S", null, "x");
        }
        node.loop.runAll();
        assertThat(recorded[0]).isEqualTo(10);
    }
}
