package io.penstock.storage.subject;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.storage.StorageListener;
import io.penstock.storage.cache.IndexMemory;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The files of one stream's subject index: {@code <number>.run} and {@code <generation>.runs}. Any thread. */
public record RunFiles(Disk disk, Path directory, IndexMemory memory, StorageListener events) {
    private static final String RUN = ".run";
    private static final String LIST = ".runs";

    /** Whether a file of this name belongs to a subject index. */
    public static boolean isOne(String name) {
        return SegmentFiles.numberOf(name, RUN) > 0 || SegmentFiles.numberOf(name, LIST) > 0;
    }

    Path runPath(long number) {
        return directory.resolve(SegmentFiles.name(number, RUN));
    }

    Path listPath(long generation) {
        return directory.resolve(listName(generation));
    }

    /** The name of the run list that belongs to a manifest. */
    public static String listName(long generation) {
        return SegmentFiles.name(generation, LIST);
    }

    /** The names of the runs in an encoded list; empty when it cannot be read. */
    public static List<String> runNames(byte[] encoded) {
        RunList list = ByteReader.checksumMatches(encoded) ? RunList.decode(encoded) : null;
        return list == null
                ? List.of()
                : list.runs().stream()
                        .map(run -> SegmentFiles.name(run.number(), RUN))
                        .toList();
    }

    Run run(Run.Shape shape) {
        return new Run(shape, runPath(shape.number()), memory.pages().file(shape.pages()));
    }

    /** Writes a run without forcing it; null when it was cancelled on the way. */
    Run write(long number, SubjectCursor subjects, boolean keepRemovals, BooleanSupplier cancelled) throws IOException {
        try (DiskFile file = disk.open(runPath(number))) {
            file.truncate(0);
            RunWriter writer = new RunWriter(file, number, memory.pageBytes());
            for (Subject subject = subjects.next(); subject != null; subject = subjects.next()) {
                if (cancelled.getAsBoolean()) {
                    return null;
                }
                if (keepRemovals || subject.messages() > 0) {
                    writer.add(subject);
                }
            }
            return run(writer.finish());
        }
    }

    /** Deletes a file that no checkpoint names. What stays behind goes when the store is opened again. */
    void deleteLater(Path path) {
        memory.flusher().execute(() -> {
            try {
                if (disk.exists(path)) {
                    disk.delete(path);
                }
            } catch (NoSuchFileException e) {
                // The stream was deleted or opened again meanwhile.
            } catch (IOException e) {
                events.writeFailed(path.toString(), e);
            }
        });
    }
}
