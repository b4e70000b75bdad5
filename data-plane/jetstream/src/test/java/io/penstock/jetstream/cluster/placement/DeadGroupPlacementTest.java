package io.penstock.jetstream.cluster.placement;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.cluster.balance.BalancerStatus;
import org.junit.jupiter.api.Test;

class DeadGroupPlacementTest {
    @Test
    void aGroupWithoutALeaderGetsNoStreamAndIsAnObstacle() {
        TestingMembers cluster = new TestingMembers(2, 3, 3, "").withSoloStreams();
        cluster.awaitGroups(3);
        assertThat(error(cluster.create("One", 1, ""))).isZero();
        String dead = cluster.led().iterator().next();
        for (TestingMembers.Member member : cluster.members.values()) {
            var group = member.host.hosts().groups().replica(dead);
            group.context().loop().execute(group.log()::close);
        }
        cluster.nodes.run(25 * SECOND);

        assertThat(error(cluster.update("One", 3, "One.>", ""))).isZero();
        for (int i = 0; i < 3; i++) {
            assertThat(cluster.create("S" + i, 3, "").at("/cluster/raft_group").asText())
                    .isNotEmpty()
                    .isNotEqualTo(dead);
        }
        cluster.nodes.run(2 * SECOND);
        assertThat(Answers.replicas(cluster.info("One"))).hasSize(3);
        assertThat(cluster.metaLeader().cluster.reports().balancer().obstacles())
                .extracting(BalancerStatus.ObstacleView::message)
                .singleElement()
                .asString()
                .startsWith("Group " + dead + " on n1, n2, n3 has no leader");
    }

    @Test
    void aGroupThatLostHalfOfItsReplicasGetsNoStream() {
        TestingMembers cluster = new TestingMembers(2, 3, 3, "");
        cluster.awaitGroups(3);
        String node = cluster.create("S", 2, "").at("/cluster/leader").asText();
        cluster.api("STREAM.DELETE.S", "");
        cluster.nodes.run(SECOND);
        cluster.crash(node, false);
        cluster.wipe(node);
        cluster.restart(node);
        cluster.nodes.run(6 * SECOND);

        assertThat(error(cluster.create("T", 2, ""))).isZero();
        assertThat(cluster.store("T.a")).isZero();
    }
}
