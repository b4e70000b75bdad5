package io.penstock.jetstream;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The metadata records when all nodes run this release. In virtual time. */
class ClusterVersionTest {
    private final TestingMembers cluster = new TestingMembers(1, 3, 4, "");

    private List<Boolean> upToDate() {
        return cluster.members.values().stream()
                .map(member -> member.host.hosts().control().assignments().clusterUpToDate())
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
    void anOlderNodeJoinsAnUpgradedClusterOnlyAfterItsOwnUpgrade() {
        cluster.awaitGroups(3);
        assertThat(upToDate()).containsOnly(true);

        cluster.nodes.version("n4", 2);
        cluster.restart("n4");
        cluster.nodes.run(20 * SECOND);
        assertThat(joined("n4")).isFalse();

        cluster.nodes.version("n4", 4);
        cluster.nodes.run(20 * SECOND);
        assertThat(joined("n4")).isTrue();
    }
}
