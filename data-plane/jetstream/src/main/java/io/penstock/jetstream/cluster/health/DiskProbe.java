package io.penstock.jetstream.cluster.health;

import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes, syncs and reads one page on a thread of its own. It is the same work on every node, whatever tenants do, and it
 * shows a hang on an idle node. Thread-safe.
 */
final class DiskProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final int PAGE_BYTES = 4096;
    private static final int PROBES_KEPT = 3;

    private final Disk disk;
    private final Path path;
    private final Semaphore wanted = new Semaphore(0);
    private volatile long quickestMillis;
    private volatile boolean closed;

    DiskProbe(Disk disk, Path directory) {
        this.disk = disk;
        this.path = directory.resolve("probe");
    }

    void start() {
        Thread.ofPlatform().name("disk-probe").daemon().start(this::run);
    }

    void request() {
        wanted.release();
    }

    /** The quickest of the last probes, so that a single pause does not count. */
    long millis() {
        return quickestMillis;
    }

    private boolean awaitRequest() {
        wanted.acquireUninterruptibly();
        wanted.drainPermits();
        return !closed;
    }

    private void run() {
        while (!closed && awaitRequest()) {
            try (DiskFile file = disk.open(path)) {
                // Without a name the file is no part of the store.
                disk.delete(path);
                probe(file);
            } catch (IOException e) {
                // The store itself reports a disk that is full or gone.
                quickestMillis = 0;
                LOG.debug("the disk cannot be probed: {}", e.toString());
            }
        }
    }

    private void probe(DiskFile file) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
        long[] times = new long[PROBES_KEPT];
        int next = 0;
        do {
            long begun = System.nanoTime();
            file.writeFully(page.clear().putLong(0, begun), 0);
            file.force();
            file.readFully(page.clear(), 0);
            times[next] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            next = (next + 1) % PROBES_KEPT;
            quickestMillis = Arrays.stream(times).min().orElseThrow();
        } while (awaitRequest());
    }

    @Override
    public void close() {
        closed = true;
        wanted.release();
    }
}
