package io.penstock.storage.subject;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.FileHandles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The subjects of a file stream that have left its table: a log-structured merge tree. Other threads write and merge the
 * runs; the loop, which owns this, decides when and takes over what they finish.
 */
public final class SubjectLevels {
    private final RunFiles files;
    private final FileHandles handles;
    private final Run.Pages cachedPages = this::readPage;

    /** Newest first. */
    private final List<Level> levels = new ArrayList<>();

    /** Files that a checkpoint names and the next will not. */
    private final List<Path> obsolete = new ArrayList<>();

    private Merge merge;

    /** A merge failed; the next waits for a new level. */
    private boolean mergeRefused;

    /** The list of the last checkpoint; null when it has none. */
    private Path list;

    /** Whether the levels differ from those of the last checkpoint. */
    private boolean changed;

    private long highestNumber;

    public SubjectLevels(RunFiles files, FileHandles handles) {
        this.files = files;
        this.handles = handles;
    }

    RunFiles files() {
        return files;
    }

    boolean isEmpty() {
        return levels.isEmpty();
    }

    long memoryBytes() {
        long bytes = 0;
        for (int i = 0; i < levels.size(); i++) {
            bytes += levels.get(i).memoryBytes();
        }
        return bytes;
    }

    /** A copy of the subject's newest entry, or null. */
    Subject find(String name, int tableHash) throws IOException {
        byte[] key = name.getBytes(StandardCharsets.ISO_8859_1);
        long filterHash = RunPage.filterHash(name);
        for (int i = 0; i < levels.size(); i++) {
            SubjectTable table = levels.get(i).table();
            Subject found = table == null
                    ? levels.get(i).run().find(cachedPages, name, key, filterHash)
                    : table.get(name, tableHash);
            if (found != null) {
                return table == null ? found : found.copy();
            }
        }
        return null;
    }

    /** Adds a cursor for each level, newest first. */
    void addCursors(String from, List<SubjectCursor> cursors) throws IOException {
        for (Level level : levels) {
            SubjectTable table = level.table();
            cursors.add(table == null ? level.run().from(cachedPages, from) : table.from(from));
        }
    }

    private byte[] readPage(Run run, RunPage.Location location) throws IOException {
        byte[] page = run.cached().get(location.slot());
        if (page == null) {
            page = run.read(open(run), location);
            files.memory().pages().put(run.cached(), location.slot(), page);
        }
        return page;
    }

    /** Other errors of the open, such as too many open files, say nothing about the run. */
    private DiskFile open(Run run) throws IOException {
        try {
            return handles.getIndex(run.path());
        } catch (NoSuchFileException e) {
            throw new UnreadableRunException(run.path(), 0, e);
        }
    }

    /** Takes a table that nobody changes any more. */
    void add(SubjectTable table) {
        Level level = new Level(files, files.memory().nextRunNumber(highestNumber), table);
        levels.addFirst(level);
        changed = true;
        mergeRefused = false;
        files.memory().flusher().execute(level::tryWrite);
    }

    /** Waits until every table is on disk, which is at once unless the flusher is behind. False when the disk refuses. */
    boolean awaitWritten() {
        return levels.stream().allMatch(Level::tryWrite);
    }

    /** Takes over a merge that has ended and starts the next. */
    void advanceMerges(long subjects) throws UnreadableRunException {
        if (mergeEnded()) {
            finishMerge();
        }
        if (merge != null || mergeRefused) {
            return;
        }
        int start = levels.size();
        while (start > 0 && levels.get(start - 1).run() != null) {
            start--;
        }
        List<Level> written = levels.subList(start, levels.size());
        int count = Merge.choose(written, subjects);
        if (count > 0) {
            long number = files.memory().nextRunNumber(highestNumber);
            merge = new Merge(files, number, written.subList(0, count), count == written.size());
            files.memory().merger().execute(merge);
        }
    }

    private boolean mergeEnded() {
        return merge != null && merge.outcome() != null;
    }

    private void finishMerge() throws UnreadableRunException {
        Merge ended = merge;
        merge = null;
        if (ended.outcome() instanceof Merge.Merged(Run run)) {
            int at = levels.indexOf(ended.inputs().getFirst());
            levels.subList(at, at + ended.inputs().size()).clear();
            levels.add(at, new Level(files, run, false));
            ended.inputs().forEach(this::retire);
            changed = true;
            return;
        }
        mergeRefused = true;
        files.deleteLater(ended.path());
        if (ended.outcome() instanceof Merge.Damaged(UnreadableRunException cause)) {
            throw cause;
        }
    }

    private void retire(Level level) {
        level.cancel();
        handles.close(level.path());
        if (level.listed) {
            obsolete.add(level.path());
        } else {
            files.deleteLater(level.path());
        }
    }

    /** Gives up all levels and their files. */
    void clear() {
        if (merge != null) {
            merge.cancel();
            files.deleteLater(merge.path());
            merge = null;
        }
        changed |= !levels.isEmpty();
        levels.forEach(this::retire);
        levels.clear();
    }

    /** Stops all work and leaves the files. */
    void close() {
        if (merge != null) {
            merge.cancel();
            merge = null;
        }
        for (Level level : levels) {
            level.cancel();
            handles.close(level.path());
        }
        levels.clear();
    }

    boolean needsCheckpoint() {
        return changed || mergeEnded();
    }

    FrozenSubjects freeze(RunList.Stamp stamp, long subjects) {
        if (list != null) {
            obsolete.add(list);
        }
        list = levels.isEmpty() ? null : files.listPath(stamp.generation());
        levels.forEach(level -> level.listed = true);
        FrozenSubjects frozen = new FrozenSubjects(files, stamp, subjects, levels, obsolete);
        obsolete.clear();
        changed = false;
        return frozen;
    }

    /**
     * Takes the runs of a checkpoint and deletes all other files of the index.
     *
     * @return the number of subjects, or -1 when the checkpoint has no usable list
     */
    long restore(RunList.Stamp stamp) throws IOException {
        RunList found = readList(stamp);
        Set<Path> kept = new HashSet<>();
        if (found != null) {
            list = files.listPath(stamp.generation());
            kept.add(list);
            for (Run.Shape shape : found.runs()) {
                levels.add(new Level(files, files.run(shape), true));
                kept.add(files.runPath(shape.number()));
                highestNumber = Math.max(highestNumber, shape.number());
            }
        }
        for (String name : files.disk().list(files.directory())) {
            Path path = files.directory().resolve(name);
            if (RunFiles.isOne(name) && !kept.contains(path)) {
                deleteLeftover(path);
            }
        }
        return found == null ? -1 : found.subjects();
    }

    private void deleteLeftover(Path path) throws IOException {
        try {
            files.disk().delete(path);
        } catch (NoSuchFileException e) {
            // The flusher has just deleted it for the store that was open before.
        }
    }

    private RunList readList(RunList.Stamp stamp) {
        Path path = files.listPath(stamp.generation());
        String problem = "checksum does not match";
        try {
            byte[] bytes = files.disk().readAll(path);
            if (bytes == null) {
                return null;
            }
            if (bytes.length > 2 * Integer.BYTES && ByteReader.checksumMatches(bytes)) {
                RunList found = RunList.decode(bytes);
                return found != null && found.stamp().equals(stamp) ? found : null;
            }
        } catch (IOException e) {
            problem = e.getMessage();
        }
        reportDamage(path.toString(), 0, problem);
        return null;
    }

    /** Reads the last page of each run, so that a file that is missing or short is found at the start. */
    void checkRoots() throws IOException {
        for (Level level : levels) {
            if (level.run().shape().entries() > 0) {
                readPage(level.run(), level.run().shape().root());
            }
        }
    }

    void reportDamage(String file, long offset, String problem) {
        files.events().damaged(file, offset, problem + "; the subject index is made anew from the segments");
    }
}
