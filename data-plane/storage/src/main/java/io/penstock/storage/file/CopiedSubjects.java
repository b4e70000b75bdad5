package io.penstock.storage.file;

import io.penstock.storage.StorageException;
import io.penstock.storage.segment.Manifest;
import java.io.IOException;
import java.nio.file.Path;

/** Builds the subject index of a large stream that was copied from another node, so that the loop need not. */
public final class CopiedSubjects {
    /** The least heap that a subject takes in a table, unless it is packed. */
    private static final int SUBJECT_BYTES = 120;

    private CopiedSubjects() {}

    /** Not on the loop. The directory holds the manifest's files and no store has it open. */
    public static void build(StoreContext shared, Path directory, Manifest manifest) throws IOException {
        long messages =
                manifest.blocks().stream().mapToLong(Manifest.BlockEntry::live).sum();
        boolean fitsInMemory =
                messages * SUBJECT_BYTES <= shared.memory.tables().mostBytes() + shared.memory.ownTableBytes();
        if (fitsInMemory && !shared.options.storesSubjects(manifest.blocks().size(), messages)) {
            return;
        }
        StoreContext context = new StoreContext(shared.disk, shared.options, shared.memory, shared.events);
        try (FileStreamStore store = new FileStreamStore(
                context, directory, manifest.account(), manifest.stream(), manifest.incarnation(), new Nowhere())) {
            store.restore(manifest, null, false);
            store.writeSubjects();
        } catch (StorageException e) {
            throw new IOException("cannot index the subjects of " + directory + ": " + e.getMessage(), e);
        } finally {
            context.close();
        }
    }

    /** The store is only opened and closed, and belongs to no directory of streams. */
    private static final class Nowhere implements FileStreamStore.Home {
        @Override
        public void checkpointed(FileStreamStore store) {
            throw new IllegalStateException("a copy takes no checkpoint");
        }

        @Override
        public byte[] attachment(FileStreamStore store) {
            throw new IllegalStateException("a copy's attachment is not read");
        }

        @Override
        public void closed(FileStreamStore store) {
            // Nobody lists it as open.
        }

        @Override
        public void discard(FileStreamStore store) {
            throw new IllegalStateException("a copy is not deleted through its store");
        }
    }
}
