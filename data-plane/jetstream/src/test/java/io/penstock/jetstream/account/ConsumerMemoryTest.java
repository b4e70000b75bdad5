package io.penstock.jetstream.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingInternalClient;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.config.JetStreamOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An account at its bound of memory cannot grow through consumers, can still drain and delete, and hinders no other. */
class ConsumerMemoryTest {
    private static final String EXPLICIT = "\"ack_policy\":\"explicit\",\"max_ack_pending\":-1";
    private static final String REASON = "the account holds its share of the server's memory";

    private final TestingSimNode node = new TestingSimNode();
    private final TestingInternalClient other = new TestingInternalClient("B");
    private int created;

    @BeforeEach
    void start() {
        node.options = JetStreamOptions.builder(Path.of("unused"), "n1")
                .memoryBudget(2 << 20)
                .build();
        node.start();
        node.hosts.enable("B", other, TestingSimNode.UNLIMITED);
        node.loop.runAll();
        node.createStream("S", "\"subjects\":[\"s\"]");
        node.createConsumer("S", "c", EXPLICIT);
    }

    private MemoryLedger.Share memory() {
        return node.stream("S").account().shared().memory();
    }

    /** Creates consumers until one is refused; answers the error. */
    private JsonNode fillWithConsumers() {
        String config = EXPLICIT + ",\"description\":\"" + "d".repeat(4_000) + "\"";
        JsonNode answer;
        do {
            answer = node.createConsumer("S", "big" + created++, config);
        } while (!answer.has("error") && created < 1_000);
        // What is left is less than one more consumer; the account uses that up too.
        memory().charge(8_000);
        return answer.path("error");
    }

    private void deleteSome() {
        for (int i = 0; i < 50; i++) {
            assertThat(node.api("CONSUMER.DELETE.S.big" + i, "").path("success").asBoolean())
                    .isTrue();
        }
    }

    private TestingSimNode.Inbox pull(String consumer, int batch) {
        TestingSimNode.Inbox box = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S." + consumer, box.subject, Integer.toString(batch));
        node.loop.runAll();
        return box;
    }

    private List<TestingSimNode.Message> askAsOther(String subject, String body) {
        List<TestingSimNode.Message> answers = new ArrayList<>();
        String reply = "reply." + created++;
        other.subscribe(reply, message -> answers.add(TestingSimNode.Message.of(message)));
        other.publish(subject, reply, new byte[0], body.getBytes(StandardCharsets.UTF_8));
        node.loop.runAll();
        return answers;
    }

    private void assertThatTheOtherAccountGoesOn() {
        askAsOther("$JS.API.STREAM.CREATE.T", "{\"name\":\"T\"}");
        askAsOther(
                "$JS.API.CONSUMER.CREATE.T.c",
                "{\"stream_name\":\"T\",\"config\":{\"durable_name\":\"c\"," + EXPLICIT + "}}");
        for (int i = 0; i < 40; i++) {
            askAsOther("T", "x");
        }
        assertThat(askAsOther("$JS.API.CONSUMER.MSG.NEXT.T.c", "40"))
                .hasSize(40)
                .allMatch(message -> message.payload().equals("x"));
    }

    @Test
    void creatingConsumersIsRefusedUntilSomeAreDeleted() {
        JsonNode error = fillWithConsumers();

        assertThat(error.path("err_code").asInt()).isEqualTo(10023);
        assertThat(error.path("description").asText()).contains(REASON);
        assertThat(node.createConsumer("S", "c", EXPLICIT).has("error"))
                .as("a consumer that exists is not refused")
                .isFalse();
        assertThat(node.createConsumer("S", "c", EXPLICIT + ",\"description\":\"more\"")
                        .has("error"))
                .isTrue();
        assertThatTheOtherAccountGoesOn();
        deleteSome();
        assertThat(node.createConsumer("S", "another", EXPLICIT).has("error")).isFalse();
    }

    @Test
    void aPendingSetStopsGrowingWhileAcknowledgementsAndPurgesPass() {
        for (int i = 0; i < 100; i++) {
            node.publish("s", "x");
        }
        fillWithConsumers();

        TestingSimNode.Inbox box = pull("c", 100);
        assertThat(box.messages).hasSize(16);
        assertThat(pull("c", 1).take().status()).startsWith("409").contains(REASON);
        assertThat(node.request(box.take().reply(), "+ACK").status()).isEmpty();
        assertThat(box.messages).hasSize(16);
        assertThatTheOtherAccountGoesOn();
        assertThat(node.api("STREAM.PURGE.S", "{\"seq\":2}").path("purged").asInt())
                .isEqualTo(1);

        deleteSome();
        node.loop.advance(1_000_000_000L);
        assertThat(box.messages).hasSize(99);
    }

    @Test
    void onePullWaitsForEachOfAFewConsumersAndMoreAreRefused() {
        fillWithConsumers();

        assertThat(pull("c", 1).messages).isEmpty();
        assertThat(pull("c", 1).take().status())
                .startsWith("409 Exceeded MaxWaiting")
                .contains(REASON);
        for (int i = 0; i < 3; i++) {
            assertThat(pull("big" + i, 1).messages).isEmpty();
        }
        assertThat(pull("big3", 1).take().status()).contains(REASON);
        assertThatTheOtherAccountGoesOn();
    }

    @Test
    void whatTheLeaderHoldsIsChargedAndGivenBack() {
        MemoryLedger.Share memory = memory();
        long idle = memory.bytes();
        for (int i = 0; i < 100; i++) {
            pull("c", 1);
        }
        assertThat(memory.bytes() - idle).isGreaterThan(100 * 100);
        node.createConsumer("S", "push", "\"deliver_subject\":\"out\",\"inactive_threshold\":60000000000");

        node.api("STREAM.DELETE.S", "");

        assertThat(memory.bytes()).isZero();
    }
}
