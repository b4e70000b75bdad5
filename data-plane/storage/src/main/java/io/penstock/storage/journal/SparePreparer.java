package io.penstock.storage.journal;

import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the file of the next segment full of zeros beforehand, on a thread of its own. A force of a file that grows
 * waits for the file system's own journal, and for what others have in it; of one whose blocks were written before it
 * waits for the data alone. Segments that are used again are as good, so this is for the time before there are any.
 * The zeros keep pace with the journal's own writes, because a burst of them would delay its forces.
 */
final class SparePreparer {
    private static final Logger LOG = LoggerFactory.getLogger(SparePreparer.class);
    static final int PAGE_BYTES = 4 << 10;

    /** The file is forced in steps of this size, because a force of the journal waits for the step under way. */
    private static final int STEP_BYTES = 256 << 10;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(PAGE_BYTES);

    /** With fewer segments' worth of free space none is prepared. */
    static final int ROOM_SEGMENTS = 16;

    private enum State {
        /** Nothing is prepared. */
        IDLE,
        /** A file is being written. */
        BUSY,
        /** A file is ready. */
        READY,
        /** Nothing more is prepared. */
        CLOSED
    }

    private final Disk disk;
    private final Path directory;
    private final int bytes;

    /** Guarded by this, as all below. */
    private State state = State.IDLE;

    private Path file;

    /** The last segment one was wanted for: one try each. */
    private long wantedFor;

    private Thread thread;

    /** How much of the file should be written by now. */
    private long dueBytes;

    /** @param bytes how long a prepared file is */
    SparePreparer(Disk disk, Path directory, int bytes) {
        this.disk = disk;
        this.directory = directory;
        this.bytes = bytes;
    }

    /** Lets the file under way grow to about this size. */
    synchronized void advance(long due) {
        if (state == State.BUSY && due / STEP_BYTES > dueBytes / STEP_BYTES) {
            notifyAll();
        }
        dueBytes = due;
    }

    /** Begins to prepare a file for this segment, if there is none and it was not tried. */
    synchronized void want(long segment) {
        if (state != State.IDLE || segment == wantedFor) {
            return;
        }
        wantedFor = segment;
        state = State.BUSY;
        file = directory.resolve(Segment.preparedName(segment));
        Path path = file;
        thread = Thread.ofPlatform().name("journal-spare").daemon().start(() -> prepare(path));
    }

    /** The file that is ready, which is the caller's now; null when there is none. */
    synchronized Path take() {
        if (state != State.READY) {
            return null;
        }
        state = State.IDLE;
        return file;
    }

    private void prepare(Path path) {
        boolean done = false;
        try {
            if (disk.usableSpace(directory) >= (long) ROOM_SEGMENTS * bytes) {
                done = write(path);
            }
        } catch (IOException | RuntimeException e) {
            LOG.info("cannot preallocate a journal segment: {}", e.toString());
        }
        if (!done) {
            drop(path);
        }
        synchronized (this) {
            if (state == State.BUSY) {
                state = done ? State.READY : State.IDLE;
            }
        }
    }

    private boolean write(Path path) throws IOException {
        try (DiskFile target = disk.open(path)) {
            for (int at = 0; at < bytes; at += STEP_BYTES) {
                if (!awaitDue(at)) {
                    return false;
                }
                writeZeros(target, at, Math.min(bytes, at + STEP_BYTES));
                target.force();
            }
        }
        return true;
    }

    /**
     * Fills a range a page at a time. Linux caches a larger write in a large folio, and each small write into that folio
     * then counts for all of it in the process's {@code write_bytes}.
     */
    static void writeZeros(DiskFile file, long from, long to) throws IOException {
        ByteBuffer zeros = ZEROS.duplicate();
        for (long at = from; at < to; at += zeros.limit()) {
            zeros.clear().limit((int) Math.min(PAGE_BYTES - at % PAGE_BYTES, to - at));
            file.writeFully(zeros, at);
        }
    }

    private void drop(Path path) {
        try {
            if (disk.exists(path)) {
                disk.delete(path);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} stays until the next start", path, e);
        }
    }

    /** Returns false when nothing more is to be written. */
    private synchronized boolean awaitDue(long position) {
        try {
            while (state == State.BUSY && dueBytes < position) {
                wait();
            }
        } catch (InterruptedException e) {
            return false;
        }
        return state == State.BUSY;
    }

    /** Prepares no more, and waits until nothing is being written. */
    void close() {
        Thread busy;
        Path unused;
        synchronized (this) {
            unused = state == State.IDLE ? null : file;
            state = State.CLOSED;
            busy = thread;
            notifyAll();
        }
        if (busy != null) {
            try {
                busy.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        if (unused != null) {
            drop(unused);
        }
    }
}
