package io.penstock.jetstream.cluster.balance;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingLoops;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.host.HostedGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The balancer on whole nodes, in virtual time. A node counts as lost after 30 s. */
class BalancingTest {
    private final Map<String, Integer> stored = new TreeMap<>();
    private TestingMembers cluster;

    private void form(int founders, long storage) {
        cluster = new TestingMembers(
                        7, founders, 6, "az:", new TestingMembers.NodeLimits(storage, -1, 0), 2, 30 * SECOND)
                .withSoloStreams();
        cluster.awaitGroups(2 * founders);
        cluster.nodes.run(2 * SECOND);
    }

    private void create(int count, int replicas) {
        for (int i = 0; i < count; i++) {
            String name = "S" + stored.size();
            assertThat(error(cluster.create(name, replicas, ""))).isZero();
            stored.put(name, 0);
        }
    }

    private void write(String stream) {
        assertThat(cluster.store(stream + ".a")).isZero();
        stored.merge(stream, 1, Integer::sum);
    }

    private BalancerStatus status() {
        cluster.nodes.runUntil(() -> cluster.metaLeader() != null, 60 * SECOND);
        return cluster.metaLeader().cluster.reports().balancer();
    }

    private BalancerStatus.NodeView node(String name) {
        return status().nodes().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private JsonNode ask(String action, String node) {
        return cluster.system("META.BALANCER." + action, "{\"node\":\"" + node + "\"}");
    }

    private void writeFor(int seconds) {
        for (int i = 0; i < seconds; i += 2) {
            List.copyOf(stored.keySet()).forEach(this::write);
            cluster.nodes.run(2 * SECOND);
        }
    }

    private void awaitMove() {
        cluster.nodes.runUntil(() -> status().movesRunning() > 0, 120 * SECOND);
    }

    private void assertNothingLost() {
        stored.forEach((stream, count) -> assertThat(
                        cluster.info(stream).at("/state/messages").asInt())
                .as(stream)
                .isEqualTo(count));
    }

    @Test
    void addedNodesTakeReplicasSingleStreamsAndLeadersAndThenRest() {
        form(3, 1 << 30);
        create(12, 3);
        create(36, 1);
        List.of("n4", "n5", "n6").forEach(cluster::restart);
        writeFor(120);
        BalancerStatus spread = status();
        assertThat(spread.state()).isEqualTo("balanced");
        assertThat(spread.nodes())
                .hasSize(6)
                .allMatch(node -> node.replicas() >= 2 && node.singleReplicaStreams() >= 2);
        assertThat(spread.nodes().subList(3, 6)).anyMatch(node -> node.leaders() > 0);
        cluster.nodes.run(120 * SECOND);
        assertThat(status().started()).isEqualTo(spread.started());
        assertThat(cluster.led()).hasSize(12);
        assertNothingLost();
    }

    @Test
    void aStreamThatIsMostlyArchivedMovesOnlyForADrain() {
        form(3, 1 << 30);
        for (int i = 0; i < 36; i++) {
            assertThat(error(cluster.create("S" + i, 1, "\"metadata\":{\"penstock.archive_after\":\"1s\"}")))
                    .isZero();
            cluster.publish("S" + i + ".a", "x".repeat(2000), "id");
            stored.put("S" + i, 1);
        }
        cluster.nodes.run(20 * SECOND);

        cluster.restart("n4");
        cluster.nodes.run(90 * SECOND);
        assertThat(node("n4").singleReplicaStreams()).isZero();

        ask("DRAIN", "n1");
        cluster.nodes.run(60 * SECOND);
        assertThat(node("n1").drain()).isEqualTo("drained");
        assertNothingLost();
    }

    @Test
    void aLostNodeLosesItsReplicasAndItsVoteButNotItsSingleStreams() {
        form(3, 1 << 30);
        create(3, 3);
        cluster.create("Single", 1, "\"placement\":{\"tags\":[\"node:n1\"]}");
        cluster.store("Single.a");
        cluster.crash("n1", false);
        cluster.restart("n4");
        writeFor(60);
        assertThat(replicas(cluster.info("S0"))).containsExactlyInAnyOrder("n2", "n3", "n4");
        assertThat(status().obstacles())
                .extracting(BalancerStatus.ObstacleView::kind)
                .containsExactly("single_replica");
        cluster.crash("n2", false);
        writeFor(10);
        create(1, 3);
        cluster.restart("n1");
        writeFor(20);
        assertThat(cluster.info("Single").at("/state/messages").asInt()).isOne();
        assertThat(cluster.members.get("n1").host.groups()).noneMatch(HostedGroup::replicated);
        assertNothingLost();
    }

    @Test
    void aReplacedNodeReturnsMidCopy() {
        form(3, 1 << 30);
        create(3, 3);
        cluster.crash("n1", false);
        cluster.restart("n4");
        writeFor(10);
        awaitMove();
        cluster.restart("n1");
        writeFor(90);
        assertThat(status().state()).isEqualTo("balanced");
        assertThat(cluster.metaLeader().cluster.reports().whole()).isTrue();
        assertNothingLost();
    }

    @Test
    void aReplicaThatIsMovingAwayStillVotesAfterARestart() {
        form(3, 1 << 30);
        create(1, 3);
        cluster.restart("n4");
        writeFor(6);
        ask("DRAIN", "n1");
        awaitMove();
        cluster.crash("n4", false);
        writeFor(2);
        cluster.members.get("n1").cluster.checkpoint();
        writeFor(2);
        cluster.crash("n1", false);
        cluster.restart("n1");
        writeFor(4);
        cluster.crash("n2", false);
        writeFor(4);
        assertNothingLost();
    }

    @Test
    void aPauseShowsThePlanSurvivesRestartsAndLetsADrainGoOn() {
        form(3, 1 << 30);
        create(12, 3);
        create(3, 1);
        assertThat(ask("PAUSE", "").path("state").asText()).isEqualTo("paused");
        writeFor(40);
        List.of("n1", "n2", "n3").forEach(node -> cluster.crash(node, true));
        List.of("n1", "n2", "n3", "n4", "n5").forEach(cluster::restart);
        cluster.nodes.run(60 * SECOND);
        assertThat(status().movesWaiting()).isPositive();
        assertThat(node("n4").replicas()).isZero();
        ask("DRAIN", "n1");
        assertThat(node("n1").drain()).isEqualTo("draining");
        writeFor(30);
        assertThat(node("n1").drain()).isEqualTo("drained");
        assertThat(node("n5").replicas()).isZero();
        ask("CANCEL_DRAIN", "n1");
        ask("RESUME", "");
        writeFor(30);
        assertThat(node("n1").drain()).isEqualTo("none");
        assertThat(node("n5").replicas()).isPositive();
        assertNothingLost();
        assertThat(error(ask("DRAIN", "n9"))).isEqualTo(10044);
        assertThat(error(ask("STOP", ""))).isEqualTo(10003);
        assertThat(cluster.system("META.BALANCER.PAUSE", "{\"cluster\":\"other\"}"))
                .isNull();
    }

    @Test
    void aFillingNodeShedsAStream() {
        form(3, 100_000);
        create(4, 1);
        String node = cluster.leader("S0");
        assertThat(cluster.leader("S3")).isEqualTo(node);
        while (cluster.info("S0").at("/state/bytes").asInt() < 42_000) {
            write("S0");
            write("S3");
        }
        cluster.nodes.run(60 * SECOND);
        assertThat(cluster.leader("S0")).isNotEqualTo(cluster.leader("S3"));
        assertThat(status().started()).containsEntry("disk_full", 1L);
        assertNothingLost();
    }

    @Test
    void aHotLoopLosesTheNeighbourOfItsBusiestStream() {
        form(3, 1 << 30);
        create(7, 3);
        // Leadership first returns to the preferred leaders.
        cluster.nodes.run(40 * SECOND);
        String group = cluster.info("S6").at("/cluster/raft_group").asText();
        String hot = stored.keySet().stream()
                .filter(name ->
                        cluster.info(name).at("/cluster/raft_group").asText().equals(group))
                .findFirst()
                .orElseThrow();
        TestingMembers.Member leader = cluster.members.get(cluster.leader(hot));
        int loop = leader.host.hosts().all().stream()
                .filter(host -> host.group(group) != null)
                .findFirst()
                .orElseThrow()
                .context()
                .index();
        for (int i = 0; i < 120; i++) {
            List.of(hot, hot, hot, "S6").forEach(this::write);
            leader.loops.stall(loop, SECOND / 2);
            cluster.nodes.run(SECOND / 2);
        }
        assertThat(cluster.info(hot).at("/cluster/raft_group").asText()).isEqualTo(group);
        assertThat(cluster.info("S6").at("/cluster/raft_group").asText())
                .as("%s", status())
                .isNotEqualTo(group);
        assertNothingLost();
    }

    @Test
    void aClientsUpdateOverridesTheBalancersMove() {
        form(4, 1 << 30);
        create(1, 1);
        writeFor(4);
        TestingMembers.Member source = cluster.members.get(cluster.leader("S0"));
        ask("DRAIN", source.name);
        awaitMove();
        IntStream.rangeClosed(1, TestingLoops.GROUP_LOOPS).forEach(loop -> source.loops.stall(loop, SECOND));
        cluster.nodes.run(SECOND / 10);
        assertThat(error(cluster.update("S0", 3, "S0.>", ""))).isZero();
        writeFor(20);
        assertThat(replicas(cluster.info("S0"))).hasSize(3);
        assertNothingLost();
    }
}
