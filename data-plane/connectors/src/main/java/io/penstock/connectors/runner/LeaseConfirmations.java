package io.penstock.connectors.runner;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Tells whether the control plane has confirmed the runner's leases since some moment, without a clock. Thread-safe. */
final class LeaseConfirmations {
    private final AtomicLong written = new AtomicLong();
    private volatile long confirmed;

    long nextStatusNumber() {
        return written.incrementAndGet();
    }

    void confirm(long statusNumber) {
        confirmed = statusNumber;
    }

    /** Becomes true when a heartbeat that is sent after this call has been answered. */
    BooleanSupplier fromNow() {
        long now = written.get();
        return () -> confirmed > now;
    }
}
