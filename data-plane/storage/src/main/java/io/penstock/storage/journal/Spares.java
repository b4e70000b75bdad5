package io.penstock.storage.journal;

import io.penstock.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Released segments that wait to be used again. Under heavy writes a checkpoint releases many at once, and overwriting them
 * is much cheaper than deleting them and growing new files. A background thread deletes the surplus once the journal has
 * slowed down. Thread-safe.
 */
final class Spares {
    private static final Logger LOG = LoggerFactory.getLogger(Spares.class);

    /** The most files held beyond those that are always kept. */
    static final int MAX_SURPLUS = 6;

    private final Disk disk;
    private final int kept;
    private final long idleNanos;

    /** Guarded by this, as all below. */
    private final ArrayDeque<Path> files;

    private long lastTaken = System.nanoTime();
    private boolean closed;

    /** Null while there is no surplus. */
    private Thread trimmer;

    /**
     * @param kept how many files are kept without a time limit
     * @param idleNanos the surplus is deleted when no file was asked for during this time
     */
    Spares(Disk disk, ArrayDeque<Path> files, int kept, long idleNanos) {
        this.disk = disk;
        this.files = files;
        this.kept = kept;
        this.idleNanos = idleNanos;
        trimLater();
    }

    synchronized int size() {
        return files.size();
    }

    /** Returns null when there is none. */
    synchronized Path take() {
        lastTaken = System.nanoTime();
        return files.poll();
    }

    synchronized void add(Path file) {
        files.add(file);
        trimLater();
    }

    private synchronized void trimLater() {
        if (files.size() > kept && trimmer == null) {
            trimmer = Thread.ofPlatform().name("journal-trim").daemon().start(this::trim);
        }
    }

    private void trim() {
        for (Path file = awaitSurplus(); file != null; file = awaitSurplus()) {
            try {
                disk.delete(file);
            } catch (IOException | RuntimeException e) {
                LOG.info("cannot delete the spare journal segment {}: {}", file, e.toString());
            }
        }
    }

    /** Returns the next file to delete, or null when the thread should end. */
    private synchronized Path awaitSurplus() {
        while (files.size() > kept) {
            long left = lastTaken + idleNanos - System.nanoTime();
            if (left <= 0 || closed) {
                return files.poll();
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                break;
            }
        }
        trimmer = null;
        return null;
    }

    /** Deletes the surplus now. */
    void close() {
        Thread busy;
        synchronized (this) {
            closed = true;
            busy = trimmer;
            notifyAll();
        }
        if (busy != null) {
            try {
                busy.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
