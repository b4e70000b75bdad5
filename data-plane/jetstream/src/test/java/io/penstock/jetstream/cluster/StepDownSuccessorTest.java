package io.penstock.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.Replica;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepDownSuccessorTest {
    private static Replica replica(String node, String state) {
        return new Replica(
                node,
                !state.contains("learner"),
                state.equals("leader"),
                !state.contains("behind"),
                0,
                0,
                state.contains("offline"),
                null,
                state.contains("avoided"));
    }

    @ParameterizedTest
    @CsvSource({
        "avoided, well, ''",
        "avoided, avoided, b",
        "avoided behind, avoided, c",
        "offline, avoided, c",
        "learner, avoided, c",
        "avoided, behind,",
        "offline, offline,"
    })
    void aStoppingLeaderChoosesAnAvoidedVoterOnlyIfAllAreAvoided(String b, String c, String expected) {
        List<Replica> replicas = List.of(replica("a", "leader"), replica("b", b), replica("c", c));
        assertThat(StepDown.successor(replicas).orElse(null)).isEqualTo(expected);
    }
}
