package io.penstock.jetstream.cluster.health;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.cluster.ClusterReports;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restarted node is ready once it has caught up in the groups that can work, whatever becomes of the others. */
class RestartReadinessTest {
    private TestingMembers cluster;
    private String group;

    /** The nodes of stream S, its leader first. */
    private final List<String> replicas = new ArrayList<>();

    private void start(long seed, int nodes, int copies) {
        cluster = new TestingMembers(seed, nodes, nodes, "az:").withSoloStreams();
        cluster.awaitGroups(nodes);
        assertThat(Answers.error(cluster.create("S", copies, ""))).isZero();
        assertThat(cluster.store("S.a")).isZero();
        cluster.nodes.run(5 * SECOND);
        JsonNode info = cluster.info("S").path("cluster");
        group = info.path("raft_group").asText();
        replicas.add(info.path("leader").asText());
        info.path("replicas").forEach(peer -> replicas.add(peer.path("name").asText()));
        assertThat(replicas).hasSize(copies);
    }

    private ClusterReports reports(String node) {
        return cluster.members.get(node).cluster.reports();
    }

    private void awaitReady(String node) {
        cluster.nodes.runUntil(() -> reports(node).notCaughtUp() == null, 30 * SECOND);
    }

    private void assertStaysUnready(String node) {
        for (int i = 0; i < 60; i++) {
            cluster.nodes.run(SECOND);
            assertThat(reports(node).notCaughtUp()).isNotNull();
        }
        assertThat(reports(node).problem()).as("the metadata is served").isNull();
    }

    /** Stops all nodes of the stream and starts the last one again. */
    private String restartAlone() {
        replicas.forEach(node -> cluster.crash(node, false));
        cluster.restart(replicas.getLast());
        return replicas.getLast();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void isReadyWhileItsPeerInAGroupOfTwoIsAway(long seed) {
        start(seed, 3, 2);
        String node = restartAlone();

        awaitReady(node);

        assertThat(reports(node).behind()).as("health still names the group").contains(group + " has no leader");
        assertThat(reports(node).joinedAll()).isFalse();
        cluster.restart(replicas.getFirst());
        awaitReady(replicas.getFirst());
        cluster.nodes.runUntil(
                () -> reports(node).notCaughtUp() == null && reports(node).joinedAll(), 30 * SECOND);
        assertThat(cluster.store("S.a")).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void isReadyWhileTwoOfAGroupOfThreeAreAway(long seed) {
        start(seed, 5, 3);

        awaitReady(restartAlone());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void isUnreadyAgainWhileItIsBehindInASkippedGroupThatWorks(long seed) {
        start(seed, 5, 3);
        String node = replicas.getLast();
        cluster.crash(node, false);
        assertThat(cluster.store("S.a")).as("a message that the node misses").isZero();
        replicas.subList(0, 2).forEach(peer -> cluster.crash(peer, false));
        cluster.restart(node);
        awaitReady(node);

        cluster.nodes.deafen(node, group);
        replicas.subList(0, 2).forEach(cluster::restart);
        cluster.nodes.run(10 * SECOND);
        assertThat(cluster.store("S.a")).isZero();

        assertStaysUnready(node);
        cluster.heal();
        awaitReady(node);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void waitsForAGroupThatWorksBehindBrokenLinks(long seed) {
        start(seed, 5, 3);
        String node = replicas.getLast();
        String outside = cluster.members.keySet().stream()
                .filter(name -> !replicas.contains(name))
                .findFirst()
                .orElseThrow();
        cluster.nodes.runUntil(() -> cluster.nodes.moveLeader("_meta_", outside), 20 * SECOND);
        cluster.crash(node, false);
        replicas.subList(0, 2).forEach(peer -> cluster.nodes.cut(node, peer));
        cluster.restart(node);

        assertStaysUnready(node);
        cluster.heal();
        awaitReady(node);
    }

    @Test
    void aGroupThatIsStuckOnAllNodesKeepsNoneUnreadyForGood() {
        start(4, 3, 3);
        replicas.forEach(node -> cluster.crash(node, false));
        cluster.unopenable.add(group);
        replicas.forEach(cluster::restart);
        cluster.nodes.run(60 * SECOND);

        replicas.forEach(this::awaitReady);
        assertThat(replicas)
                .allSatisfy(node -> assertThat(reports(node).behind()).contains(group));
    }
}
