package io.penstock.jetstream.archive;

import io.penstock.jetstream.state.StreamMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Spaces out the attempts at one kind of work on a stream, and logs the first failure of a series. Owned by the loop. */
final class Backoff {
    private static final Logger LOG = LoggerFactory.getLogger(Backoff.class);
    private static final long MAX_PAUSE_NANOS = 8 * ArchiveContext.SECOND;

    /** A series is over when nothing failed for this long, for example because the work is no longer due. */
    private static final long SERIES_NANOS = 300 * ArchiveContext.SECOND;

    private final ArchiveContext context;
    private final StreamMachine stream;
    private final String work;

    private int failures;
    private long failedAt;

    Backoff(ArchiveContext context, StreamMachine stream, String work) {
        this.context = context;
        this.stream = stream;
        this.work = work;
    }

    void failed(Throwable cause) {
        if (!failing()) {
            LOG.warn("stream {}: archive {} failed and will be retried: {}", stream.name(), work, cause.toString());
            failures = 0;
        }
        context.jobs().failures.increment();
        failures++;
        failedAt = context.steady();
    }

    void succeeded() {
        failures = 0;
    }

    boolean failing() {
        return failures > 0 && context.steady() - failedAt < SERIES_NANOS;
    }

    /** The first retry does not wait. */
    boolean waiting() {
        return failures > 1
                && context.steady() - failedAt
                        < Math.min(MAX_PAUSE_NANOS, (failures - 1) * (ArchiveContext.SECOND / 2));
    }
}
