package io.penstock.controlplane.activity.sample;

import java.time.Duration;

/**
 * How much one reading of an account may take.
 *
 * @param statuses how many streams, and how many consumers, are asked for their status
 * @param time after this no further request is sent
 */
public record SampleBounds(int streams, int consumers, int statuses, Duration time) {
    /** For a reading that somebody waits for. An account that exceeds it is called large. */
    public static final SampleBounds QUICK = new SampleBounds(256, 256, 256, Duration.ofSeconds(4));

    public static final SampleBounds FULL = new SampleBounds(10_000, 5_000, 1_000, Duration.ofSeconds(30));

    public boolean holds(long streamCount, long consumerCount) {
        return streamCount <= streams && consumerCount <= consumers;
    }
}
