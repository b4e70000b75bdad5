package io.penstock.jetstream.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingInternalClient;
import io.penstock.jetstream.TestingServer;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.storage.disk.TestingDisk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An account sees one JetStream, on however many loops its streams lie. */
class LoopsTest {
    private static final List<String> STREAMS = List.of("S1", "S2", "S3");

    private final TestingSimNode node = new TestingSimNode();

    private void createStreams() {
        node.start();
        STREAMS.forEach(name -> node.createStream(name, ""));
    }

    @Test
    void streamsAreSpreadOverTheLoopsAndStayThereAfterACrash() {
        createStreams();
        STREAMS.forEach(name -> node.publish(name, "x"));
        node.crash();
        assertThat(STREAMS)
                .extracting(name -> node.stream(name).group().loopContext().index())
                .containsExactly(1, 2, 3);
        STREAMS.forEach(
                name -> assertThat(node.publish(name, "y").get("seq").asInt()).isEqualTo(2));
    }

    @Test
    void namesAndSubjectsAreUniqueOverAllLoops() {
        createStreams();
        assertThat(node.createStream("S2", "\"max_msgs\":1")
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10058);
        assertThat(node.createStream("T", "\"subjects\":[\"S3\"]")
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10065);
    }

    @Test
    void listsAndAccountInfoWaitForEarlierPublishesOnEveryLoop() {
        createStreams();
        node.logOf("S3").hold();
        Inbox list = node.inbox();
        Inbox info = node.inbox();
        STREAMS.forEach(name -> node.send(name, null, "x"));
        node.send("$JS.API.STREAM.LIST", list.subject, "");
        node.send("$JS.API.INFO", info.subject, "");
        node.loop.runAll();
        assertThat(list.messages).isEmpty();

        node.logOf("S3").release();
        node.loop.runAll();
        JsonNode streams = TestingSimNode.json(list.take()).get("streams");
        assertThat(streams).extracting(s -> s.at("/config/name").asText()).containsExactlyElementsOf(STREAMS);
        assertThat(streams).extracting(s -> s.at("/state/messages").asInt()).containsOnly(1);
        assertThat(TestingSimNode.json(info.take()).get("storage").asLong())
                .isEqualTo(3 * streams.at("/0/state/bytes").asLong());
    }

    @Test
    void requestsSentWithoutWaitingAreAnsweredInOrder() {
        node.start();
        Inbox replies = node.inbox();
        node.send("$JS.API.STREAM.CREATE.S", replies.subject, "{\"name\":\"S\"}");
        node.send(
                "$JS.API.CONSUMER.CREATE.S.c",
                replies.subject,
                "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\"}}");
        node.send("$JS.API.STREAM.DELETE.S", replies.subject, "");
        node.send("$JS.API.STREAM.PURGE.S", replies.subject, "");
        node.loop.runAll();
        assertThat(replies.messages)
                .extracting(m -> TestingSimNode.json(m).at("/error/err_code").asInt())
                .containsExactly(0, 0, 0, 10059);
    }

    @Test
    void aLogThatWaitsForOneAccountHoldsUpNoRequestOfAnother() {
        createStreams();
        TestingInternalClient other = new TestingInternalClient("B");
        node.hosts.enable("B", other, TestingSimNode.UNLIMITED);
        List<Message> replies = new ArrayList<>();
        other.subscribe("reply", m -> replies.add(Message.of(m)));
        node.loop.runAll();
        other.publish(
                "$JS.API.STREAM.CREATE.T", "reply", new byte[0], "{\"name\":\"T\"}".getBytes(StandardCharsets.UTF_8));
        node.loop.runAll();
        assertThat(node.stream("B", "T").group()).isSameAs(node.stream("S1").group());

        node.logOf("S1").hold();
        node.send("S1", null, "x");
        node.loop.runAll();
        other.publish("$JS.API.STREAM.INFO.T", "reply", new byte[0], new byte[0]);
        other.publish("$JS.API.STREAM.LIST", "reply", new byte[0], new byte[0]);
        node.loop.runAll();
        assertThat(replies)
                .hasSize(3)
                .allMatch(reply ->
                        !reply.payload().contains("S1") && !reply.payload().contains("error"));
    }

    @Test
    void aStoreWrittenWithThreeLoopsOpensWholeWithOneAndAgainWithThree() throws Exception {
        TestingDisk disk = new TestingDisk();
        int sequence = 0;
        for (int loops : new int[] {3, 1, 3}) {
            sequence++;
            try (TestingServer server = new TestingServer(disk, loops)) {
                for (String name : STREAMS) {
                    assertThat(server.request("$JS.API.STREAM.CREATE." + name, "{\"name\":\"" + name + "\"}")
                                    .get("error"))
                            .isNull();
                    assertThat(server.request(name, "x").get("seq").asInt()).isEqualTo(sequence);
                }
            }
            assertThat(disk.isDirectory(TestingServer.STORE.resolve("streams-2")))
                    .isTrue();
        }
    }

    @Test
    void oneOfANodesSoloLogsTakesAStreamAndKeepsItOverARestart() {
        TestingSimCluster nodes = new TestingSimCluster(5);
        for (String name : STREAMS) {
            nodes.create(name, "\"subjects\":[\"" + name + "\"]");
            nodes.publish(name, "x", "first");
            nodes.move(name, "solo:n1");
            nodes.cluster.runUntil(() -> !nodes.moving(name), 60 * TestingSimCluster.SECOND);
        }
        nodes.crash("n1", true);
        nodes.restart("n1");
        STREAMS.forEach(
                name -> assertThat(nodes.publish(name, "y", "second").get("seq").asInt())
                        .isEqualTo(2));
        assertThat(nodes.nodes.get("n1").hosts.groups().solo().all())
                .extracting(group -> group.streams().all().size())
                .containsExactly(2, 1);
    }
}
