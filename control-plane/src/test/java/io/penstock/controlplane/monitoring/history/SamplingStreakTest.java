package io.penstock.controlplane.monitoring.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class SamplingStreakTest {
    private static final Instant START = Instant.parse("2026-12-01T00:00:00Z");

    @Test
    void coversABacklogButNeitherAPauseNorAVeryLongWait() {
        SamplingStreak streak = new SamplingStreak();
        for (int second = 0; second <= 1200; second += 10) {
            streak.add(START.plusSeconds(second));
        }
        assertThat(streak.covers(START.plusSeconds(900))).isTrue();
        assertThat(streak.covers(START.plusSeconds(100))).isFalse();

        streak.add(START.plusSeconds(1300));

        assertThat(streak.covers(START.plusSeconds(900))).isFalse();
    }
}
