package io.penstock.controlplane.tenants.transfer;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.vertx.ext.web.RoutingContext;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** One call that reads or writes payloads. Its bodies are counted as they pass. Only {@link #countAnswer} leaves the request's thread. */
public final class Transfer {
    private static final String KEY = "penstock.transfer";

    /** A call that would wait longer before it starts is refused. */
    private static final Duration LONGEST_ADMISSION = Duration.ofSeconds(5);

    /** A long transfer follows a changed rate or a suspension after this time. */
    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(2);

    private final RoutingContext routing;
    private final TransferMeter meter;
    private final Supplier<TransferTerms> current;
    private final boolean upload;
    private final AtomicLong answerBytes = new AtomicLong();
    private volatile TransferTerms terms;
    private long checkedNanos = System.nanoTime();
    private long pausedNanos;

    Transfer(RoutingContext routing, TransferMeter meter, Supplier<TransferTerms> current, boolean upload) {
        this.routing = routing;
        this.meter = meter;
        this.current = current;
        this.upload = upload;
        this.terms = current.get();
    }

    /** The transfer of a call whose permission is {@code messages:read} or {@code messages:write}. */
    public static Transfer of(RoutingContext routing) {
        return routing.get(KEY);
    }

    /** Refuses the call, or lets it start when the account's earlier transfers are paid off. */
    void begin() {
        if (terms.refusal() != null) {
            throw terms.refusal();
        }
        long wait = meter.count(terms, upload, 0, 0);
        if (wait > LONGEST_ADMISSION.toNanos()) {
            long seconds = Duration.ofNanos(wait).toSeconds();
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "The account's transfers are above its rate limit. Wait " + seconds + " s.")
                    .header("Retry-After", Long.toString(seconds));
        }
        LockSupport.parkNanos(meter.count(terms, upload, 0, 1));
        routing.put(KEY, this);
        var _ = routing.addEndHandler(_ -> countAnswer());
    }

    /** Counts what the answer has grown by, and waits for the rate. Throws when the transfer may not go on. */
    public void answered() {
        pause(countAnswer());
    }

    /** For a call that publishes many messages: counts one, and waits for the rate. Throws as {@link #answered} does. */
    public void countMessage() {
        pause(meter.count(terms, upload, 0, 1));
    }

    /** How long the rate has held this transfer back. */
    public long pausedNanos() {
        return pausedNanos;
    }

    private long countAnswer() {
        long written = routing.response().bytesWritten();
        return meter.count(terms, upload, Math.max(0, written - answerBytes.getAndAccumulate(written, Math::max)), 0);
    }

    InputStream counted(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int read() throws IOException {
                int next = in.read();
                pause(meter.count(terms, upload, next < 0 ? 0 : 1, 0));
                return next;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int read = in.read(bytes, offset, length);
                if (read > 0) {
                    pause(meter.count(terms, upload, read, 0));
                }
                return read;
            }
        };
    }

    /** It waits no longer than it was first told, so that the account's other transfers cannot starve it. */
    private void pause(long nanos) {
        long began = System.nanoTime();
        check();
        for (long left = nanos; left > 0 && !routing.response().closed(); ) {
            LockSupport.parkNanos(Math.min(left, BETWEEN_CHECKS.toNanos()));
            check();
            left = Math.min(nanos - (System.nanoTime() - began), meter.count(terms, upload, 0, 0));
        }
        pausedNanos += System.nanoTime() - began;
    }

    private void check() {
        if (System.nanoTime() - checkedNanos >= BETWEEN_CHECKS.toNanos()) {
            terms = current.get();
            checkedNanos = System.nanoTime();
        }
        if (terms.refusal() != null) {
            throw terms.refusal();
        }
    }
}
