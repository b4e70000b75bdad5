package io.penstock.storage.subject;

import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A frozen table on its way to the disk, and then its run. Whichever thread needs the run first writes it. */
final class Level {
    private final RunFiles files;
    private final long number;

    /** Null once the run is there. */
    private volatile SubjectTable table;

    private volatile Run run;
    private volatile boolean cancelled;
    private volatile boolean refused;

    /** Guarded by this. */
    private boolean forced;

    /** Whether a checkpoint names the file, so that it must outlive that checkpoint. Owned by the loop. */
    boolean listed;

    Level(RunFiles files, long number, SubjectTable table) {
        this.files = files;
        this.number = number;
        this.table = table;
    }

    /** @param durable whether the run comes from a checkpoint */
    Level(RunFiles files, Run run, boolean durable) {
        this.files = files;
        this.number = run.shape().number();
        this.run = run;
        this.forced = durable;
        this.listed = durable;
    }

    Path path() {
        return files.runPath(number);
    }

    /** The table, or null when {@link #run} has taken its place. */
    SubjectTable table() {
        return table;
    }

    /** Null while it is not written. */
    Run run() {
        return run;
    }

    /** Heap outside the node's index memory: a table counts only while the disk refuses it. */
    long memoryBytes() {
        SubjectTable frozen = table;
        if (frozen == null) {
            return run.cached().memoryBytes();
        }
        return refused ? frozen.memoryBytes() : 0;
    }

    /** Writes the run, or waits for the thread that does; answers whether it is there. */
    boolean tryWrite() {
        try {
            return run != null || write();
        } catch (IOException e) {
            files.events().writeFailed(path().toString(), e);
            return false;
        }
    }

    private synchronized boolean write() throws IOException {
        if (run == null && !cancelled) {
            try {
                run = files.write(number, table.from(""), true, () -> cancelled);
            } catch (IOException e) {
                refused = true;
                throw e;
            }
            if (run != null) {
                table = null;
            }
        }
        return run != null;
    }

    /** The checkpoint's thread: writes and forces the run; answers false when the level was given up before. */
    boolean makeDurable() throws IOException {
        synchronized (this) {
            if (!write()) {
                return false;
            }
            if (forced) {
                return true;
            }
        }
        // Not under the lock, for which the loop may wait.
        try (DiskFile file = files.disk().openRead(path())) {
            file.force();
        } catch (NoSuchFileException e) {
            // The next read reports it and rebuilds the index.
            return false;
        }
        synchronized (this) {
            forced = true;
        }
        return true;
    }

    /** Stops the writing; when this returns, no thread writes the file. */
    void cancel() {
        cancelled = true;
        synchronized (this) {
            if (run != null) {
                run.cached().release();
            }
        }
    }
}
