package io.penstock.jetstream.cluster.balance;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster with three nodes in zone a, and one each in b and c. */
class ClusterGrowthTest {
    /** With five founders all nodes vote at first, as in a cluster that an earlier release has grown. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void survivesTheLossOfItsLargestZone(int founders) {
        TestingMembers cluster = new TestingMembers(3, founders, 5, "az:");
        cluster.tags.put("n5", List.of("az:a"));
        if (founders == 5) {
            cluster.awaitGroups(5);
            cluster.crash("n5", false);
        } else {
            cluster.awaitGroups(3);
            cluster.restart("n4");
        }
        cluster.restart("n5");
        cluster.nodes.run(20 * SECOND);
        assertThat(cluster.metaLeader().cluster.reports().whole()).isTrue();

        List.of("n1", "n4", "n5").forEach(node -> cluster.crash(node, false));
        cluster.nodes.run(15 * SECOND);

        assertThat(error(cluster.create("S", 3, ""))).isZero();
    }
}
