package io.penstock.jetstream.cluster.health;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.cluster.UnhealthyReplica;
import io.penstock.jetstream.cluster.UnhealthyReplica.Cause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node names its replicas that have no vote or make no progress, and brings them back; in virtual time. */
class ReplicaHealthTest {
    private final TestingMembers cluster = new TestingMembers(85, 3, 3, "az:");
    private String group;
    private String follower;

    @BeforeEach
    void createStream() {
        cluster.awaitGroups(3);
        JsonNode placed = cluster.create("S", 3, "").path("cluster");
        group = placed.path("raft_group").asText();
        follower = placed.at("/replicas/0/name").asText();
        assertThat(cluster.store("S.a")).isZero();
        cluster.nodes.run(5 * SECOND);
    }

    private List<UnhealthyReplica> unhealthy() {
        return cluster.members.get(follower).cluster.reports().unhealthyReplicas();
    }

    private void awaitCause(String name, Cause cause) {
        cluster.nodes.pollUntil(() -> unhealthy().contains(new UnhealthyReplica(name, cause)), 60 * SECOND);
    }

    private void awaitHealthy() {
        cluster.nodes.pollUntil(() -> unhealthy().isEmpty(), 30 * SECOND);
    }

    private void restartWithoutStreams() throws IOException {
        cluster.crash(follower, false);
        cluster.disks.get(follower).rename(Path.of("/groups/" + group), Path.of("/lost"));
        cluster.restart(follower);
        cluster.nodes.runUntil(
                () -> cluster.members.get(follower).host.hosts().groups().replica(group) != null, 30 * SECOND);
    }

    private void assertVotes() {
        cluster.members.keySet().stream()
                .filter(node -> !node.equals(follower))
                .findFirst()
                .ifPresent(node -> cluster.crash(node, false));
        assertThat(cluster.store("S.a")).isZero();
    }

    @Test
    void anIdleClusterIsHealthy() {
        cluster.nodes.run(60 * SECOND);

        assertThat(cluster.members.values())
                .allSatisfy(node ->
                        assertThat(node.cluster.reports().unhealthyReplicas()).isEmpty());
    }

    @Test
    void aReplicaThatRejoinsIsCatchingUpAndNeverStuck() throws IOException {
        restartWithoutStreams();
        assertThat(unhealthy()).contains(new UnhealthyReplica(group, Cause.CATCHING_UP));

        cluster.nodes.pollUntil(
                () -> {
                    assertThat(unhealthy()).noneMatch(UnhealthyReplica::isStuck);
                    return unhealthy().isEmpty();
                },
                30 * SECOND);
    }

    @Test
    void aReplicaThatGetsNoEntriesIsStuckUntilItDoes() {
        cluster.nodes.deafen(follower, group);
        assertThat(cluster.store("S.a")).isZero();

        awaitCause(group, Cause.NO_PROGRESS);
        cluster.heal();
        awaitHealthy();
    }

    @Test
    void aReplicaOfTheMetadataThatGetsNoEntriesIsStuck() {
        follower = cluster.metaLeader().name.equals("n1") ? "n2" : "n1";
        cluster.nodes.deafen(follower, "_meta_");
        cluster.create("T", 3, "");

        awaitCause("_meta_", Cause.NO_PROGRESS);
    }

    @Test
    void aReplicaThatFollowsABusyGroupWithoutAVoteIsStuck() throws IOException {
        // The metadata's snapshot lets the node open the group, but without a leader it cannot report its loss.
        cluster.nodes.run(70 * SECOND);
        cluster.nodes.deafen(follower, "_meta_");
        restartWithoutStreams();

        cluster.nodes.runUntil(
                () -> cluster.store("S.a") == 0 && unhealthy().contains(new UnhealthyReplica(group, Cause.NO_VOTE)),
                40 * SECOND);
    }

    @Test
    void aNodeThatIsKilledBeforeItReportsALossGetsItsVoteBack() throws IOException {
        restartWithoutStreams();
        cluster.crash(follower, false);
        cluster.restart(follower);
        cluster.nodes.run(SECOND);

        awaitHealthy();
        assertVotes();
    }

    @Test
    void aGroupThatFailedToOpenIsOpenedOnceItCan() throws IOException {
        cluster.crash(follower, false);
        cluster.disks.get(follower).rename(Path.of("/groups/" + group), Path.of("/lost"));
        cluster.unopenable.add(group);
        cluster.restart(follower);
        awaitCause(group, Cause.NOT_OPEN);

        cluster.unopenable.clear();

        awaitHealthy();
        assertVotes();
    }
}
