package io.penstock.jetstream.node;

import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds room until another program has filled the disk, since other programs do not respect the node's reserve. A purge
 * frees nothing until it is in the journal and in a checkpoint, and both need room. Owned by the thread that watches the disk.
 */
final class SpareRoom {
    private static final Logger LOG = LoggerFactory.getLogger(SpareRoom.class);
    private static final String FILE = "spare-room";
    private static final int MAX_BYTES = 4 << 20;

    private final Disk disk;
    private final Path file;

    /** False at a start, so that the file is written again with the store's present key. */
    private boolean held;

    SpareRoom(Disk disk, Path directory) {
        this.disk = disk;
        this.file = directory.resolve(FILE);
    }

    /** Deletes the file when the disk has almost no byte left, and writes it once there is room beyond the reserve. */
    void adjust(long free, long reserve) {
        int bytes = (int) Math.min(MAX_BYTES, reserve / 4);
        try {
            if (free < bytes / 4 && disk.exists(file)) {
                held = false;
                disk.delete(file);
                LOG.warn("the disk is full: {} was deleted, so that purges and deletions can still be written", file);
            } else if (!held && bytes > 0 && free > 2 * reserve) {
                write(bytes);
                held = true;
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot adjust {}: {}", file, e.toString());
        }
    }

    /** The bytes are random, because a file system may compress zeros. They need not survive a crash. */
    private void write(int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new SplittableRandom().nextBytes(content);
        if (disk.exists(file)) {
            disk.delete(file);
        }
        try (DiskFile spare = disk.open(file)) {
            spare.writeFully(ByteBuffer.wrap(content), 0);
        }
    }
}
