package io.penstock.jetstream;

import io.penstock.consensus.Checkpointed;
import io.penstock.consensus.RaftGroup;
import io.penstock.storage.store.StoreDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/** The checkpoint of a simulated node, written on the group's loop. */
public final class TestingCheckpoint {
    private TestingCheckpoint() {}

    /** Writes a group's changed parts and lets its log go; runs {@code done} only if a checkpoint was made. */
    public static void write(RaftGroup log, StoreDirectory stores, Set<Checkpointed> parts, Runnable done) {
        log.beginCheckpoint(writing(log, stores, parts, true, done));
    }

    /** Writes only the parts that cannot wait, and keeps the log. */
    static void writePartial(RaftGroup log, StoreDirectory stores, Set<Checkpointed> parts) {
        var _ = log.beginPartialCheckpoint(writing(log, stores, parts, false, () -> {}));
    }

    private static LongConsumer writing(
            RaftGroup log, StoreDirectory stores, Set<Checkpointed> parts, boolean full, Runnable done) {
        return index -> {
            if (index < 0) {
                return;
            }
            try {
                log.force();
                for (Checkpointed part : List.copyOf(parts)) {
                    if (part.dirty() && (full || !part.canWait())) {
                        part.begin(log.appliedIndex()).write();
                    }
                }
                stores.syncDirectories();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            log.checkpointed(full ? index : 0);
            done.run();
        };
    }
}
