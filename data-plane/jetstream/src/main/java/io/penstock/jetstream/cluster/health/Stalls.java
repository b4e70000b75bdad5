package io.penstock.jetstream.cluster.health;

import io.penstock.protocol.time.PauseClock;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Measures {@link Vitals#stallMillis}. Pauses before the node serves do not count, because loading classes and stores holds
 * up a healthy process too. Times are those of {@link System#nanoTime}.
 */
final class Stalls {
    private static final long SPAN_NANOS = 5_000_000_000L;

    /** One pause, however long, is no series. */
    private static final long MAX_EACH_NANOS = 1_000_000_000L;

    private final PauseClock clock;
    private volatile OptionalLong servingSince = OptionalLong.empty();

    Stalls(PauseClock clock) {
        this.clock = clock;
    }

    void serving(long now) {
        servingSince = OptionalLong.of(now);
    }

    long millis(long now) {
        long span = Math.min(SPAN_NANOS, now - servingSince.orElse(now));
        return TimeUnit.NANOSECONDS.toMillis(clock.recentPauses(span, MAX_EACH_NANOS, now));
    }
}
