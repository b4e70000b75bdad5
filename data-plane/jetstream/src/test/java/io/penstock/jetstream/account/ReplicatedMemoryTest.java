package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMembers.NodeLimits;
import io.penstock.jetstream.TestingSimNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Memory streams with replicas: memory to their account, files to their nodes. */
class ReplicatedMemoryTest {
    private static final String MEMORY = "\"storage\":\"memory\"";
    private static final long NODE_STORAGE = 9_000;
    private static final long NODE_MEMORY = 1_000;

    private final TestingMembers cluster =
            new TestingMembers(45, 3, 3, "", new NodeLimits(NODE_STORAGE, NODE_MEMORY, 0)).withSoloStreams();

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
        cluster.nodes.run(2 * SECOND);
    }

    private JsonNode withThreeMessagesOfWhichOneIsConsumed() {
        JsonNode made = cluster.create("M", 3, MEMORY);
        cluster.createConsumer("M", "c", "\"ack_policy\":\"explicit\",\"mem_storage\":true");
        for (int i = 1; i <= 3; i++) {
            assertThat(cluster.publish("M.a", "m" + i, "m" + i).path("seq").asInt())
                    .isEqualTo(i);
        }
        assertThat(cluster.request(cluster.router, SECOND, next().reply(), "+ACK"))
                .isNotNull();
        return made;
    }

    private TestingSimNode.Message next() {
        return cluster.request(cluster.router, SECOND, "$JS.API.CONSUMER.MSG.NEXT.M.c", "");
    }

    private void goesOnWhereItWas() {
        cluster.nodes.run(5 * SECOND);
        assertThat(cluster.info("M").at("/state/messages").asInt()).isEqualTo(3);
        assertThat(next().payload()).isEqualTo("m2");
        assertThat(cluster.publish("M.a", "m3", "m3").path("duplicate").asBoolean())
                .isTrue();
        assertThat(cluster.publish("M.a", "m4", "m4").path("seq").asInt()).isEqualTo(4);
    }

    @Test
    void outlivesItsLeader() {
        cluster.crash(
                withThreeMessagesOfWhichOneIsConsumed().at("/cluster/leader").asText(), true);
        goesOnWhereItWas();
    }

    @Test
    void outlivesARestartOfAllNodes() {
        String group = withThreeMessagesOfWhichOneIsConsumed()
                .at("/cluster/raft_group")
                .asText();
        List<String> all = List.copyOf(cluster.members.keySet());
        all.forEach(node -> cluster.checkpoint(node, group));
        all.forEach(node -> cluster.crash(node, false));
        all.forEach(cluster::restart);
        cluster.awaitGroups(3);
        goesOnWhereItWas();
    }

    @Test
    void takesTheFileStorageOfNodesAndNoneOfTheirMemory() {
        assertThat(error(cluster.create("M", 3, MEMORY + ",\"max_bytes\":9001")))
                .isEqualTo(10005);
        cluster.create("M", 3, MEMORY);
        cluster.fill("M.a", 10023);
        JsonNode info = cluster.info("M");
        assertThat(info.at("/state/bytes").asLong()).isBetween(NODE_STORAGE - 300, NODE_STORAGE);

        String there =
                ",\"placement\":{\"tags\":[\"node:" + info.at("/cluster/leader").asText() + "\"]}";
        cluster.create("One", 1, MEMORY + there);
        cluster.fill("One.a", 10023);
        assertThat(cluster.info("One").at("/state/bytes").asLong()).isBetween(NODE_MEMORY - 300, NODE_MEMORY);
    }

    @Test
    void takesTheMemoryOfItsAccount() {
        cluster.limit(new JetStreamLimits(2_400, 0, -1, -1, -1, -1, -1, false, Map.of()));
        assertThat(error(cluster.create("M", 3, MEMORY + ",\"max_bytes\":801"))).isEqualTo(10028);
        cluster.create("M", 3, MEMORY);
        cluster.fill("M.a", 10002);
        JsonNode account = cluster.api("INFO", "");
        assertThat(account.path("memory").asLong()).isBetween(1_800L, 2_400L);
        assertThat(account.path("storage").asLong()).isZero();
    }
}
