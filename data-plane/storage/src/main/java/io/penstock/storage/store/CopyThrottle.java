package io.penstock.storage.store;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Limits what the snapshots and repairs of one node fetch together. Thread-safe. */
public final class CopyThrottle {
    /** Segments that are fetched or verified at a time. Each is held in memory. */
    private static final int MAX_SEGMENTS = 2;

    /** Work on one segment. */
    interface Step<T> {
        T run() throws IOException;
    }

    private final Semaphore slots = new Semaphore(MAX_SEGMENTS, true);
    private final LongSupplier bytesPerSecond;
    private final LongSupplier clock;
    private final LongConsumer wait;
    private final LongAdder fetched = new LongAdder();

    /** When the next segment may start. Guarded by this. */
    private long nextNanos;

    /** @param bytesPerSecond the rate in force; 0 for no limit */
    public CopyThrottle(LongSupplier bytesPerSecond) {
        this(bytesPerSecond, System::nanoTime, LockSupport::parkNanos);
    }

    CopyThrottle(LongSupplier bytesPerSecond, LongSupplier clock, LongConsumer wait) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.wait = wait;
        this.nextNanos = clock.getAsLong();
    }

    public static CopyThrottle unlimited() {
        return new CopyThrottle(() -> 0);
    }

    /** Bytes of messages and subject indexes fetched since the start. */
    public long fetchedBytes() {
        return fetched.sum();
    }

    /** Runs a step once a slot is free. */
    <T> T inSlot(Step<T> step) throws IOException {
        try {
            slots.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the copy was cancelled", e);
        }
        try {
            return step.run();
        } finally {
            slots.release();
        }
    }

    /**
     * Waits until so many bytes may be fetched.
     *
     * @param round how often the copy has ended behind its source. Each round doubles the rate, so that a copy
     *     overtakes writers that are faster than the limit
     */
    void acquire(long bytes, int round) throws IOException {
        long start = reserve(bytes >> Math.min(round, 32));
        for (long left; (left = start - clock.getAsLong()) > 0; ) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IOException("the copy was cancelled");
            }
            wait.accept(left);
        }
        fetched.add(bytes);
    }

    private synchronized long reserve(long bytes) {
        long rate = bytesPerSecond.getAsLong();
        long now = clock.getAsLong();
        long start = rate > 0 && nextNanos - now > 0 ? nextNanos : now;
        nextNanos = start + (rate > 0 ? (long) (bytes * 1e9 / rate) : 0);
        return start;
    }
}
