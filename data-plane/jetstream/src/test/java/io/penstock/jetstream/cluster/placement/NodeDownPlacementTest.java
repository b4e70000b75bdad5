package io.penstock.jetstream.cluster.placement;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingMembers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where new streams go while a node is down. */
class NodeDownPlacementTest {
    private static TestingMembers without(String node, int nodes) {
        TestingMembers cluster = new TestingMembers(42, nodes, nodes, "").withSoloStreams();
        cluster.awaitGroups(nodes);
        cluster.nodes.run(2 * SECOND);
        cluster.crash(node, false);
        cluster.nodes.run(5 * SECOND);
        return cluster;
    }

    private static void catchesUp(TestingMembers cluster, String node, long messages) {
        cluster.restart(node);
        cluster.nodes.runUntil(
                () -> cluster.members.get(node).cluster.reports().hosted().messages() == messages, 60 * SECOND);
    }

    @Test
    void aMajorityIsEnoughForANewStream() {
        TestingMembers cluster = without("n1", 3);
        JsonNode made = cluster.create("S", 3, "\"max_bytes\":10000");
        assertThat(error(made)).as("%s", made).isZero();
        assertThat(replicas(made)).containsExactlyInAnyOrder("n1", "n2", "n3");
        assertThat(error(cluster.createConsumer("S", "c", ""))).isZero();
        assertThat(cluster.store("S.a")).isZero();
        catchesUp(cluster, "n1", 1);
    }

    @Test
    void aMajorityIsEnoughThoughNobodyRemembersTheMissingNode() {
        TestingMembers cluster = without("n1", 3);
        List.of("n2", "n3").forEach(node -> cluster.crash(node, false));
        List.of("n2", "n3").forEach(cluster::restart);
        cluster.awaitGroups(3);
        cluster.nodes.run(2 * SECOND);
        assertThat(error(cluster.create("S", 3, "\"max_bytes\":10000"))).isZero();
    }

    @Test
    void aMajorityIsEnoughForANewGroup() {
        TestingMembers cluster = without("n1", 5);
        JsonNode made = cluster.create("S", 5, "");
        assertThat(error(made)).as("%s", made).isZero();
        assertThat(cluster.store("S.a")).isZero();
        catchesUp(cluster, "n1", 1);
    }

    @Test
    void aMajorityIsEnoughForScaling() {
        TestingMembers cluster = without("n1", 3);
        cluster.create("S", 1, "");
        cluster.store("S.a");
        assertThat(error(cluster.update("S", 3, "S.>", ""))).isZero();
        cluster.nodes.runUntil(() -> replicas(cluster.info("S")).size() == 3, 60 * SECOND);
        catchesUp(cluster, "n1", 1);
    }

    @Test
    void nodesThatAreOnlineComeFirst() {
        TestingMembers cluster = without("n1", 4);
        for (int i = 0; i < 5; i++) {
            assertThat(replicas(cluster.create("S" + i, 3, ""))).containsExactlyInAnyOrder("n2", "n3", "n4");
        }
        // Nor is a replica that works given up for one that does not.
        assertThat(error(cluster.api("STREAM.PEER.REMOVE.S0", "{\"peer\":\"n2\"}")))
                .isEqualTo(10075);
    }

    @Test
    void lessThanAMajorityIsRefused() {
        TestingMembers cluster = without("n1", 5);
        cluster.crash("n2", false);
        cluster.nodes.run(5 * SECOND);
        JsonNode made = cluster.create("S", 3, "\"placement\":{\"tags\":[\"!node:n4\",\"!node:n5\"]}");
        assertThat(error(made)).isEqualTo(10005);
        assertThat(made.at("/error/description").asText()).contains("peer offline");
        assertThat(error(cluster.create("S", 1, "\"placement\":{\"tags\":[\"node:n1\"]}")))
                .isEqualTo(10005);
    }
}
