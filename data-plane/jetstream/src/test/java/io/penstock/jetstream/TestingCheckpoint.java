package io.penstock.jetstream;

import io.penstock.consensus.Checkpointed;
import io.penstock.consensus.RaftGroup;
import io.penstock.storage.store.StoreDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;

/** The checkpoint of a simulated node, written on the group's loop. */
final class TestingCheckpoint {
    private TestingCheckpoint() {}

    /** Writes a group's changed parts and lets its log go; runs {@code done} only if a checkpoint was made. */
    static void write(RaftGroup log, StoreDirectory stores, Set<Checkpointed> parts, Runnable done) {
        log.beginCheckpoint(index -> {
            if (index < 0) {
                return;
            }
            try {
                log.force();
                for (Checkpointed part : List.copyOf(parts)) {
                    if (part.dirty()) {
                        part.begin(log.appliedIndex()).write();
                    }
                }
                stores.syncDirectories();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            log.checkpointed(index);
            done.run();
        });
    }
}
