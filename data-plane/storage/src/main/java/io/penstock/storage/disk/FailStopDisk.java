package io.penstock.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk that refuses every change after the first failed fsync of any file or directory. Reads go on.
 *
 * <p>Linux reports a write-back error once and does not write those pages again, so a second fsync succeeds although the
 * data is lost. With this disk no later checkpoint can succeed, the journal keeps its entries, and the next start writes
 * them again. Thread-safe.
 */
public final class FailStopDisk extends ForwardingDisk {
    private static final Logger LOG = LoggerFactory.getLogger(FailStopDisk.class);
    private static final int DIRECTORY_LOCKS = 64;

    private final AtomicReference<String> failure = new AtomicReference<>();

    /** Several threads sync the same directory. One must not succeed before another has recorded its failure. */
    private final Object[] directoryLocks = new Object[DIRECTORY_LOCKS];

    /** @param disk the disk below any encryption, which syncs on its own when it opens a file */
    public FailStopDisk(Disk disk) {
        super(disk);
        Arrays.setAll(directoryLocks, i -> new Object());
    }

    @Override
    public String failure() {
        return failure.get();
    }

    private void check() throws IOException {
        String reason = failure.get();
        if (reason != null) {
            throw new IOException(reason);
        }
    }

    private interface Sync {
        void run() throws IOException;
    }

    private void sync(Path path, Sync sync) throws IOException {
        check();
        try {
            sync.run();
        } catch (FileSystemException | ClosedChannelException e) {
            // The path could not be opened or is closed, so fsync was not called.
            throw e;
        } catch (IOException e) {
            String reason = "fsync of " + path + " failed (" + e.getMessage()
                    + "), so what is on disk is unknown; check the disk and restart";
            if (failure.compareAndSet(null, reason)) {
                LOG.error("nothing is stored any more: {}", reason);
            }
            throw new IOException(reason, e);
        }
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        // Segments are opened this way for reading too.
        if (failure.get() != null && !disk.exists(path)) {
            check();
        }
        return new GuardedFile(path, disk.open(path));
    }

    @Override
    public DiskFile openRead(Path path) throws IOException {
        return new GuardedFile(path, disk.openRead(path));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        check();
        disk.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        check();
        disk.rename(from, to);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        check();
        disk.link(existing, link);
    }

    @Override
    public void delete(Path path) throws IOException {
        check();
        disk.delete(path);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        synchronized (directoryLocks[Math.floorMod(directory.hashCode(), DIRECTORY_LOCKS)]) {
            sync(directory, () -> disk.forceDirectory(directory));
        }
    }

    @Override
    public void writeBack(Path path, long from, Runnable afterStep) throws IOException {
        sync(path, () -> disk.writeBack(path, from, afterStep));
    }

    private final class GuardedFile extends ForwardingFile {
        private final Path path;
        private final Sync force;

        GuardedFile(Path path, DiskFile file) {
            super(file);
            this.path = path;
            this.force = file::force;
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            check();
            return file.write(source, position);
        }

        @Override
        public void force() throws IOException {
            sync(path, force);
        }

        @Override
        public void truncate(long size) throws IOException {
            check();
            file.truncate(size);
        }
    }
}
