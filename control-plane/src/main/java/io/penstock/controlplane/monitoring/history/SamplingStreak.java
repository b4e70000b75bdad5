package io.penstock.controlplane.monitoring.history;

import java.time.Duration;
import java.time.Instant;

/** Tells a sample that waited behind others from one that is late because nothing was sampled. Thread-safe. */
final class SamplingStreak {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
    private static final Duration MAX_QUEUE_WAIT = Duration.ofMinutes(15);

    private Instant since = Instant.EPOCH;
    private Instant latest = Instant.EPOCH;

    /** Notes a sample of any account. */
    synchronized void add(Instant time) {
        if (time.isAfter(latest.plus(MAX_PAUSE))) {
            since = time;
        }
        latest = time.isAfter(latest) ? time : latest;
    }

    /** Whether this process has sampled without a pause from a recent deadline until now. */
    synchronized boolean covers(Instant deadline) {
        return since.isBefore(deadline) && latest.isBefore(deadline.plus(MAX_QUEUE_WAIT));
    }
}
