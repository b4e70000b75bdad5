package io.penstock.jetstream.cluster.placement;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMembers.NodeLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node of a cluster carries at most: bytes in files, and replicated streams and consumers. */
class NodeLimitsTest {
    private static final long STORAGE = 9_000;

    private static TestingMembers formed(int nodes, NodeLimits limits) {
        TestingMembers cluster = new TestingMembers(43, nodes, nodes, "", limits).withSoloStreams();
        cluster.awaitGroups(nodes);
        cluster.nodes.run(2 * SECOND);
        return cluster;
    }

    @Test
    void everyReplicaOnANodeCountsTowardsItsStorage() {
        TestingMembers cluster = formed(3, new NodeLimits(STORAGE, -1, 0));
        // Until each node leads one group.
        cluster.nodes.run(40 * SECOND);
        List<String> streams = List.of("A", "B", "C");
        streams.forEach(name -> cluster.create(name, 3, ""));
        assertThat(streams.stream()
                        .map(name -> cluster.info(name).at("/cluster/leader").asText()))
                .doesNotHaveDuplicates();
        for (String name : streams) {
            cluster.fill(name + ".a", 10023);
            cluster.nodes.run(SECOND);
        }
        assertThat(cluster.members.values())
                .allSatisfy(
                        m -> assertThat(m.cluster.reports().hosted().storage()).isBetween(STORAGE - 300, STORAGE));

        cluster.api("STREAM.PURGE.A", "{\"keep\":40}");
        cluster.nodes.run(SECOND);
        assertThat(cluster.fill("B.a", 10023)).isPositive();
        cluster.api("STREAM.DELETE.A", "");
        cluster.nodes.run(SECOND);
        assertThat(cluster.fill("C.a", 10023)).isBetween(39, 41);
    }

    @Test
    void maxBytesIsRaisedOnlyAsFarAsTheNodesHaveRoom() {
        TestingMembers cluster = formed(3, new NodeLimits(STORAGE, 2_000, 0));
        cluster.create("S", 3, "\"max_bytes\":1000");
        cluster.create("One", 1, "\"max_bytes\":3000");
        assertThat(error(cluster.update("S", 3, "S.>", "\"max_bytes\":6001"))).isEqualTo(10047);
        assertThat(error(cluster.update("S", 3, "S.>", "\"max_bytes\":6000"))).isZero();
        assertThat(error(cluster.update("One", 1, "One.>", "\"max_bytes\":3001")))
                .isEqualTo(10047);
        assertThat(error(cluster.update("One", 1, "One.>", "\"max_bytes\":2000")))
                .isZero();

        String memory = "\"storage\":\"memory\",\"max_bytes\":";
        cluster.create("M", 1, memory + 1000);
        assertThat(error(cluster.update("M", 1, "M.>", memory + 2001))).isEqualTo(10028);
        assertThat(error(cluster.update("M", 1, "M.>", memory + 2000))).isZero();
    }

    @Test
    void replicatedStreamsAndConsumersTogetherStayWithinMaxHaAssets() {
        TestingMembers cluster = formed(3, new NodeLimits(-1, -1, 3));
        assertThat(error(cluster.create("S", 3, ""))).isZero();
        assertThat(error(cluster.create("T", 3, ""))).isZero();
        assertThat(error(cluster.createConsumer("S", "a", ""))).isZero();
        cluster.nodes.run(SECOND / 10);
        assertThat(error(cluster.createConsumer("T", "b", ""))).isEqualTo(10023);
        assertThat(error(cluster.create("U", 3, ""))).isEqualTo(10005);

        assertThat(error(cluster.createConsumer("S", "a", "\"description\":\"changed\"")))
                .isZero();
        assertThat(error(cluster.createConsumer("S", "single", "\"num_replicas\":1")))
                .isZero();
        assertThat(error(cluster.createConsumer("S", "single", "\"num_replicas\":3")))
                .isEqualTo(10023);
        assertThat(error(cluster.create("One", 1, ""))).isZero();
        assertThat(error(cluster.createConsumer("One", "c", ""))).isZero();
        assertThat(error(cluster.update("One", 3, "One.>", ""))).isEqualTo(10005);
        cluster.nodes.run(2 * SECOND);
        assertThat(cluster.members.values())
                .allMatch(m -> m.cluster.reports().hosted().haAssets() == 3);

        cluster.api("CONSUMER.DELETE.S.a", "");
        cluster.nodes.run(SECOND / 10);
        assertThat(error(cluster.create("U", 3, ""))).isZero();
    }

    @Test
    void consumersAskedForAtOnceGetNoMorePlacesThanThereAre() {
        TestingMembers cluster = formed(3, new NodeLimits(-1, -1, 3));
        cluster.create("S", 3, "");
        assertThat(cluster.createConsumersAtOnce("S", "a", "a", "b", "c", "d"))
                .map(Answers::error)
                .containsExactlyInAnyOrder(0, 0, 0, 10023, 10023);

        cluster.api("CONSUMER.DELETE.S.a", "");
        assertThat(error(cluster.createConsumer("S", "c", ""))).isZero();
    }

    @Test
    void aConsumerThatCallsItselfSourcingIsAnAssetAllTheSame() {
        TestingMembers cluster = formed(3, new NodeLimits(-1, -1, 2));
        cluster.create("S", 3, "");
        assertThat(error(cluster.createConsumer("S", "a", "\"sourcing\":true"))).isZero();
        assertThat(error(cluster.createConsumer("S", "b", "\"sourcing\":true"))).isEqualTo(10023);
    }

    @Test
    void consumersCountAsAssetsByTheReplicasTheyHaveNow() {
        TestingMembers cluster = formed(3, new NodeLimits(-1, -1, 9));
        cluster.create("S", 3, "");
        cluster.createConsumer("S", "a", "\"num_replicas\":1");
        cluster.nodes.run(2 * SECOND);
        assertThat(cluster.members.values())
                .allMatch(m -> m.cluster.reports().hosted().haAssets() == 1);

        assertThat(error(cluster.createConsumer("S", "a", "\"num_replicas\":3")))
                .isZero();
        cluster.nodes.run(2 * SECOND);
        assertThat(cluster.members.values())
                .allMatch(m -> m.cluster.reports().hosted().haAssets() == 2);
    }

    @Test
    void aStreamThatMovesIsNoFurtherAssetOfNodesThatHaveIt() {
        TestingMembers cluster = formed(4, new NodeLimits(-1, -1, 1));
        String node = cluster.create("S", 3, "").at("/cluster/leader").asText();
        cluster.nodes.run(2 * SECOND);
        assertThat(error(cluster.api("STREAM.PEER.REMOVE.S", "{\"peer\":\"" + node + "\"}")))
                .isZero();
    }
}
