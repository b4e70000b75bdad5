package io.penstock.support.job;

import java.time.Duration;

/** The pause before a retry. It starts at {@code first} and doubles, at most ten times and up to {@code max}. */
public record Backoff(Duration first, Duration max) {
    private static final int MAX_DOUBLINGS = 10;

    /** The pause after a failure that follows {@code earlierFailures} others. */
    public Duration pause(int earlierFailures) {
        Duration pause = first.multipliedBy(1L << Math.clamp(earlierFailures, 0, MAX_DOUBLINGS));
        return pause.compareTo(max) > 0 ? max : pause;
    }

    /** {@link #pause} as a PostgreSQL interval, from the column that counts the earlier failures. */
    String sql(String column) {
        return "least(interval '%s' * (1 << least(%s, %s)), interval '%s')"
                .formatted(first, column, MAX_DOUBLINGS, max);
    }
}
