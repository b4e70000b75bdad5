package io.penstock.storage.subject;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The subject index as of a checkpoint. Made on the loop and written by the checkpoint's thread, before the manifest. */
public final class FrozenSubjects {
    private final RunFiles files;
    private final RunList.Stamp stamp;
    private final long subjects;
    private final List<Level> levels;
    private final List<Path> obsolete;

    FrozenSubjects(RunFiles files, RunList.Stamp stamp, long subjects, List<Level> levels, List<Path> obsolete) {
        this.files = files;
        this.stamp = stamp;
        this.subjects = subjects;
        this.levels = List.copyOf(levels);
        this.obsolete = List.copyOf(obsolete);
    }

    /** Files to delete once this checkpoint is durable. */
    public List<Path> obsolete() {
        return obsolete;
    }

    /** Makes the runs and their list durable. Without a list, the index is rebuilt when the store is opened. */
    public void write() throws IOException {
        if (levels.isEmpty()) {
            return;
        }
        List<Run.Shape> runs = new ArrayList<>();
        for (Level level : levels) {
            if (!level.makeDurable()) {
                return;
            }
            runs.add(level.run().shape());
        }
        files.disk().forceDirectory(files.directory());
        files.disk().writeForced(files.listPath(stamp.generation()), new RunList(stamp, subjects, runs).encode());
    }
}
