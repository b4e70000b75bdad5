package io.penstock.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.transport.WriteDeadline.Verdict;
import org.junit.jupiter.api.Test;

class WriteDeadlineTest {
    private static final long DEADLINE = 10;

    private final WriteDeadline deadline = new WriteDeadline();

    @Test
    void whoTakesNothingIsStuckOnceTheDeadlineIsOver() {
        deadline.mark(0, 100, 500);

        assertThat(deadline.judge(10, 100, 500, DEADLINE)).isEqualTo(Verdict.IN_TIME);
        assertThat(deadline.judge(11, 100, 500, DEADLINE)).isEqualTo(Verdict.STUCK);
    }

    @Test
    void whoTakesSomethingIsSlowAndMustGoOnTaking() {
        deadline.mark(0, 100, 500);

        assertThat(deadline.judge(11, 101, 500, DEADLINE)).isEqualTo(Verdict.SLOW);
        assertThat(deadline.judge(21, 101, 500, DEADLINE)).isEqualTo(Verdict.IN_TIME);
        assertThat(deadline.judge(22, 101, 500, DEADLINE)).isEqualTo(Verdict.STUCK);
    }

    @Test
    void whatCameLaterHasItsOwnTime() {
        deadline.mark(0, 100, 500);

        assertThat(deadline.judge(9, 500, 900, DEADLINE)).isEqualTo(Verdict.IN_TIME);
        assertThat(deadline.judge(19, 500, 900, DEADLINE)).isEqualTo(Verdict.IN_TIME);
    }
}
