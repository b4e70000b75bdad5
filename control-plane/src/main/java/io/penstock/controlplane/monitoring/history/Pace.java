package io.penstock.controlplane.monitoring.history;

import java.time.Duration;
import java.time.Instant;

/** When an account is sampled next. Pure. */
record Pace(Duration interval, Duration idleInterval) {
    /** An idle account waits so many times as long as it has been idle. */
    private static final int IDLE_FACTOR = 4;

    /** A large account waits so many times as long as its sample took, which bounds its share of a worker. */
    private static final int LARGE_FACTOR = 10;

    /** How late a sample may be, beyond twice its wait, before the time since the last one is a gap. */
    private static final Duration LATE = Duration.ofSeconds(30);

    private static final Duration SHORTEST = Duration.ofSeconds(4);
    private static final int MOST_DOUBLINGS = 4;

    /** The least wait. Lists of a large account show its latest sample, so it may be sampled sooner while somebody looks. */
    Duration shortest(boolean large, Duration took) {
        return large ? longer(SHORTEST, took.multipliedBy(LARGE_FACTOR)) : interval;
    }

    Duration planned(Duration shortest, Duration idleFor) {
        Duration idle = idleFor.multipliedBy(IDLE_FACTOR);
        return longer(longer(shortest, interval), idle.compareTo(idleInterval) > 0 ? idleInterval : idle);
    }

    /** Until when the next sample continues the history without a gap. */
    static Instant continuesUntil(Instant sampled, Duration wait) {
        return sampled.plus(wait.multipliedBy(2)).plus(LATE);
    }

    Duration afterFailures(int failures) {
        return interval.multipliedBy(1L << Math.min(MOST_DOUBLINGS, Math.max(0, failures - 1)));
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
