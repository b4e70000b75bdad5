package io.penstock.jetstream.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.time.PauseClock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StallsTest {
    private final PauseClock clock = new PauseClock();
    private final Stalls stalls = new Stalls(clock);
    private long now;

    /** The clock counts what a gap has beyond 200 ms as a pause. */
    private void ticks(int count, long gapMillis) {
        for (int i = 0; i < count; i++) {
            now += TimeUnit.MILLISECONDS.toNanos(gapMillis);
            clock.tick(now);
        }
    }

    @Test
    void aSlowStartIsNoStall() {
        ticks(4, 1_000);
        assertThat(stalls.millis(now)).isZero();

        stalls.serving(now);
        ticks(3, 100);
        assertThat(stalls.millis(now)).isZero();
    }

    @Test
    void pausesOfAServingNodeCountForFiveSeconds() {
        ticks(4, 1_000);
        stalls.serving(now);

        ticks(1, 1_000);
        ticks(1, 3_000);
        assertThat(stalls.millis(now)).isEqualTo(800 + 1_000);

        ticks(50, 100);
        assertThat(stalls.millis(now)).isZero();
    }
}
