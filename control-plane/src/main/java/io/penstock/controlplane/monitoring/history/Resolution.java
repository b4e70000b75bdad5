package io.penstock.controlplane.monitoring.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;

/** The lengths of buckets, finest first, and how long each is kept. A series has about 1,500 rows in all. */
public enum Resolution {
    MINUTE(60, 6),
    TEN_MINUTES(600, 72),
    HOUR(3600, 720);

    private final int seconds;
    private final int keptHours;

    Resolution(int seconds, int keptHours) {
        this.seconds = seconds;
        this.keptHours = keptHours;
    }

    public int seconds() {
        return seconds;
    }

    public Duration kept() {
        return Duration.ofHours(keptHours);
    }

    /** The start of the bucket that holds this time. */
    Instant floor(Instant time) {
        return Instant.ofEpochSecond(Math.floorDiv(time.getEpochSecond(), seconds) * seconds);
    }

    /** The start of the oldest bucket that is kept. */
    Instant oldest(Instant now) {
        return floor(now.minus(kept())).minusSeconds(seconds);
    }

    /** The finest one that reaches back to {@code from}. */
    static Resolution reaching(Instant from, Instant now) {
        return Arrays.stream(values())
                .filter(resolution -> !from.isBefore(resolution.oldest(now)))
                .findFirst()
                .orElse(HOUR);
    }
}
