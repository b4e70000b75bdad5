package io.penstock.jetstream;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.consensus.link.VersionRange;
import io.penstock.storage.segment.ChunkTable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The metadata records when all nodes run this release. In virtual time. */
class ClusterVersionTest {
    private final TestingMembers cluster = new TestingMembers(1, 3, 4, "");

    private List<Boolean> upToDate() {
        return cluster.members.values().stream()
                .map(member -> member.host.hosts().control().assignments().supports(ClusterFeature.CLUSTER_VERSION))
                .toList();
    }

    private boolean joined(String node) {
        return !cluster.metaLeader()
                .host
                .hosts()
                .control()
                .assignments()
                .tags(node)
                .isEmpty();
    }

    @Test
    void theVersionRisesOnlyOnceTheLastNodeIsUpgradedAndStaysWhileNodesAreDown() {
        cluster.nodes.version("n3", 2);
        cluster.awaitGroups(3);
        assertThat(upToDate()).containsOnly(false);

        cluster.crash("n3", false);
        cluster.nodes.run(20 * SECOND);
        assertThat(upToDate()).containsOnly(false);

        cluster.nodes.version("n3", 3);
        cluster.restart("n3");
        cluster.nodes.run(20 * SECOND);
        assertThat(upToDate()).containsOnly(true);

        List.of("n1", "n2", "n3").forEach(node -> cluster.crash(node, true));
        List.of("n1", "n2").forEach(cluster::restart);
        cluster.nodes.run(20 * SECOND);
        assertThat(upToDate()).containsExactly(true, true);
    }

    @Test
    void manifestsAreWrittenInChunksOnlyFromVersionFourOn() {
        cluster.nodes.version("n3", 3);
        cluster.awaitGroups(3);
        cluster.create("S", 3, "");
        assertThat(writesChunks("before")).isFalse();

        List.of("n1", "n2", "n3").forEach(node -> cluster.nodes.version(node, 4));
        cluster.nodes.run(20 * SECOND);
        assertThat(writesChunks("after")).isTrue();
    }

    private boolean writesChunks(String id) {
        JsonNode info = cluster.info("S");
        String subject = info.at("/config/subjects/0").asText().replaceAll("[*>]", "a");
        assertThat(cluster.publish(subject, "x", id.repeat(100)).path("seq").asLong())
                .isPositive();
        cluster.nodes.run(SECOND);
        cluster.checkpoint("n1", info.at("/cluster/raft_group").asText());
        cluster.nodes.run(SECOND);
        return cluster.disks.get("n1").files().stream()
                .anyMatch(file -> ChunkTable.isChunkFile(file.getFileName().toString()));
    }

    @Test
    void anOlderNodeJoinsAnUpgradedClusterOnlyAfterItsOwnUpgrade() {
        cluster.awaitGroups(3);
        assertThat(upToDate()).containsOnly(true);

        cluster.nodes.version("n4", 2);
        cluster.restart("n4");
        cluster.nodes.run(20 * SECOND);
        assertThat(joined("n4")).isFalse();

        cluster.nodes.version("n4", VersionRange.SUPPORTED.highest());
        cluster.nodes.run(20 * SECOND);
        assertThat(joined("n4")).isTrue();
    }
}
