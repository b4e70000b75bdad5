package io.penstock.storage.file;

import io.penstock.storage.ReadFailedException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The last failed read of each segment of a stream, until that read succeeds or its message is gone. Owned by the loop. */
final class ReadFailures {
    /** Stands for the ordinal when the segment's index was read. */
    static final int INDEX = -1;

    /** Stands for the ordinal when a hollow block's outline was read. */
    static final int OUTLINE = -2;

    private record Failure(int ordinal, String reason) {}

    private final Map<FileBlock, Failure> failures = new LinkedHashMap<>();

    /** Notes a failed read; answers what to throw. */
    ReadFailedException failed(FileBlock block, int ordinal, IOException cause) {
        ReadFailedException failure =
                new ReadFailedException((ordinal == INDEX ? block.indexPath : block.path).toString(), cause);
        failures.put(block, new Failure(ordinal, failure.getMessage()));
        return failure;
    }

    /** A read of another record of the segment clears nothing: the error may be that of one sector. */
    void succeeded(FileBlock block, int ordinal) {
        Failure failure = failures.isEmpty() ? null : failures.get(block);
        if (failure != null && failure.ordinal == ordinal) {
            failures.remove(block);
        }
    }

    void dropped(FileBlock block) {
        failures.remove(block);
    }

    /** File and error of one failed read, or null. */
    String first() {
        return failures.isEmpty() ? null : failures.values().iterator().next().reason;
    }

    /** Repeats the failed reads, up to the first that fails again. */
    void retry() {
        for (FileBlock block : List.copyOf(failures.keySet())) {
            int ordinal = failures.remove(block).ordinal;
            try {
                if (ordinal == INDEX) {
                    block.reloadIndex();
                } else if (ordinal == OUTLINE) {
                    var _ = block.timestampAt(0);
                } else if (block.isLive(ordinal)) {
                    var _ = block.isDamaged(ordinal);
                }
            } catch (ReadFailedException e) {
                // The read has noted its failure again.
                return;
            }
        }
    }
}
