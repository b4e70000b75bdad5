package io.penstock.controlplane.people.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PacedChecksTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void aFloodSpendsOnlyItsOwnPersonsChecks() {
        PacedChecks checks = new PacedChecks(Thread::startVirtualThread, nanos::get, Duration.ofDays(1));

        for (int call = 0; call < 1_000; call++) {
            assertThat(checks.holds("flood", "session " + call, () -> answer(true)))
                    .isTrue();
        }

        assertThat(asked).hasValue(PacedChecks.BURST);
        assertThat(checks.holds("other", "session", () -> answer(false))).isFalse();
        nanos.addAndGet(PacedChecks.INTERVAL.toNanos());
        assertThat(checks.holds("flood", "session", () -> answer(false))).isFalse();
    }

    @Test
    void callsGoOnBesideAProviderThatHangsAndShareOneCheck() {
        Queue<Runnable> hanging = new ArrayDeque<>();
        PacedChecks checks = new PacedChecks(hanging::add, nanos::get, Duration.ofMillis(1));

        for (int call = 0; call < 10; call++) {
            assertThat(checks.holds("person", "session", () -> answer(false))).isTrue();
        }

        assertThat(hanging).hasSize(1);
        hanging.remove().run();
        assertThat(asked).hasValue(1);
        checks.holds("person", "session", () -> answer(true));
        assertThat(hanging).hasSize(1);
    }

    private boolean answer(boolean holds) {
        asked.incrementAndGet();
        return holds;
    }
}
