package io.penstock.jetstream.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.RaftGroup.LogState;
import io.penstock.jetstream.cluster.rpc.ReplicaReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecoveryPlanTest {
    private static final List<String> THREE = List.of("a", "b", "c");

    private static ReplicaReport intact(long term, long index, List<List<String>> quorums) {
        return new ReplicaReport(new LogState(index, term, term, quorums, false), "", 0, 1, List.of());
    }

    private static ReplicaReport withoutLog(long checkpoint) {
        return new ReplicaReport(new LogState(0, 0, 0, List.of(), true), "", checkpoint, 1, List.of());
    }

    private static Optional<RecoveryPlan> plan(Map<String, ReplicaReport> replicas, String... gone) {
        return RecoveryPlan.of("G", replicas, THREE, replicas::containsKey, List.of(gone)::contains);
    }

    @Test
    void aMajorityNeedsNoRecovery() {
        ReplicaReport voter = intact(1, 9, List.of(THREE));

        assertThat(plan(Map.of("a", voter, "b", voter), "c")).isEmpty();
    }

    @Test
    void waitsForAVoterThatMayReturn() {
        RecoveryPlan plan = plan(Map.of("a", intact(1, 9, List.of(THREE))), "b").orElseThrow();

        assertThat(plan.waitsFor()).containsExactly("c");
        assertThat(plan.ready()).isFalse();
    }

    @Test
    void halfOfTheVotersHaveEveryCommittedEntryInTheNewerTerm() {
        List<List<String>> four = List.of(List.of("a", "b", "c", "d"));

        RecoveryPlan plan = plan(Map.of("a", intact(1, 9, four), "b", intact(2, 7, four)), "c", "d")
                .orElseThrow();

        assertThat(plan.lossless()).isTrue();
        assertThat(plan.survivor()).isEqualTo("b");
    }

    @Test
    void aLearnerThatIsAsNewAsTheLastVoterDoesNotHideIt() {
        ReplicaReport replica = intact(3, 23, List.of(List.of("b", "c")));

        RecoveryPlan plan = plan(Map.of("a", replica, "c", replica), "b").orElseThrow();

        assertThat(plan.lossless()).isTrue();
        assertThat(plan.survivor()).isEqualTo("c");
    }

    @Test
    void aLostMajorityOfEitherSetOfAJointConfigurationMayHaveCommitted() {
        ReplicaReport joint = intact(1, 9, List.of(List.of("a", "b"), THREE));

        assertThat(plan(Map.of("a", joint), "b", "c").orElseThrow().lossless()).isFalse();
    }

    @Test
    void checkpointsBeyondEveryLogWin() {
        ReplicaReport behind = intact(3, 9, List.of(THREE));

        assertThat(plan(Map.of("a", behind, "b", withoutLog(8), "c", withoutLog(0)))
                        .orElseThrow()
                        .survivor())
                .isEqualTo("a");
        assertThat(plan(Map.of("a", behind, "b", withoutLog(8), "c", withoutLog(10)))
                        .orElseThrow()
                        .survivor())
                .isEqualTo("c");
    }
}
