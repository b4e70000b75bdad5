package io.penstock.server.archive;

import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Limits the temporary files of uploads to the free disk space above the node's reserve. One upload may always run,
 * because uploads are what frees a full disk. Thread-safe; uploads are admitted in order.
 */
final class SpoolRoom {
    /** The usual size of a full object. */
    private static final long FILE_BYTES = 64L << 20;

    /** The largest reserve below which a node refuses publishes. */
    private static final long RESERVE_BYTES = 256L << 20;

    private static final int MAX_FILES = 16;

    private final LongSupplier freeBytes;
    private final Semaphore permits = new Semaphore(MAX_FILES, true);

    SpoolRoom(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    /** Waits for room, and returns the permits to release. The fewer files fit, the more permits each one takes. */
    int acquire() throws InterruptedException {
        int files = Math.clamp((freeBytes.getAsLong() - RESERVE_BYTES) / FILE_BYTES, 1, MAX_FILES);
        int count = Math.ceilDiv(MAX_FILES, files);
        permits.acquire(count);
        return count;
    }

    void release(int count) {
        permits.release(count);
    }

    boolean isFull() {
        return permits.availablePermits() == 0;
    }
}
