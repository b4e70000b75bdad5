package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The origin's side of mirrors and sources. */
class SourcingConsumerTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String MIRROR = """
        {"stream_name":"S","config":{"name":"JS_MIRROR_x","deliver_subject":"%s","direct":true,"sourcing":true,
         "ack_policy":"none","ack_wait":79200000000000,"max_deliver":1,"flow_control":true,
         "idle_heartbeat":1000000000,"inactive_threshold":10000000000%s}}""";

    private final TestingSimNode node = new TestingSimNode().start();

    private Message mirror(String deliver, String more, String... headers) {
        return node.request("$JS.API.CONSUMER.CREATE.S", MIRROR.formatted(deliver, more), headers);
    }

    private void fill(String retention, int messages) {
        node.createStream("S", "\"subjects\":[\"s.>\"],\"max_consumers\":1,\"retention\":\"" + retention + "\"");
        IntStream.range(0, messages).forEach(i -> node.send("s.a", null, "m" + i));
        node.loop.runAll();
    }

    private long stored() {
        return node.stream("S").machine().store().state().messages();
    }

    private void answer(Message request, long upTo) {
        node.send(request.reply(), null, "", "Nats-Last-Consumer", "" + upTo, "Nats-Last-Stream", "" + upTo);
        node.loop.advance(SECOND / 50);
    }

    @Test
    void givesEachRequestOnALimitsStreamAConsumerThatIsNotListed() {
        fill("limits", 1);
        JsonNode first = TestingSimNode.json(mirror("to.a", ""));
        JsonNode second = TestingSimNode.json(mirror("to.b", ""));
        assertThat(first.get("name").asText())
                .matches("JS_MIRROR_x-\\w{8}")
                .isNotEqualTo(second.get("name").asText());
        assertThat(first.at("/config/ack_policy").asText()).isEqualTo("none");
        assertThat(error(node.createConsumer("S", "own", ""))).isZero();
        assertThat(node.api("CONSUMER.NAMES.S", "").get("consumers")).hasToString("[\"own\"]");
        assertThat(node.api("CONSUMER.LIST.S", "").get("total").asInt()).isOne();
    }

    @Test
    void tellsTheStreamsIdentityAndRefusesThatOfAnEarlierStream() {
        fill("workqueue", 0);
        String identity = mirror("to.a", "").header("Nats-Stream-Identity");
        assertThat(identity).hasSize(8);
        String reset = "$JS.API.CONSUMER.RESET.S.JS_MIRROR_x";
        assertThat(node.request(reset, "").headers()).isEmpty();
        assertThat(node.request(reset, "", "Nats-Stream-Identity", "").header("Nats-Stream-Identity"))
                .isEqualTo(identity);
        node.api("STREAM.DELETE.S", "");
        node.loop.advance(SECOND);
        fill("workqueue", 0);
        assertThat(error(TestingSimNode.json(mirror("to.a", "", "Nats-Stream-Identity", identity))))
                .isEqualTo(10225);
    }

    @Test
    void removesFromAWorkQueueOnlyWhatFlowControlAcknowledges() {
        fill("workqueue", 1_500);

        JsonNode config = TestingSimNode.json(mirror("to.a", "")).get("config");
        assertThat(config.get("durable_name").asText()).isEqualTo("JS_MIRROR_x");
        assertThat(config.get("ack_policy").asText()).isEqualTo("flow_control");
        assertThat(config.at("/metadata/_nats.req.level").asText()).isEqualTo("4");

        Inbox inbox = node.inbox("to.a");
        assertThat(inbox.messages).hasSize(1_001);
        assertThat(inbox.messages.getLast().status()).isEqualTo("100 FlowControl Request");
        node.answer(inbox.messages.getFirst(), null, "+ACK");
        Message request = inbox.messages.getLast();
        node.loop.advance(60 * SECOND);
        assertThat(stored()).isEqualTo(1_500);
        assertThat(inbox.messages.getLast().header("Nats-Consumer-Stalled")).isEqualTo(request.reply());
        assertThat(inbox.messages).filteredOn(m -> m.status().isEmpty()).hasSize(1_000);

        answer(request, 1_000);
        assertThat(stored()).isEqualTo(500);
        node.loop.advance(SECOND);
        answer(inbox.messages.getLast(), 1_200);
        assertThat(stored()).isEqualTo(300);

        inbox.close();
        JsonNode again =
                TestingSimNode.json(mirror("to.b", ",\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":1400"));
        assertThat(again.at("/delivered/stream_seq").asLong()).isEqualTo(1_200);
        assertThat(node.inbox("to.b").take().reply()).startsWith("$JS.ACK.S.JS_MIRROR_x.1.1201.1.");
    }

    @Test
    void acknowledgesNothingEarlierWhenADeliveredMessageExpiresOrIsDeleted() {
        node.createStream("S", "\"subjects\":[\"s\"],\"retention\":\"workqueue\",\"allow_msg_ttl\":true");
        mirror("to.a", "");
        Inbox inbox = node.inbox("to.a");
        node.publish("s", "kept");
        node.publish("s", "deleted");
        node.publish("s", "expired", "Nats-TTL", "2s");
        node.loop.advance(SECOND);
        assertThat(inbox.messages).filteredOn(m -> m.status().isEmpty()).hasSize(3);

        node.api("STREAM.MSG.DELETE.S", "{\"seq\":2}");
        node.loop.advance(5 * SECOND);

        assertThat(stored()).isOne();
        inbox.close();
        mirror("to.b", "");
        assertThat(node.inbox("to.b").take().reply()).startsWith("$JS.ACK.S.JS_MIRROR_x.1.1.1.");
    }

    @Test
    void keepsAWorkQueuesMessageUntilItsWorkerAndItsMirrorHaveIt() {
        fill("workqueue", 5);
        TestingWorker worker = new TestingWorker(node, "S", "worker");
        worker.put("");
        mirror("to.a", "");
        worker.answer("+ACK", worker.next());
        assertThat(stored()).isEqualTo(5);
        Inbox inbox = node.inbox("to.a");
        node.loop.advance(SECOND);
        answer(inbox.messages.getLast(), 2);
        assertThat(stored()).isEqualTo(4);
        List<Message> next = worker.fetch(3);
        worker.answer("+ACK", next.get(0), next.get(2));
        assertThat(TestingWorker.payloads(worker.stored("S"))).containsExactly("m2", "m3", "m4");

        node.api("CONSUMER.DELETE.S.JS_MIRROR_x", "");
        assertThat(TestingWorker.payloads(worker.stored("S"))).containsExactly("m2", "m4");
    }

    @Test
    void refusesWhatFlowControlAcksCanNotHave() {
        fill("limits", 0);
        String push = "\"ack_policy\":\"flow_control\",\"deliver_subject\":\"to\"";
        assertThat(error(node.createConsumer("S", "c", "\"ack_policy\":\"flow_control\"")))
                .isEqualTo(10218);
        assertThat(error(node.createConsumer("S", "c", push + ",\"max_ack_pending\":-1")))
                .isEqualTo(10220);
        assertThat(error(node.createConsumer("S", "c", push + ",\"ack_wait\":1000")))
                .isEqualTo(10221);
        assertThat(error(node.createConsumer("S", "c", push + ",\"max_deliver\":3")))
                .isEqualTo(10222);
        assertThat(node.createConsumer("S", "c", push)
                        .at("/config/idle_heartbeat")
                        .asLong())
                .isEqualTo(SECOND);
    }

    @Test
    void boundsTheConsumersThatLimitsDoNotCount() {
        fill("limits", 0);
        Inbox replies = node.inbox();
        IntStream.range(0, 70)
                .forEach(i -> node.send("$JS.API.CONSUMER.CREATE.S", replies.subject, MIRROR.formatted("to", "")));
        node.loop.runAll();
        assertThat(replies.messages)
                .filteredOn(m -> error(TestingSimNode.json(m)) == 10026)
                .hasSize(6);
        assertThat(node.stream("S").machine().consumers()).hasSize(64);
    }

    @Test
    void writesALongCumulativeAckInStepsAndAnswersAfterTheLast() {
        fill("interest", 0);
        node.createConsumer("S", "c", "\"ack_policy\":\"all\",\"max_ack_pending\":-1,\"deliver_subject\":\"to\"");
        Inbox inbox = node.inbox("to");
        fill("interest", 3_500);
        node.loop.advance(SECOND);
        long before = node.log.appliedIndex();
        List<Long> storedAtAnswer = new ArrayList<>();
        node.client.subscribe("answer", _ -> storedAtAnswer.add(stored()));
        node.send(inbox.messages.get(3_399).reply(), "answer", "+ACK");
        node.loop.runAll();
        assertThat(storedAtAnswer).containsExactly(100L);
        assertThat(node.log.appliedIndex() - before).isEqualTo(4);
    }

    private static String metadata(String fields) {
        return (",'metadata':{" + fields + "}").replace('\'', '"');
    }

    private void changeToInterest() {
        assertThat(error(node.update("S", "'subjects':['s.>'],'max_consumers':1,'retention':'interest'")))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'_nats.mirror.acc':'B'", "'_nats.src.acc':'A','_nats.src.domain':'edge'"})
    void aChangeToInterestKeepsWhatAnAbsentCopyOfAnotherAccountOrDomainLacks(String copy) {
        fill("limits", 1);
        mirror("to.a", metadata(copy));
        node.loop.advance(60 * SECOND);
        mirror("to.b", metadata(copy) + ",\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":2");
        node.loop.advance(60 * SECOND);
        assertThat(node.stream("S").machine().consumers()).hasSize(1);
        node.crash();
        node.loop.advance(60 * SECOND);
        node.publish("s.a", "missed");
        changeToInterest();
        assertThat(error(TestingSimNode.json(mirror("to.c", metadata(copy))))).isZero();
        assertThat(node.inbox("to.c").take().payload()).isEqualTo("missed");
    }

    @Test
    void keepsNothingForADeletedCopy() {
        fill("limits", 1);
        mirror("to.a", metadata("'_nats.mirror.acc':'B'"));
        node.api("CONSUMER.DELETE.S.JS_MIRROR_x", "");
        changeToInterest();
        assertThat(stored()).isZero();
    }

    @Test
    void aBucketsReadersNeitherDisplaceNorReplaceAnAbsentCopy() {
        fill("limits", 1);
        String copy = "'_nats.mirror.acc':'B'";
        mirror("to.a", metadata(copy));
        node.loop.advance(60 * SECOND);
        String readers = MIRROR.formatted("to.r", metadata(copy + ",'_nats.watcher.owner':'r'"));
        IntStream.range(0, 64)
                .forEach(_ -> assertThat(error(node.api("CONSUMER.CREATE.S", readers)))
                        .isZero());
        assertThat(error(node.api("CONSUMER.CREATE.S", readers))).isEqualTo(10026);
        assertThat(error(node.api(
                        "CONSUMER.CREATE.S", MIRROR.formatted("to.b", "").replace("_x", "_y"))))
                .isZero();
        node.loop.advance(60 * SECOND);
        assertThat(node.stream("S").machine().consumers())
                .extracting(consumer -> consumer.config().deliverSubject())
                .containsExactly("to.a");
    }

    @Test
    void anAbsentCopyGivesWayAtTheBound() {
        fill("limits", 1);
        String request = MIRROR.formatted("to.a", metadata("'_nats.mirror.acc':'B'"));
        IntStream.range(0, 64).forEach(i -> node.api("CONSUMER.CREATE.S", request.replace("_x", "_" + i)));
        node.loop.advance(60 * SECOND);
        assertThat(error(node.api("CONSUMER.CREATE.S", request))).isEqualTo(10026);
        assertThat(error(node.api("CONSUMER.CREATE.S", request))).isZero();
        assertThat(node.stream("S").machine().consumers()).hasSize(64);
    }
}
