package io.penstock.controlplane.recovery.accountdata;

import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;

/** Ends a transfer whose client has fallen a minute behind the slowest rate, which frees its slot. Used by the request's thread. */
final class Pace {
    static final long MIN_BYTES_A_SECOND = 32 << 10;
    static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private long delayNanos;

    /** Counts the time for which the client kept the transfer waiting. A client saves up nothing by being fast. */
    void count(long waitedNanos, long bytes) {
        delayNanos = Math.max(0, delayNanos + waitedNanos - bytes * 1_000_000_000 / MIN_BYTES_A_SECOND);
        if (delayNanos > MAX_DELAY.toNanos()) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The transfer is slower than 32 KiB a second.");
        }
    }

    /** A clock that stands still while the account's rate holds the transfer back. */
    static long clientNanos(Transfer transfer) {
        return System.nanoTime() - transfer.pausedNanos();
    }

    static InputStream of(InputStream upload, Transfer transfer) {
        Pace pace = new Pace();
        return new FilterInputStream(upload) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                long began = clientNanos(transfer);
                int read = in.read(bytes, offset, length);
                pace.count(clientNanos(transfer) - began, Math.max(0, read));
                return read;
            }
        };
    }
}
