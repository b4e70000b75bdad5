package io.penstock.jetstream.move;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.link.VersionRange;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.TestingStates;
import io.penstock.jetstream.state.feature.StateKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stream in memory with one replica follows the new rules at once, also while other nodes have the last release. */
class MoveInARollTest {
    private static final String MEMORY = "\"storage\":\"memory\"";

    @ParameterizedTest
    @CsvSource({"RESENDS, true", "FINISHED_JOBS, true", "RESENDS, false"})
    void itsReplicasGetNoStateThatAnOlderNodeCannotRead(StateKind kind, boolean rolling) {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "").withSoloStreams();
        if (rolling) {
            cluster.nodes.version("n3", VersionRange.LAST_RELEASE);
        }
        cluster.awaitGroups(3);
        assertThat(Answers.error(cluster.create("S", 1, MEMORY))).isZero();
        TestingStates.add(kind, machine(cluster));

        assertThat(Answers.error(cluster.update("S", 3, "S.>", MEMORY))).isZero();
        cluster.nodes.run(10 * SECOND);

        assertThat(machine(cluster).isVolatile()).isFalse();
        assertThat(machine(cluster).features().has(kind)).isEqualTo(!rolling);
    }

    private static StreamMachine machine(TestingMembers cluster) {
        return cluster.members.get(cluster.leader("S")).host.stream("S").machine();
    }
}
