package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.TestingAccount;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingRouter;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.config.JetStreamOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An account that grows a stream past its share of the heap is refused, another goes on, and the first gets free again. */
class StreamMemoryTest {

    private static final long BUDGET = 2 << 20;
    private static final long SECOND = 1_000_000_000L;
    private static final String REASON = "share of the server's memory";

    /** What grows with each message. */
    enum Growth {
        MEMORY_STREAM("\"storage\":\"memory\""),
        SUBJECTS("\"storage\":\"file\""),
        MESSAGE_IDS("\"max_msgs\":1,\"duplicate_window\":" + 60 * SECOND);

        private final String config;

        Growth(String config) {
            this.config = config;
        }

        void publish(InternalClient client, int n, String reply) {
            String unique = n + "-".repeat(500);
            client.publish(
                    this == SUBJECTS ? "S." + unique : "S.k",
                    reply,
                    this == MESSAGE_IDS ? TestingSimNode.headers("Nats-Msg-Id", unique) : TestingSimNode.headers(),
                    new byte[this == MEMORY_STREAM ? 1_000 : 1]);
        }
    }

    /** Publishes until the first refusal, and answers its text. */
    private static String fill(Growth growth, InternalClient client, Runnable run) {
        List<JsonNode> refusals = new ArrayList<>();
        client.subscribe("acks", m -> {
            JsonNode ack = TestingSimNode.json(TestingSimNode.Message.of(m));
            if (ack.has("error")) {
                refusals.add(ack);
            }
        });
        for (int n = 1; n <= 30_000 && refusals.isEmpty(); n++) {
            growth.publish(client, n, "acks");
            if (n % 20 == 0) {
                run.run();
            }
        }
        assertThat(refusals).isNotEmpty();
        assertThat(error(refusals.getFirst())).isEqualTo(10023);
        return refusals.getFirst().at("/error/description").asText();
    }

    private static TestingSimNode node() {
        TestingSimNode node = new TestingSimNode();
        node.options = JetStreamOptions.builder(Path.of("unused"), "n1")
                .memoryBudget(BUDGET)
                .build();
        return node.start();
    }

    @ParameterizedTest
    @EnumSource(Growth.class)
    void onOneNode(Growth growth) {
        TestingSimNode node = node();
        node.createStream("S", "\"subjects\":[\"S.>\"]," + growth.config);
        assertThat(fill(growth, node.client, node.loop::runAll)).contains(REASON);
        TestingAccount other = new TestingAccount(node, "B");
        assertThat(error(other.api("STREAM.CREATE.O", "{\"name\":\"O\"}"))).isZero();
        assertThat(other.request("O", "x").get("seq").asInt()).isEqualTo(1);
        if (growth == Growth.MESSAGE_IDS) {
            node.loop.advance(150 * SECOND);
        } else {
            node.api("STREAM.PURGE.S", "");
        }
        assertThat(error(node.publish("S.k", "x".repeat(20_000)))).isZero();
    }

    @ParameterizedTest
    @EnumSource(Growth.class)
    void onThreeNodes(Growth growth) {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "").withSoloStreams();
        for (String name : List.of("n1", "n2", "n3")) {
            cluster.crash(name, false);
            cluster.memoryBudgets.put(name, BUDGET);
            cluster.restart(name);
        }
        cluster.awaitGroups(1);
        TestingRouter other = new TestingRouter();
        cluster.members.forEach((name, member) -> member.host
                .hosts()
                .control()
                .loop()
                .execute(() -> member.host.hosts().enable("B", other.client(name), TestingSimNode.UNLIMITED)));
        // A memory stream with replicas is kept in files.
        assertThat(error(cluster.create("S", growth == Growth.MEMORY_STREAM ? 1 : 3, growth.config)))
                .isZero();
        cluster.request(other, 5 * SECOND, "$JS.API.STREAM.CREATE.O", "{\"name\":\"O\",\"num_replicas\":3}");
        assertThat(fill(growth, cluster.client, () -> cluster.nodes.run(SECOND / 100)))
                .contains(REASON);
        cluster.nodes.run(3 * SECOND);
        assertThat(TestingSimNode.json(cluster.request(other, 5 * SECOND, "O", "x"))
                        .get("seq")
                        .asInt())
                .isEqualTo(1);
        if (growth == Growth.MESSAGE_IDS) {
            cluster.nodes.run(150 * SECOND);
        } else {
            cluster.api("STREAM.PURGE.S", "");
            cluster.nodes.run(3 * SECOND);
        }
        assertThat(error(cluster.publish("S.k", "x".repeat(20_000), "free"))).isZero();
    }

    @Test
    void aKeyCanStillBeDeleted() {
        TestingSimNode node = node();
        node.createStream("KV_b", "\"subjects\":[\"S.>\"],\"max_msgs_per_subject\":1,\"storage\":\"memory\"");
        node.publish("S.k", "v");
        node.hosts.accounts().get("A").memory().charge(BUDGET);
        assertThat(error(node.publish("S.k", "w"))).isEqualTo(10023);
        assertThat(error(node.publish("S.k", "", "KV-Operation", "DEL"))).isZero();
    }

    @Test
    void aRestoreIsRefusedAtItsBeginning() {
        TestingSimNode node = node();
        node.hosts.accounts().get("A").memory().charge(BUDGET);
        JsonNode answer = node.api("STREAM.RESTORE.R", "{\"config\":{\"name\":\"R\"},\"state\":{}}");
        assertThat(answer.at("/error/description").asText()).contains(REASON);
    }

    @Test
    void batchesAreRefusedToo() {
        TestingSimNode node = node();
        node.createStream("S", "\"allow_atomic\":true,\"storage\":\"memory\"");
        JsonNode answer = null;
        for (int n = 1; n < 300 && answer == null; n++) {
            TestingSimNode.Message reply =
                    node.request("S", "x".repeat(10_000), "Nats-Batch-Id", "b", "Nats-Batch-Sequence", "" + n);
            answer = reply.payload().isEmpty() ? null : TestingSimNode.json(reply);
        }
        assertThat(answer.at("/error/description").asText()).contains(REASON);
    }
}
