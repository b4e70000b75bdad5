package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.NatsHash;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A source against an origin that the test plays by hand, as an older, slow or broken server would answer. */
class SourceProtocolTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingSimNode.Inbox api = node.inbox("far.API.>");
    private String deliver;

    @BeforeEach
    void source() {
        node.createStream(
                "T",
                json(
                        "'sources':[{'name':'O','filter_subject':'o.*','external':{'api':'far.API','deliver':'far.in'}}]"));
    }

    private void answer(Message request, String body) {
        node.answer(request, null, json(body));
    }

    private void accept(Message request) {
        JsonNode config = TestingSimNode.json(request).get("config");
        deliver = config.get("deliver_subject").asText();
        answer(
                request,
                "{'name':'c','config':{'deliver_subject':'" + deliver + "'},'delivered':{'stream_seq':"
                        + Math.max(0, config.path("opt_start_seq").asLong() - 1) + "}}");
    }

    private void deliver(long sequence, long consumerSequence, byte[] payload) {
        node.client.deliver(
                deliver,
                "o.a",
                "$JS.ACK.hub.hash.O.c.1." + sequence + "." + consumerSequence + ".1.0",
                new byte[0],
                payload);
    }

    private void deliver(long sequence, long consumerSequence) {
        deliver(sequence, consumerSequence, Long.toString(sequence).getBytes(StandardCharsets.UTF_8));
        node.loop.runAll();
    }

    private void control(String reply, String lines) {
        node.client.publish(
                deliver,
                reply,
                Headers.status(reply == null ? "100 Idle Heartbeat" : "100 FlowControl Request", lines),
                new byte[0]);
        node.loop.runAll();
    }

    /** Lets a tick pass, and answers where the request that it brings begins. */
    private long nextStart() {
        node.loop.advance(SECOND / 4);
        Message request = api.take();
        accept(request);
        return TestingSimNode.json(request).at("/config/opt_start_seq").asLong();
    }

    @Test
    void stepsDownToWhatAnOlderServerUnderstands() {
        Message fifth = api.take();
        assertThat(fifth.subject()).matches("far\\.API\\.CONSUMER\\.CREATE\\.O\\.JS_SRC_\\w{8}\\.o\\.\\*");
        assertThat(fifth.headers())
                .isEqualTo("NATS/1.0\r\nNats-Required-Api-Level: 5\r\nNats-Stream-Identity: \r\n\r\n");
        answer(fifth, "{'error':{'code':412,'err_code':10185}}");
        Message fourth = api.take();
        assertThat(fourth.headers()).isEqualTo("NATS/1.0\r\nNats-Required-Api-Level: 4\r\n\r\n");
        answer(fourth, "{'error':{'code':400,'err_code':10025}}");
        Message plain = api.take();
        assertThat(plain.headers()).isEmpty();
        assertThat(plain.payload())
                .doesNotContain("sourcing")
                .containsPattern("JS_SRC_\\w{8}_\\w{8}")
                .contains("far.in.S.");
        accept(plain);
        deliver(7, 1);
        assertThat(Stored.header(Stored.messages(node.stream("T")).getFirst(), "Nats-Stream-Source"))
                .isEqualTo("O:" + NatsHash.of("far.API") + " 7 o.* > o.a");
    }

    @Test
    void takesAConsumerOfItsOwnFromAServerThatIgnoresSourcing() {
        Message first = api.take();
        String name = TestingSimNode.json(first).at("/config/name").asText();
        answer(first, "{'name':'" + name + "','config':{'deliver_subject':'old'},'delivered':{'stream_seq':5}}");

        assertThat(api.messages).hasSize(2);
        assertThat(api.messages.getLast().subject()).isEqualTo("far.API.CONSUMER.DELETE.O." + name);
        assertThat(api.messages.getFirst().payload()).doesNotContain("sourcing").contains(name + "_");
        accept(api.messages.getFirst());
        deliver(1, 1);
        assertThat(Stored.payloads(node.stream("T"))).containsExactly("1");
    }

    @Test
    void asksAgainFromItsPositionWhenADeliveryOrTheLastOneIsLost() {
        accept(api.take());
        deliver(1, 1);
        deliver(3, 3);
        assertThat(nextStart()).isEqualTo(2);
        deliver(2, 1);
        control(null, "Nats-Last-Consumer: 2\r\n");
        assertThat(nextStart()).isEqualTo(3);
        assertThat(Stored.payloads(node.stream("T"))).containsExactly("1", "2");
    }

    @Test
    void answersFlowControlAfterTheCommitAndOnlyOnItsSubjects() {
        TestingSimNode.Inbox flow = node.inbox("$JS.FC.O.c.x");
        TestingSimNode.Inbox other = node.inbox("orders.new");
        accept(api.take());
        node.logOf("T").hold();
        deliver(5, 1);
        control("$JS.FC.O.c.x", "");
        assertThat(flow.messages).isEmpty();
        node.logOf("T").release();
        node.loop.runAll();
        assertThat(flow.take().headers()).isEqualTo("NATS/1.0\r\nNats-Last-Consumer: 1\r\nNats-Last-Stream: 5\r\n\r\n");
        control("orders.new", "");
        assertThat(other.messages).isEmpty();
    }

    @Test
    void reportsAnswersToFlowControlThatDoNotArrive() {
        accept(api.take());
        for (int i = 0; i < 5; i++) {
            control(null, "Nats-Consumer-Stalled: $JS.FC.O.c.x\r\n");
        }
        assertThat(error(node.api("STREAM.INFO.T", "").at("/sources/0"))).isEqualTo(10228);
        deliver(1, 1);
        assertThat(error(node.api("STREAM.INFO.T", "").at("/sources/0"))).isZero();
    }

    @Test
    void waitsLongerForAnOriginThatAnswersLate() {
        for (int round = 0; round < 2; round++) {
            Message request = api.messages.getLast();
            node.loop.advance(2 * SECOND);
            accept(request);
        }
        deliver(1, 1);
        assertThat(Stored.payloads(node.stream("T"))).containsExactly("1");
    }

    @Test
    void holdsABoundedAmountOfAnOriginThatIgnoresFlowControl() {
        accept(api.take());
        node.logOf("T").hold();
        byte[] payload = new byte[1 << 20];
        for (int i = 1; i <= 100; i++) {
            deliver(i, i, payload);
        }
        assertThat(node.hosts.accounts().get("A").memory().bytes()).isBetween(1L << 20, 50L << 20);
        node.logOf("T").release();
        node.loop.runAll();
        assertThat(nextStart())
                .isEqualTo(node.stream("T").machine().store().state().messages() + 1)
                .isBetween(2L, 50L);
    }

    @Test
    void ignoresWhatIsNoDeliveryOfItsConsumer() {
        accept(api.take());
        for (String reply : List.of(
                "_INBOX.x",
                "$JS.ACK.O.other.1.1.1.1.0",
                "$JS.ACK.O.c.1.x.1.1.0",
                "$JS.ACK.O.c.1.9223372036854775807.1.1.0",
                "$JS.ACK.")) {
            node.send(deliver, reply, "forged");
        }
        deliver(1, 1);
        assertThat(Stored.payloads(node.stream("T"))).containsExactly("1");
    }

    @Test
    void leavesOutWhatAnExternalOriginSendsBeyondTheFilter() {
        accept(api.take());
        node.client.deliver(deliver, "other.a", "$JS.ACK.hub.hash.O.c.1.1.1.1.0", new byte[0], new byte[] {'x'});
        deliver(2, 2);
        assertThat(Stored.payloads(node.stream("T"))).containsExactly("2");
    }

    @Test
    void asksInTheFirstTickAfterTheOriginIsBack() {
        api.close();
        for (int ticksAway = 12; ticksAway < 16; ticksAway++) {
            node.loop.advance(ticksAway * SECOND / 4);
            TestingSimNode.Inbox back = node.inbox("far.API.>");
            node.loop.advance(SECOND / 4);
            assertThat(back.messages).hasSize(1);
            back.close();
        }
    }

    @Test
    void aMirrorPassesMessagesThatWereDeletedFromTheEndOfItsOrigin() {
        TestingSimNode.Inbox near = node.inbox("near.API.>");
        node.createStream("M", json("'mirror':{'name':'O','external':{'api':'near.API','deliver':'near.in'}}"));
        accept(near.take());
        deliver(1, 1);
        control(null, "Nats-Last-Consumer: 0\r\nNats-Last-Stream: 9\r\n");
        control(null, "Nats-Last-Consumer: 1\r\nNats-Last-Stream: 4\r\n");
        assertThat(node.stream("M").machine().store().state().lastSequence()).isEqualTo(4);
        deliver(5, 2);
        assertThat(Stored.payloads(node.stream("M"))).containsExactly("1", "5");
    }

    @Test
    void waitsMinutesOnASlowLinkButNotOnOneThatIsDown() {
        accept(api.take());
        node.loop.advance(170 * SECOND);
        deliver(1, 1);
        assertThat(Stored.payloads(node.stream("T"))).containsExactly("1");
        api.close();
        node.loop.advance(3 * SECOND);
        TestingSimNode.Inbox back = node.inbox("far.API.>");
        node.loop.advance(SECOND);
        assertThat(back.messages).hasSize(1);
    }

    @Test
    void keepsASilentConsumerUntilAnAnswerOvertakesIt() {
        accept(api.take());
        for (int i = 1; i <= 3; i++) {
            node.loop.advance(5 * SECOND / 2);
            deliver(i, i);
            Message probe = api.take();
            assertThat(probe.payload()).isEqualTo(json("{'stream_name':'','config':{}}"));
            answer(probe, "{'error':{'code':400,'err_code':10056}}");
        }
        assertThat(Stored.payloads(node.stream("T"))).containsExactly("1", "2", "3");

        node.loop.advance(2 * SECOND);
        answer(api.take(), "{'error':{'code':400,'err_code':10056}}");
        assertThat(nextStart()).isEqualTo(4);
    }
}
