package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A majority is gone, and voters come back. */
class ReturningVoterTest {
    private static final int ELECTION_MILLIS = 1_500;

    /** With this spread the engine's own timers strike long after the test's patience is over. */
    private static final int NO_TIMERS = 36_000_000;

    @AutoClose
    private RaftRig rig;

    private String leader;
    private List<String> followers;

    private void elect(int spreadMillis) {
        rig = new RaftRig(UnaryOperator.identity(), ELECTION_MILLIS, spreadMillis);
        rig.commit(1);
        rig.untilAllHave(1);
        leader = rig.leaderWithLease();
        followers = rig.nodes().stream().filter(node -> !node.equals(leader)).toList();
    }

    @Test
    void isElectedThoughTheOneThatStayedHasSpentItsVoteOnItself() {
        elect(NO_TIMERS);
        long term = rig.log(leader).term();
        long earlyBefore = rig.node(followers.getLast()).engine.earlyElections();
        rig.kill(followers.getFirst());
        rig.stop(leader);
        rig.until(
                "who is left stands in vain",
                () -> rig.node(followers.getLast()).engine.earlyElections() > earlyBefore);

        rig.revive(leader);

        rig.commit(2);
        assertThat(rig.log(rig.leader()).term()).isGreaterThanOrEqualTo(term + 2);
    }

    /** The time is a promise, not a speed: a slow machine only keeps it longer. */
    @Test
    void helpsNobodyAsLongAsALeaderThatIsCutOffMayCountOnIt() {
        elect(200);
        followers.forEach(rig::kill);
        rig.kill(leader);
        long back = System.nanoTime();

        followers.forEach(rig::revive);

        rig.leader();
        assertThat(Duration.ofNanos(System.nanoTime() - back))
                .isGreaterThanOrEqualTo(Duration.ofMillis(ELECTION_MILLIS));
    }
}
