package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Follows a subject by a subscription. Every message reaches this process, so a flood ends the tail. */
final class SubjectSource implements TailSource {
    /** Bytes a second, over two seconds, where a message counts at least {@link #LEAST_BYTES}: 200,000 small messages. */
    private static final long MAX_BYTES_A_SECOND = 64_000_000;

    private static final long LEAST_BYTES = 320;
    private static final long MEASURED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final AtomicLong received = new AtomicLong();
    private final Messaging.Feed feed;
    private long measuredSince = System.nanoTime();

    SubjectSource(Messaging messaging, String account, String pattern, TailBuffer buffer) {
        feed = messaging.subscribe(account, pattern, (subject, reply, bytes, message) -> {
            received.addAndGet(Math.max(bytes, LEAST_BYTES));
            if (OwnSubjects.isShown(subject, reply)) {
                buffer.offer(message);
            }
        });
    }

    @Override
    public void advance() {
        if (feed.isBroken()) {
            throw ProblemException.of(
                    ErrorCode.UNAVAILABLE,
                    "The tail lost its connection or could not keep up. Start it again, with a narrower subject if it is busy.");
        }
        long elapsed = System.nanoTime() - measuredSince;
        if (elapsed < MEASURED_NANOS) {
            return;
        }
        measuredSince += elapsed;
        if (received.getAndSet(0) * 1000 / TimeUnit.NANOSECONDS.toMillis(elapsed) > MAX_BYTES_A_SECOND) {
            throw ProblemException.of(
                    ErrorCode.QUOTA_EXCEEDED,
                    "The subject carries more than 200,000 messages or 64 MB a second. Tail a narrower subject, or its stream.");
        }
    }

    @Override
    public void close() {
        feed.close();
    }
}
