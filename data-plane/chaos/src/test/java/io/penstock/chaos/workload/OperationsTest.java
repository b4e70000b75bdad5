package io.penstock.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What a run counts as answered, as answered late and as given up. */
class OperationsTest {
    private final Operations operations = new Operations("things", 3);

    @Test
    void triesAgainUntilThereIsAnAnswer() throws InterruptedException {
        AtomicInteger attempts = new AtomicInteger();
        assertThat(operations.run(1, () -> attempts.incrementAndGet() == 3)).isTrue();
        assertThat(operations.run(1, () -> true)).isTrue();
        assertThat(attempts).hasValue(3);
        assertThat(operations.done()).isEqualTo(2);
        assertThat(operations.failed()).isZero();
        assertThat(operations.line()).contains("2 answered", "1 of them after another attempt", "0 given up");
    }

    @Test
    void givesUpAfterItsAttempts() throws InterruptedException {
        AtomicInteger attempts = new AtomicInteger();
        assertThat(operations.run(1, () -> attempts.incrementAndGet() > 3)).isFalse();
        assertThat(attempts).hasValue(3);
        assertThat(operations.failed()).isEqualTo(1);
        assertThat(operations.gap().acks()).isZero();
    }

    @Test
    void aGapOfOneClientIsNotHiddenByTheOthers() {
        AtomicLong now = new AtomicLong();
        AckGap gap = new AckGap(now::get);
        gap.acked(1);
        for (; now.get() < 20; now.addAndGet(5)) {
            gap.acked(2);
        }
        assertThat(gap.longestOfOneNanos()).isEqualTo(20);
        assertThat(gap.longestNanos()).isEqualTo(5);
    }
}
