package io.penstock.jetstream.cluster;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.link.VersionRange;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSchemas;
import io.penstock.schema.Binding;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metadata records when all nodes run this release. In virtual time. */
class ClusterVersionTest {
    private static final int NEWEST = VersionRange.SUPPORTED.highest();

    private final TestingMembers cluster = new TestingMembers(1, 3, 4, "");

    private List<Boolean> upToDate() {
        return cluster.members.values().stream()
                .map(member -> member.cluster.reports().clusterVersion() == NEWEST)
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
        cluster.nodes.version("n3", NEWEST - 1);
        cluster.awaitGroups(3);
        assertThat(upToDate()).containsOnly(false);

        cluster.crash("n3", false);
        cluster.nodes.run(20 * SECOND);
        assertThat(upToDate()).containsOnly(false);

        cluster.nodes.version("n3", NEWEST);
        cluster.restart("n3");
        cluster.nodes.run(20 * SECOND);
        assertThat(upToDate()).containsOnly(true);

        List.of("n1", "n2", "n3").forEach(node -> cluster.crash(node, true));
        List.of("n1", "n2").forEach(cluster::restart);
        cluster.nodes.run(20 * SECOND);
        assertThat(upToDate()).containsExactly(true, true);
    }

    /** All nodes were stopped for the upgrade, and one has not come back, so the recorded version stays. */
    @ParameterizedTest
    @ValueSource(ints = {3, 8, 16})
    void anOldRecordedVersionHoldsNoFeatureBack(int recorded) {
        cluster.nodes.version("n3", recorded);
        cluster.awaitGroups(3);
        cluster.create("S", 3, "");
        cluster.store("S.before");
        List.of("n1", "n2", "n3").forEach(node -> cluster.crash(node, true));
        List.of("n1", "n2").forEach(cluster::restart);
        cluster.nodes.run(20 * SECOND);

        assertThat(error(cluster.api(
                        "STREAM.SCHEMAS.SET.S",
                        TestingSchemas.request(1, "S.n", Binding.Mode.REJECT, "{'type':'integer'}"))))
                .isZero();
        assertThat(cluster.store("S.after")).isZero();
        List.of("n1", "n2").forEach(node -> cluster.crash(node, true));
        List.of("n1", "n2").forEach(cluster::restart);
        cluster.nodes.run(20 * SECOND);

        assertThat(cluster.metaLeader().cluster.reports().clusterVersion()).isEqualTo(recorded);
        assertThat(cluster.info("S").at("/state/messages").asLong()).isEqualTo(2);
        assertThat(error(cluster.publish("S.n", "x", "1"))).isEqualTo(19001);
    }

    @Test
    void anOlderNodeJoinsAnUpgradedClusterOnlyAfterItsOwnUpgrade() {
        cluster.awaitGroups(3);
        assertThat(upToDate()).containsOnly(true);

        cluster.nodes.version("n4", NEWEST - 1);
        cluster.restart("n4");
        cluster.nodes.run(20 * SECOND);
        assertThat(joined("n4")).isFalse();

        cluster.nodes.version("n4", NEWEST);
        cluster.nodes.run(20 * SECOND);
        assertThat(joined("n4")).isTrue();
    }
}
