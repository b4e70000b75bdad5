package io.penstock.storage.subject;

import io.penstock.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Merges neighbouring runs into one on another thread. The loop starts it and takes the outcome. */
final class Merge implements Runnable {
    /** Fewer runs are not worth a merge. */
    private static final int FEWEST_RUNS = 4;

    /** How a merge ended. */
    sealed interface Outcome {}

    record Merged(Run run) implements Outcome {}

    record Damaged(UnreadableRunException cause) implements Outcome {}

    /** The disk took no more, or the merge was cancelled. */
    record GivenUp() implements Outcome {}

    private final RunFiles files;
    private final long number;
    private final List<Level> inputs;
    private final boolean hasOldest;
    private volatile boolean cancelled;
    private volatile Outcome outcome;

    /** @param inputs newest first */
    Merge(RunFiles files, long number, List<Level> inputs, boolean hasOldest) {
        this.files = files;
        this.number = number;
        this.inputs = List.copyOf(inputs);
        this.hasOldest = hasOldest;
    }

    /**
     * How many of the newest runs to merge, 0 for none. A run joins when the newer ones together are as large, which
     * keeps the number of runs logarithmic. All join when most entries are outdated.
     */
    static int choose(List<Level> written, long subjects) {
        long newer = 0;
        int count = 0;
        for (int i = 0; i < written.size(); i++) {
            long entries = written.get(i).run().shape().entries();
            if (entries <= newer) {
                count = i + 1;
            }
            newer += entries;
        }
        if (written.size() > 1 && newer > 2 * subjects) {
            return written.size();
        }
        return count >= FEWEST_RUNS ? count : 0;
    }

    List<Level> inputs() {
        return inputs;
    }

    Path path() {
        return files.runPath(number);
    }

    /** Null while it is under way. */
    Outcome outcome() {
        return outcome;
    }

    @Override
    public synchronized void run() {
        Outcome result = new GivenUp();
        try (Reader reader = new Reader()) {
            Run run = cancelled ? null : merge(reader);
            if (run != null) {
                result = new Merged(run);
            }
        } catch (UnreadableRunException e) {
            result = new Damaged(e);
        } catch (IOException e) {
            files.events().writeFailed(path().toString(), e);
        } finally {
            outcome = result;
        }
    }

    private Run merge(Reader reader) throws IOException {
        List<SubjectCursor> cursors = new ArrayList<>();
        for (Level level : inputs) {
            cursors.add(level.run().from(reader, ""));
        }
        return files.write(number, new MergingCursor(cursors), !hasOldest, () -> cancelled);
    }

    /** Stops it; when this returns, no thread writes the file. */
    void cancel() {
        cancelled = true;
        synchronized (this) {
            outcome = new GivenUp();
        }
    }

    /** Reads past the cache, so that a merge evicts nobody's pages. */
    private final class Reader implements Run.Pages, Closeable {
        private final Map<Path, DiskFile> open = new HashMap<>();

        @Override
        public byte[] read(Run run, RunPage.Location location) throws IOException {
            try {
                DiskFile file = open.get(run.path());
                if (file == null) {
                    file = files.disk().openRead(run.path());
                    open.put(run.path(), file);
                }
                return run.read(file, location);
            } catch (NoSuchFileException e) {
                throw new UnreadableRunException(run.path(), location.offset(), e);
            }
        }

        @Override
        public void close() throws IOException {
            for (DiskFile file : open.values()) {
                file.close();
            }
        }
    }
}
