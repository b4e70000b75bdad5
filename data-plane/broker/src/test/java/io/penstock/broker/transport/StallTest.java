package io.penstock.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StallTest {
    private static final long STEP = 2_000_000L;
    private static final long BEHIND = 48L << 20;

    private long pending = BEHIND;

    /** Adds a burst for a receiver that reads so much in a step, and answers the steps that the publisher waits. */
    private int burst(int bytes, int readPerStep) {
        Stall stall = new Stall(pending);
        pending += bytes;
        int steps = 0;
        do {
            pending -= readPerStep;
            steps++;
        } while (stall.continues(STEP, pending));
        return steps;
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 20, 45})
    void theBacklogOfASteadyReaderDoesNotGrowUnderFullReads(int megabytesPerSecond) {
        for (int i = 0; i < 1_000; i++) {
            burst(ReadBuffer.CAPACITY, megabytesPerSecond * 2_000);
        }
        assertThat(pending).isLessThanOrEqualTo(BEHIND);
    }

    @Test
    void aReceiverThatReadsNothingCostsOneStepForASmallMessageAndTwentyAtMost() {
        assertThat(burst(200, 0)).isEqualTo(1);
        assertThat(burst(8 << 20, 0)).isEqualTo(20);
    }
}
