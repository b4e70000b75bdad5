package io.penstock.consensus.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.TestingGroupLoop;
import org.junit.jupiter.api.Test;

class IdleCommitTimerTest {
    private static final long MILLI = 1_000_000;

    private final TestingGroupLoop loop = new TestingGroupLoop();
    private boolean idle = true;
    private int told;
    private final IdleCommitTimer notice = new IdleCommitTimer(loop, () -> idle, () -> told++);

    @Test
    void tellsAtOnceAfterAQuietTime() {
        notice.committed();

        assertThat(told).isEqualTo(1);
    }

    @Test
    void waitsForTheNextAppendWhileTheGroupIsAtWork() {
        notice.committed();
        for (int i = 0; i < 10; i++) {
            idle = false;
            loop.advance(MILLI / 2);
            idle = true;
            notice.committed();
            idle = false;
        }
        loop.advance(10 * MILLI);

        assertThat(told).isEqualTo(1);
    }

    @Test
    void tellsOfTheLastCommitWhenNoAppendFollows() {
        notice.committed();
        loop.advance(MILLI / 10);
        notice.committed();
        loop.advance(MILLI / 10);
        notice.committed();

        assertThat(told).isEqualTo(1);
        assertThat(notice.wanted()).isFalse();
        loop.advance(2 * MILLI);
        assertThat(told).isEqualTo(2);
        assertThat(notice.wanted()).isTrue();
    }

    /** Each entry takes 4 ms to commit. */
    private void publishOneAtATime(int count, long pauseNanos) {
        for (int i = 0; i < count; i++) {
            idle = false;
            notice.proposed();
            loop.advance(4 * MILLI);
            idle = true;
            notice.committed();
            loop.advance(pauseNanos);
        }
    }

    @Test
    void leavesCommitsToTheNextAppendOfADistantPublisherUntilItStops() {
        publishOneAtATime(40, 3 * MILLI);
        told = 0;
        publishOneAtATime(100, 3 * MILLI);
        assertThat(told).isZero();
        assertThat(notice.wanted()).isFalse();
        loop.advance(2 * MILLI);
        assertThat(told).isOne();
        assertThat(notice.wanted()).isTrue();
    }

    @Test
    void tellsAtOnceWhenProposalsAreMoreThanARoundTripApart() {
        publishOneAtATime(100, 6 * MILLI);
        publishOneAtATime(1, 0);
        assertThat(told).isEqualTo(101);
    }

    @Test
    void keepsSilentOnceItLeadsNoMore() {
        notice.committed();
        loop.advance(MILLI / 10);
        notice.committed();
        idle = false;
        loop.advance(2 * MILLI);

        assertThat(told).isEqualTo(1);
        assertThat(notice.wanted()).isFalse();
    }
}
