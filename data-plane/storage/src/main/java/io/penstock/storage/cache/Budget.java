package io.penstock.storage.cache;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Bytes that many holders share. It refuses nothing: each holder asks whether to give its bytes back. */
public final class Budget {
    private final long mostBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();

    Budget(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** A holder that had {@code before} bytes has {@code now}. */
    public void change(long before, long now) {
        if (before != now) {
            bytes.addAndGet(now - before);
            holders.addAndGet(Long.signum(now) - Long.signum(before));
        }
    }

    public boolean exceeded() {
        return bytes.get() > mostBytes;
    }

    /** Whether the budget is exceeded and a holder of this many bytes has at least half the average. */
    public boolean mustRelease(long held) {
        return held > 0 && exceeded() && 2 * held * holders.get() >= bytes.get();
    }

    public long mostBytes() {
        return mostBytes;
    }

    public long bytes() {
        return bytes.get();
    }
}
