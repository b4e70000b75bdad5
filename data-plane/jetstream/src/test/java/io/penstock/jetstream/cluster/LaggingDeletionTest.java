package io.penstock.jetstream.cluster;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream is deleted while its leader hears nothing of the metadata; in virtual time. */
class LaggingDeletionTest {
    private final TestingMembers cluster = new TestingMembers(85, 3, 3, "az:").withSoloStreams();
    private String name;
    private TestingMembers.Member leader;

    private void createOnALaggingNode(int replicas, long lagNanos) {
        cluster.awaitGroups(3);
        cluster.nodes.run(5 * SECOND);
        for (int i = 0; leader == null || leader == cluster.metaLeader(); i++) {
            assertThat(i).isLessThan(10);
            name = "S" + i;
            cluster.create(name, replicas, "");
            leader = cluster.members.get(cluster.leader(name));
        }
        cluster.nodes.deafen(leader.name, MetaMachine.GROUP);
        var _ = cluster.nodes.loop(leader.name).schedule(lagNanos, cluster.nodes::heal);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theAnswerWaitsUntilTheLeaderHasStopped(int replicas) {
        createOnALaggingNode(replicas, SECOND / 3);

        assertThat(cluster.api("STREAM.DELETE." + name, "").path("success").asBoolean())
                .isTrue();

        assertThat(leader.host.stream(name)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void afterALongerLagOnlyTheNextStreamOfTheNameWaits(int replicas) {
        createOnALaggingNode(replicas, 2 * SECOND);
        var old = leader.host.stream(name);

        assertThat(cluster.api("STREAM.DELETE." + name, "").path("success").asBoolean())
                .isTrue();
        assertThat(leader.host.stream(name)).isSameAs(old);

        assertThat(Answers.error(cluster.create(name, 4 - replicas, ""))).isZero();
        assertThat(leader.host.stream(name)).isNotSameAs(old);
    }
}
