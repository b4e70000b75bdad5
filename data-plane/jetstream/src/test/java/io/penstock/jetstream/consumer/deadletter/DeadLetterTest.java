package io.penstock.jetstream.consumer.deadletter;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.deadLetters;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.PublishRights;
import io.penstock.jetstream.TestingAccount;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.account.Messages;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterTest {
    private static final String DEAD = deadLetters("dead.orders");

    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "ORDERS", "c");

    private void orders(String retention, String more) {
        node.createStream(
                "ORDERS",
                "\"subjects\":[\"orders.>\"],\"allow_msg_ttl\":true,\"allow_rollup_hdrs\":true,\"retention\":\""
                        + retention + "\"");
        assertThat(error(worker.put(DEAD + more))).isZero();
    }

    private void target(String more) {
        assertThat(error(node.createStream("DEAD", "\"subjects\":[\"dead.>\"]" + more)))
                .isZero();
    }

    private void publish(int count) {
        IntStream.rangeClosed(1, count).forEach(i -> node.send("orders.new", null, "m" + i));
        node.loop.runAll();
    }

    private String refusal(JsonNode answer) {
        return answer.at("/error/description").asText();
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest"})
    void storesATerminatedMessageWithItsStoryAndOnlyThenRemovesIt(String retention) {
        orders(retention, "");
        node.publish(
                Subjects.fromUtf8("orders.größe"),
                "body",
                "Trace",
                "t1",
                "Nats-Msg-Id",
                "id",
                "Nats-Expected-Stream",
                "ORDERS",
                "Nats-TTL",
                "1h",
                "Nats-Rollup",
                "sub");
        worker.answer("+TERM kaputt: ü\r\nNats-Rollup: all", worker.next());
        assertThat(worker.stored("ORDERS")).hasSize(1);
        assertThat(worker.status().get("stall_reason").asText()).isEqualTo("dead_letter_refused");
        assertThat(worker.status().at("/dead_letters/error").asText())
                .isEqualTo("no stream takes the subject dead.orders");
        assertThat(worker.status().at("/pending/0/state").asText()).isEqualTo("awaiting_dead_letter");
        assertThat(worker.info().at("/ack_floor/stream_seq").asLong()).isZero();

        target("");
        node.loop.advance(2 * SECOND);
        Message letter = worker.stored("DEAD").getFirst();
        assertThat(letter.subject()).isEqualTo("dead.orders");
        assertThat(letter.payload()).isEqualTo("body");
        assertThat(letter.headers().lines().filter(line -> !line.startsWith("Penstock-Dead-Time: 2027-")))
                .containsExactly(
                        "NATS/1.0",
                        "Trace: t1",
                        "Penstock-Dead-Reason: terminated",
                        "Penstock-Dead-Stream: ORDERS",
                        "Penstock-Dead-Consumer: c",
                        "Penstock-Dead-Subject: orders.größe",
                        "Penstock-Dead-Sequence: 1",
                        "Penstock-Dead-Deliveries: 1",
                        "Penstock-Dead-Detail: kaputt: ü  Nats-Rollup: all",
                        "");
        assertThat(worker.stored("ORDERS")).isEmpty();
        assertThat(worker.status().get("stall_reason").asText()).isEmpty();
        assertThat(worker.status().at("/dead_letters/stored").asInt()).isOne();
        assertThat(worker.info().at("/ack_floor/stream_seq").asLong()).isOne();
    }

    @Test
    void givesUpAfterTheLastDeliveryThoughNobodyPulls() {
        target("");
        orders("limits", ",\"max_deliver\":2,\"ack_wait\":1000000000");
        publish(2);
        worker.answerAll("-NAK");
        List<Message> last = worker.fetch(2);
        worker.answer("-NAK 1h", last.get(1));
        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m2");
        node.loop.advance(2 * SECOND);
        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m2", "m1");
        assertThat(worker.stored("DEAD")).allSatisfy(letter -> {
            assertThat(letter.header("Penstock-Dead-Reason")).isEqualTo("max_deliver");
            assertThat(letter.header("Penstock-Dead-Deliveries")).isEqualTo("2");
        });
    }

    @Test
    void looksAgainAtWaitingMessagesWhenMaxDeliverIsLowered() {
        target("");
        orders("limits", "");
        publish(2);
        worker.answer("-NAK", worker.fetch(2).getFirst());
        worker.put(DEAD + ",\"max_deliver\":1");
        node.loop.advance(SECOND);
        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m1");
    }

    @Test
    void waitsForAFullTargetInOrderAndHoldsDeliveryBack() {
        target(",\"max_msgs\":10,\"discard\":\"new\"");
        orders("workqueue", ",\"max_ack_pending\":-1");
        publish(1_020);
        worker.answerAll("+TERM");
        node.publish("orders.new", "later");
        node.loop.advance(SECOND);
        assertThat(worker.fetch(1)).isEmpty();
        assertThat(worker.status().at("/dead_letters/waiting").asInt()).isEqualTo(1_010);
        assertThat(worker.status().get("stall_detail").asText())
                .contains("stream DEAD refuses: maximum messages exceeded");

        node.checkpoint();
        node.crash();
        node.api("STREAM.UPDATE.DEAD", "{\"name\":\"DEAD\",\"subjects\":[\"dead.>\"],\"discard\":\"new\"}");
        node.loop.advance(3 * SECOND);
        assertThat(payloads(worker.stored("DEAD")))
                .isEqualTo(
                        IntStream.rangeClosed(1, 1_020).mapToObj(i -> "m" + i).toList());
        assertThat(worker.next().payload()).isEqualTo("later");
    }

    @Test
    void knowsARepeatedDeadLetterAfterTheDuplicateWindowAndARestart() {
        orders("workqueue", "");
        publish(1);
        worker.answerAll("+TERM");
        List<Runnable> repeats = new ArrayList<>();
        node.client.subscribe("$JS.API.STREAM.LETTERS.DEAD", request -> {
            String subject = request.subject();
            String reply = request.reply();
            byte[] body = Messages.payload(request);
            repeats.add(() -> node.client.publish(subject, reply, new byte[0], body));
        });
        target(",\"duplicate_window\":100000000");
        node.loop.advance(600 * SECOND);
        node.checkpoint();
        node.crash();
        repeats.getFirst().run();
        node.loop.advance(SECOND);
        assertThat(worker.stored("DEAD")).hasSize(1);
    }

    @Test
    void ignoresAClientThatPosesAsAConsumersLeader() {
        target("");
        ByteWriter body = new ByteWriter(32);
        new LetterRequest.Store(1, "dead.orders", List.of(new LetterRequest.Message(1, new byte[0], new byte[0])))
                .write(body);
        node.client.publish("$JS.API.STREAM.LETTERS.DEAD", "_INBOX.1", new byte[0], body.toBytes());
        node.loop.advance(SECOND);
        assertThat(worker.stored("DEAD")).isEmpty();
    }

    @Test
    void doesNotUseAnotherAccountsStreamOrOneThatWouldDropTheMessage() {
        TestingAccount other = new TestingAccount(node, "B");
        other.api("STREAM.CREATE.DEAD", "{\"name\":\"DEAD\",\"subjects\":[\"dead.>\"]}");
        orders("workqueue", "");
        publish(1);
        worker.answerAll("+TERM");
        assertThat(error(other.api("CONSUMER.STATUS.ORDERS.c", ""))).isEqualTo(10059);
        assertThat(error(other.api("CONSUMER.REDRIVE.ORDERS.c", "{\"all\":true}")))
                .isEqualTo(10059);
        target(",\"retention\":\"interest\"");
        node.loop.advance(2 * SECOND);
        assertThat(worker.status().at("/dead_letters/error").asText()).contains("interest retention and no consumer");
        assertThat(worker.stored("ORDERS")).hasSize(1);
        assertThat(node.stream("B", "DEAD").machine().store().state().messages())
                .isZero();
    }

    @Test
    void keepsAWaitingDeadLetterOverALateAckACumulativeAckAndAReset() {
        orders("limits", ",\"ack_policy\":\"all\"");
        publish(3);
        List<Message> messages = worker.fetch(3);
        worker.answer("+TERM", messages.get(1));
        worker.answer("+ACK", messages.get(1), messages.get(2));
        assertThat(worker.info().get("num_ack_pending").asInt()).isOne();
        worker.api("RESET", "{\"seq\":4}");
        target("");
        node.loop.advance(2 * SECOND);
        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m2");
    }

    @Test
    void countsWhatLeavesTheStreamAndKeepsWhatHasNoSubjectAnyMore() {
        orders("workqueue", "");
        publish(2);
        worker.answerAll("+TERM");
        node.api("STREAM.MSG.DELETE.ORDERS", "{\"seq\":1}");
        worker.put("");
        node.loop.advance(2 * SECOND);
        assertThat(worker.status().get("dead_letters"))
                .hasToString("{\"subject\":\"\",\"waiting\":0,\"stored\":0,\"removed\":1,\"kept\":1}");
        assertThat(payloads(worker.stored("ORDERS"))).containsExactly("m2");
    }

    @Test
    void keepsAnEphemeralConsumerWhileItsDeadLettersWait() {
        orders("limits", ",\"inactive_threshold\":1000000000");
        publish(1);
        worker.answerAll("+TERM");
        node.loop.advance(60 * SECOND);
        target("");
        node.loop.advance(5 * SECOND);
        assertThat(worker.stored("DEAD")).hasSize(1);
        assertThat(error(worker.info())).isEqualTo(10014);
    }

    @Test
    void worksBetweenStreamsInMemoryAcrossARestart() {
        target("");
        node.createStream("ORDERS", "\"subjects\":[\"orders.>\"],\"storage\":\"memory\"");
        worker.put(DEAD);
        for (int life = 1; life <= 2; life++) {
            publish(1);
            worker.answerAll("+TERM");
            assertThat(worker.stored("DEAD")).hasSize(life);
            node.crash();
        }
    }

    @Test
    void refusesLoopsByNamingTheirWay() {
        orders("limits", "");
        assertThat(refusal(worker.put(deadLetters("orders.dead"))))
                .endsWith("own dead letters: orders.dead -> stream ORDERS");
        assertThat(error(worker.put(deadLetters("orders.dead") + ",\"filter_subject\":\"orders.new\"")))
                .isZero();

        node.createStream(
                "R",
                "\"subjects\":[\"r.*\"],\"subject_transform\":{\"src\":\"r.*\",\"dest\":\"t.$1\"},\"republish\":{\"src\":\"t.*\",\"dest\":\"orders.$1\"}");
        assertThat(refusal(worker.put(deadLetters("r.x")))).endsWith("r.x -> stream R -> orders.x -> stream ORDERS");

        target("");
        node.createStream("ALL", "\"sources\":[{\"name\":\"DEAD\"}]");
        assertThat(refusal(new TestingWorker(node, "ALL", "c").put(DEAD))).endsWith("stream DEAD -> stream ALL");

        assertThat(error(worker.put(DEAD))).isZero();
        assertThat(refusal(new TestingWorker(node, "DEAD", "d").put(deadLetters("orders.again"))))
                .endsWith("orders.again -> stream ORDERS -> dead letters on dead.orders -> stream DEAD");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'subject_transforms':[{'src':'live.x'},{'src':'dead.*','dest':'in.$1'}] | in.orders   | true
        'subject_transforms':[{'src':'live.x'},{'src':'dead.*','dest':'in.$1'}] | dead.orders | false
        'subject_transforms':[{'src':'dead.x'}]                                 | >           | false
        'filter_subject':'dead.x'                                               | >           | false
        'external':{'api':'far'}                                                | >           | false
        """)
    void followsASourcesFiltersAndTransformsInSearchOfALoop(String source, String filter, boolean loop) {
        target("");
        node.create("ALL", "'sources':[{'name':'DEAD'," + source + "}]");
        JsonNode answer = new TestingWorker(node, "ALL", "c").put(DEAD + ",\"filter_subject\":\"" + filter + "\"");
        if (loop) {
            assertThat(refusal(answer)).endsWith("stream DEAD -> stream ALL");
        } else {
            assertThat(error(answer)).isZero();
        }
    }

    @Test
    void endsALoopThatALaterChangeMakes() {
        orders("workqueue", "");
        node.api(
                "STREAM.UPDATE.ORDERS",
                "{\"name\":\"ORDERS\",\"subjects\":[\"orders.>\",\"dead.>\"],\"allow_msg_ttl\":true,\"allow_rollup_hdrs\":true,\"retention\":\"workqueue\"}");
        publish(1);
        assertThat(IntStream.range(0, 20)
                        .map(_ -> worker.answerAll("+TERM").size())
                        .sum())
                .isEqualTo(9);
        assertThat(worker.stored("ORDERS"))
                .singleElement()
                .satisfies(m -> assertThat(m.header("Penstock-Dead-Hops")).isEqualTo("8"));
        assertThat(worker.status().at("/dead_letters/kept").asInt()).isOne();
    }

    @Test
    void needsThePermissionToPublishToTheSubject() {
        orders("limits", "");
        node.client.rights = new PublishRights(false, List.of(), List.of("dead.>"));
        assertThat(error(worker.put(DEAD))).as("no change").isZero();
        assertThat(refusal(worker.put(DEAD + ",\"max_deliver\":1")))
                .endsWith("needs the permission to publish to dead.orders");
        assertThat(error(worker.put(deadLetters("mine")))).isZero();
        node.client.rights = PublishRights.ALL;
        node.client.sender = "B";
        assertThat(refusal(worker.put(DEAD))).endsWith("came through an import");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "metadata":{"penstock.dead_letter":"x"}                              | "penstock.dead_letter" is not known
        "metadata":{"Penstock.Key_Token":"1"}                                | "Penstock.Key_Token" is not known
        "metadata":{"penstock.dead_letter_subject":"dead.*"}                 | without wildcards or spaces
        "metadata":{"penstock.dead_letter_subject":"a b"}                    | without wildcards or spaces
        "metadata":{"penstock.dead_letter_subject":""}                       | without wildcards or spaces
        "metadata":{"penstock.dead_letter_subject":"d"},"ack_policy":"none"  | needs ack policy explicit or all
        "metadata":{"penstock.dead_letter_subject":"d"},"mem_storage":true   | mem_storage
        "metadata":{"penstock.key_token":"0"}                                | from 1 to 255, not "0"
        "metadata":{"penstock.key_token":"2.0"}                              | from 1 to 255, not "2.0"
        "metadata":{"penstock.key_token":"1"},"ack_policy":"all"             | needs ack policy explicit
        "metadata":{"penstock.key_token":"3"},"filter_subject":"orders.*"    | is 3, but orders.* has fewer tokens
        "metadata":{"penstock.key_limit":"3"}                                | penstock.key_limit needs penstock.key_token
        "metadata":{"penstock.key_token":"1","penstock.key_limit":"0"}       | from 1 to 1000, not "0"
        "metadata":{"penstock.key_token":"1","penstock.key_limit":"1001"}    | from 1 to 1000, not "1001"
        "metadata":{"penstock.rate":"50"}                                    | such as 50/s or 600/m, not "50"
        """)
    void refusesMetadataWithItsCause(String config, String cause) {
        node.createStream("ORDERS", "\"subjects\":[\"orders.>\"]");
        assertThat(refusal(worker.put(config))).contains(cause);
    }
}
