package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class GapAimTest {
    @Test
    void aLongGapIsAMissAndNoViolation() {
        Violations violations = new Violations();
        GapAim.ONE_NODE_LOST.check(6_000, violations);
        assertThat(violations.misses()).isEmpty();

        GapAim.ONE_NODE_LOST.check(6_001, violations);
        assertThat(violations.misses()).hasSize(1);
        assertThat(violations.count()).isZero();
        assertThat(violations.passed()).isTrue();
    }

    @Test
    void aClusterThatIsStuckFailsItsRun() {
        Violations violations = new Violations();
        violations.stuck("no write");

        assertThat(violations.count()).isZero();
        assertThat(violations.passed()).isFalse();
    }

    @Test
    void anAimIsMissedByTheMiddleOrByTheWorst() {
        assertThat(GapAim.LEADER_KILLED.verdict(List.of(1_000L, 200L, 500L))).endsWith("met");
        assertThat(GapAim.LEADER_KILLED.verdict(List.of(1_000L, 200L, 501L))).endsWith("MISSED");
        assertThat(GapAim.LEADER_KILLED.verdict(List.of(1_001L, 200L, 500L))).endsWith("MISSED");
    }
}
