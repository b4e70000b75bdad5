package io.penstock.jetstream.failover.standby;

import io.penstock.jetstream.consumer.deadletter.LetterReply;

/** How long to wait for a standby's next cut. With a fixed timeout, a standby whose cuts take longer would never be heard. */
final class GrowingTimeout {
    private static final long MIN_NANOS = 4_000_000_000L;
    private static final long MAX_NANOS = 32_000_000_000L;

    private long nanos = MIN_NANOS;

    long nanos() {
        return nanos;
    }

    void failed(LetterReply reply) {
        if (reply.status() == LetterReply.Status.UNANSWERED) {
            nanos = Math.min(2 * nanos, MAX_NANOS);
        }
    }

    void reset() {
        nanos = MIN_NANOS;
    }
}
