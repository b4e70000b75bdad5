package io.penstock.controlplane.tenants.transfer;

import io.penstock.controlplane.platform.web.Responses;
import io.penstock.controlplane.tenants.transfer.TransferMeter.Body;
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

/**
 * One call that reads or writes payloads. Its bodies are counted as they pass. Used by the request's thread, but for
 * {@link #countAnswer}, {@link #bytes} and {@link #displace}.
 */
public final class Transfer {
    private static final String KEY = "penstock.transfer";

    /** A call that would wait longer before it starts is refused. */
    private static final Duration LONGEST_ADMISSION = Duration.ofSeconds(5);

    /** A long transfer follows a changed rate, a suspension or the end of its caller's access after this time. */
    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(2);

    private final RoutingContext routing;
    private final TransferMeter meter;
    private final CallerCheck caller;
    private final Supplier<TransferTerms> current;
    private final boolean upload;
    private final AtomicLong answerBytes = new AtomicLong();
    private final AtomicLong requestBytes = new AtomicLong();
    private volatile TransferTerms terms;
    private volatile boolean awaitsUpload;
    private volatile boolean displaced;
    private long checkedNanos = System.nanoTime();
    private long pausedNanos;

    Transfer(
            RoutingContext routing,
            TransferMeter meter,
            CallerCheck caller,
            Supplier<TransferTerms> current,
            boolean upload) {
        this.routing = routing;
        this.meter = meter;
        this.caller = caller;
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
        long wait = meter.countCalls(terms, upload, 0);
        if (wait > LONGEST_ADMISSION.toNanos()) {
            long seconds = Duration.ofNanos(wait).toSeconds();
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "The account's transfers are above its rate limit. Wait " + seconds + " s.")
                    .header("Retry-After", Long.toString(seconds));
        }
        LockSupport.parkNanos(meter.countCalls(terms, upload, 1));
        routing.put(KEY, this);
        var _ = routing.addEndHandler(_ -> countAnswer());
    }

    /** Counts what the answer has grown by, and waits for the rate. Throws when the transfer may not go on. */
    public void answered() {
        pause(countAnswer());
    }

    /** For a call that publishes many messages: counts one, and waits for the rate. Throws as {@link #answered} does. */
    public void countMessage() {
        pause(meter.countCalls(terms, upload, 1));
    }

    /** How long the rate has held this transfer back. */
    public long pausedNanos() {
        return pausedNanos;
    }

    /** What both bodies have moved so far. */
    public long bytes() {
        return requestBytes.get() + answerBytes.get();
    }

    /** Makes the transfer end soon, because another call needs its slot. A stalled upload can only be cut. */
    public void displace() {
        displaced = true;
        if (awaitsUpload) {
            Responses.abort(routing.request());
        }
    }

    private long countAnswer() {
        long written = routing.response().bytesWritten();
        return meter.countBytes(
                terms, upload, Body.ANSWER, Math.max(0, written - answerBytes.getAndAccumulate(written, Math::max)));
    }

    InputStream counted(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int read;
                awaitsUpload = true;
                try {
                    requireSlot();
                    read = in.read(bytes, offset, length);
                } catch (IOException cut) {
                    requireSlot();
                    throw cut;
                } finally {
                    awaitsUpload = false;
                }
                if (read > 0) {
                    requestBytes.addAndGet(read);
                    pause(meter.countBytes(terms, upload, Body.REQUEST, read));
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
            left = Math.min(nanos - (System.nanoTime() - began), meter.countCalls(terms, upload, 0));
        }
        pausedNanos += System.nanoTime() - began;
    }

    private void requireSlot() {
        if (displaced) {
            throw ProblemException.of(
                    ErrorCode.UNAVAILABLE, "The service is busy, and has ended this slow transfer to let another run.");
        }
    }

    private void check() {
        requireSlot();
        if (System.nanoTime() - checkedNanos >= BETWEEN_CHECKS.toNanos()) {
            caller.requireStillValid();
            terms = current.get();
            checkedNanos = System.nanoTime();
        }
        if (terms.refusal() != null) {
            throw terms.refusal();
        }
    }
}
