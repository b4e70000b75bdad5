package io.penstock.storage;

import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link StorageListener} that writes to the log and counts. Thread-safe. */
public final class StorageMetrics implements StorageListener {
    private static final Logger LOG = LoggerFactory.getLogger(StorageMetrics.class);

    /** A full disk fails every write, so each reason is logged only once in this time. */
    private static final long REPEAT_NANOS = 60_000_000_000L;

    private final Map<String, Long> logged = new ConcurrentHashMap<>();
    private final LongAdder damaged = new LongAdder();
    private final LongAdder writeFailures = new LongAdder();
    private final LongAdder unknown = new LongAdder();

    @Override
    public void damaged(String file, long offset, String detail) {
        damaged.increment();
        LOG.error("damage in {} at offset {}: {}", file, offset, detail);
    }

    @Override
    public void writeFailed(String file, Exception cause) {
        writeFailures.increment();
        long now = System.nanoTime();
        Long loggedAt = logged.get(reasonOf(cause));
        if (loggedAt == null || now - loggedAt >= REPEAT_NANOS) {
            logged.values().removeIf(at -> now - at >= REPEAT_NANOS);
            logged.put(reasonOf(cause), now);
            LOG.error("cannot write {}: {}", file, cause.toString());
        }
    }

    private static String reasonOf(Exception cause) {
        return String.valueOf(cause instanceof FileSystemException named ? named.getReason() : cause.getMessage());
    }

    @Override
    public void unknown(String file, String detail) {
        unknown.increment();
        LOG.warn("unknown file {}: {}", file, detail);
    }

    /** Damaged records and files met since the start; a record read twice counts twice. */
    public long damagedCount() {
        return damaged.sum();
    }

    public long writeFailureCount() {
        return writeFailures.sum();
    }

    public long unknownCount() {
        return unknown.sum();
    }
}
