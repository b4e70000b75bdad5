package io.penstock.benchmarks.latency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

class TallyTest {
    private static final long MILLI = 1_000_000;

    private final Tally tally = new Tally(2, 1);

    @Test
    void measuresFromTheIntendedSendTime() {
        for (int number = 0; number < 2; number++) {
            tally.acknowledged();
            tally.delivered(number, 600 * MILLI);
        }

        var latencies = tally.finish(900 * MILLI);

        assertThat(latencies.getMinValue()).isCloseTo(100 * MILLI, withinPercentage(1));
        assertThat(latencies.getMaxValue()).isCloseTo(600 * MILLI, withinPercentage(1));
        assertThat(tally.faults()).isEmpty();
    }

    @Test
    void waitsForAddedSecondsAndLetsNoQuietOneImproveAPercentile() {
        tally.addSecond();
        tally.addSecond();
        long[] waits = {1, 300, 1, 1, 100_000, 1};
        for (int number = 0; number < waits.length; number++) {
            assertThat(tally.complete()).isFalse();
            tally.acknowledged();
            tally.delivered(number, tally.due(number) + waits[number] * MILLI);
        }

        var latencies = tally.finish(103_000 * MILLI);

        assertThat(latencies.getTotalCount()).isEqualTo(2);
        assertThat(latencies.getValueAtPercentile(50)).isCloseTo(300 * MILLI, withinPercentage(1));
        assertThat(latencies.getMaxValue()).isCloseTo(100_000 * MILLI, withinPercentage(1));
        assertThat(tally.bySecond()).hasSize(3);
        assertThat(tally.faults()).isEmpty();
    }

    @Test
    void reportsALossDespiteADuplicateAndCountsItsWait() {
        tally.acknowledged();
        tally.failed("refused");
        tally.delivered(0, MILLI);
        tally.delivered(0, MILLI);

        assertThat(tally.finish(100_500 * MILLI).getMaxValue()).isCloseTo(100_000 * MILLI, withinPercentage(1));
        assertThat(tally.faults())
                .isEqualTo("of 2 messages, 1 undelivered, 1 unacknowledged, 1 duplicated; 1 errors refused");
    }
}
