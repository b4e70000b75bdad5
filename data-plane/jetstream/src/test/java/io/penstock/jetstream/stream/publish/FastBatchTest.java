package io.penstock.jetstream.stream.publish;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.RequestId;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.config.BatchLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fast batches under crashes, leader changes, moves and bounds. Their answers are compared with nats-server's on the wire. */
class FastBatchTest {
    private static final String ALLOWED = "\"allow_batched\":true";

    private final TestingSimNode node = new TestingSimNode();

    private static String reply(String id, long sequence, int operation) {
        return "i." + id + ".10.fail." + sequence + "." + operation + ".$FI";
    }

    private JsonNode send(String stream, String id, long sequence, int operation) {
        Inbox inbox = node.inbox("i.>");
        node.send(stream, reply(id, sequence, operation), "x");
        node.loop.runAll();
        inbox.close();
        return TestingSimNode.json(inbox.take());
    }

    @Test
    void storesNothingBehindARefusalAlsoWhenTheLogIsReplayed() {
        node.start().createStream("S", ALLOWED);
        for (int i = 1; i <= 20; i++) {
            String expected = i == 13 ? "None" : Integer.toString(i - 1);
            node.send("S", reply("b", i, i == 1 ? 0 : 1), "m" + i, "Nats-Expected-Last-Sequence", expected);
        }
        node.loop.runAll();
        assertThat(node.stream("S").waiting()).isZero();
        node.crash();
        assertThat(node.api("STREAM.INFO.S", "").at("/state/last_seq").asInt()).isEqualTo(12);
    }

    @Test
    void holdsOnlyThePublishesOfTheBatchsConnection() {
        node.start().createStream("S", ALLOWED);
        node.send("S", reply("a", 1, 0), "a1", "Batcher", "1");
        node.send("S", reply("a", 2, 1), "a2", "Batcher", "1");
        node.send("S", null, "plain", "Batcher", "1");
        node.send("S", reply("a", 3, 1), "a3", "Batcher", "1");
        node.send("S", reply("b", 1, 0), "b1", "Batcher", "1");
        node.send("S", reply("a", 4, 1), "refused", "Batcher", "1", "Nats-Expected-Last-Sequence", "99");
        node.send("S", reply("a", 5, 1), "a5", "Batcher", "1");
        node.send("S", null, "last", "Batcher", "1");
        node.send("S", null, "other");
        node.send("S", null, "other batcher", "Batcher", "2");

        assertThat(node.api("STREAM.INFO.S", "").at("/state/last_seq").asInt()).isEqualTo(8);
        assertThat(node.payloads("S"))
                .containsExactly("a1", "other", "other batcher", "a2", "plain", "a3", "b1", "last");
        assertThat(node.stream("S").waiting()).isZero();
    }

    @Test
    void forgetsABatchThatIsIdleOrNoLongerAllowed() {
        node.start().createStream("S", ALLOWED);
        send("S", "b", 1, 0);
        node.loop.advance(9 * SECOND);
        assertThat(send("S", "b", 1, 4).path("type").asText()).isEqualTo("ack");
        node.loop.advance(9 * SECOND);
        assertThat(send("S", "b", 2, 1)).isNull();
        node.loop.advance(11 * SECOND);
        assertThat(error(send("S", "b", 3, 1))).isEqualTo(10208);

        send("S", "c", 1, 0);
        node.api("STREAM.UPDATE.S", "{\"name\":\"S\"}");
        assertThat(error(send("S", "c", 2, 1))).isEqualTo(10205);
    }

    @Test
    void boundsOpenBatchesOfAStreamAndOfAnAccount() {
        node.start();
        List.of("A", "B", "C").forEach(name -> node.createStream(name, ALLOWED));
        for (int i = 0; i < 1_000; i++) {
            assertThat(error(send("A", "b" + i, 1, 0))).isZero();
        }
        assertThat(error(send("A", "more", 1, 0))).isEqualTo(10211);
        for (int i = 1_000; i < BatchLimits.FAST_PER_ACCOUNT; i++) {
            assertThat(error(send("B", "b" + i, 1, 0))).isZero();
        }
        assertThat(error(send("C", "more", 1, 0))).isEqualTo(10211);
        send("A", "b0", 2, 3);
        assertThat(error(send("C", "more", 1, 0))).isZero();
        node.api("STREAM.DELETE.B", "");
        assertThat(error(send("C", "again", 1, 0))).isZero();
    }

    @Test
    void boundsOpenBatchesOfTheNode() {
        node.options = node.options.toBuilder()
                .batches(BatchLimits.DEFAULT.withFast(0, 1))
                .build();
        node.start().createStream("S", ALLOWED);
        send("S", "a", 1, 0);
        assertThat(error(send("S", "b", 1, 0))).isEqualTo(10211);
        node.loop.advance(11 * SECOND);
        assertThat(error(send("S", "b", 1, 0))).isZero();
    }

    /** A stream refuses a numbered publish once a later one of the same sender is stored. */
    @Test
    void aHeldPublishIsNotOvertakenByAnotherConnectionOfItsSender() {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "");
        cluster.awaitGroups(3);
        cluster.create("S", 3, ALLOWED);
        cluster.nodes.run(SECOND);
        TestingSender sender = new TestingSender(
                cluster, cluster.info("S").at("/cluster/leader").asText(), 1);
        byte[] marked = TestingSimNode.headers("Batcher", "1");
        List<TestingSender.Sent> plain = new ArrayList<>();
        for (int i = 1; i <= 30; i++) {
            sender.request(
                    RequestId.Kind.BATCH,
                    new TestingMessage("S.a", reply("b", i, i == 1 ? 0 : 1), marked, new byte[1]));
            if (i % 3 == 0) {
                plain.add(sender.publish("own", "Batcher", "1"));
                plain.add(sender.publish("other"));
            }
        }
        for (int i = 0; i < 200; i++) {
            sender.step();
            cluster.nodes.run(SECOND / 100);
        }

        assertThat(plain)
                .map(sent -> String.join(",", sent.answers).replaceAll(".*\"seq\": ?(\\d+).*", "$1"))
                .containsExactly(IntStream.rangeClosed(1, 50)
                        .filter(sequence -> sequence % 5 == 4 || sequence % 5 == 0)
                        .mapToObj(Integer::toString)
                        .toArray(String[]::new));
    }

    /** Odd seeds lose the leader, even ones move the stream, while publishes are held. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void heldPublishesKeepTheirOrderWhenTheirBatchIsInterrupted(long seed) {
        TestingMembers cluster = new TestingMembers(seed, 3, 3, "").withSoloStreams();
        cluster.awaitGroups(3);
        cluster.create("S", 3, ALLOWED);
        String leader = cluster.info("S").at("/cluster/leader").asText();
        byte[] headers = TestingSimNode.headers("Batcher", "1");
        for (int i = 1, sequence = 0; i <= 1_000; i++) {
            String reply = i % 5 == 0 ? "i.plain" : reply("b", ++sequence, i == 1 ? 0 : 1);
            cluster.client.publish("S.a", reply, headers, Integer.toString(i).getBytes(StandardCharsets.UTF_8));
            cluster.nodes.run(i % 20 == 0 ? SECOND / 20 : 0);
            if (i == 219 && seed % 2 == 1) {
                cluster.crash(leader, true);
            } else if (i == 219) {
                cluster.update("S", 1, "S.>", ALLOWED);
            }
        }
        cluster.nodes.run(5 * SECOND);

        List<Integer> stored = new ArrayList<>();
        for (long seq = cluster.info("S").at("/state/last_seq").asLong(); seq > 0; seq--) {
            JsonNode message = cluster.api("STREAM.MSG.GET.S", "{\"seq\":" + seq + "}");
            byte[] data = Base64.getDecoder().decode(message.at("/message/data").asText());
            stored.addFirst(Integer.valueOf(new String(data, StandardCharsets.UTF_8)));
        }
        assertThat(stored).hasSizeGreaterThan(150).isSorted().doesNotHaveDuplicates();
    }

    /** Odd seeds lose the leader in the middle of the batch, even ones move the stream to another group. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void anInterruptedBatchLeavesAPrefixWithAllThatWasAcknowledged(long seed) {
        TestingMembers cluster = new TestingMembers(seed, 3, 3, "").withSoloStreams();
        cluster.awaitGroups(3);
        cluster.create("S", 3, ALLOWED);
        String leader = cluster.info("S").at("/cluster/leader").asText();
        List<JsonNode> answers = new ArrayList<>();
        cluster.client.subscribe("i.>", m -> answers.add(TestingSimNode.json(Message.of(m))));
        for (int i = 1; i <= 600; i++) {
            byte[] body = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
            cluster.client.publish("S.a", reply("b", i, i == 1 ? 0 : 1), TestingSimNode.headers(), body);
            cluster.nodes.run(i < 300 ? SECOND / 2_000 : SECOND / 20);
            if (i == 290 + seed && seed % 2 == 1) {
                cluster.crash(leader, true);
            } else if (i == 290 + seed) {
                cluster.update("S", 1, "S.>", ALLOWED);
            }
        }
        cluster.nodes.run(5 * SECOND);

        long acknowledged = answers.stream()
                .filter(answer -> answer != null && answer.path("type").asText().equals("ack"))
                .mapToLong(answer -> answer.path("seq").asLong())
                .max()
                .orElseThrow();
        long stored = cluster.info("S").at("/state/last_seq").asLong();
        assertThat(acknowledged).isGreaterThan(100).isLessThanOrEqualTo(stored);
        assertThat(error(answers.getLast())).isEqualTo(10208);
        JsonNode last = cluster.api("STREAM.MSG.GET.S", "{\"seq\":" + stored + "}");
        assertThat(Base64.getDecoder().decode(last.at("/message/data").asText()))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(Long.toString(stored));
    }
}
