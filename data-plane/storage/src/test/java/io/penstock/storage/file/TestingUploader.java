package io.penstock.storage.file;

import io.penstock.storage.ArchivedObject;
import io.penstock.storage.ArchivedRanges;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.archive.ObjectArchive;
import io.penstock.storage.archive.TestingObjects;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Archives a store's messages as a leader does. Its object store fails the test when a store itself calls it. */
public final class TestingUploader {
    private record Ranges(NavigableMap<Long, ArchivedObject> byLast) implements ArchivedRanges {
        @Override
        public ArchivedObject objectOf(long sequence) {
            var found = byLast.ceilingEntry(sequence);
            return found == null ? null : found.getValue();
        }

        @Override
        public long lastSequence() {
            return byLast.isEmpty() ? 0 : byLast.lastKey();
        }
    }

    private static final Set<String> LOCAL_ONLY = Set.of(
            "BlockStore.java",
            "FileStreamStore.java",
            "FileCheckpoint.java",
            "StoreDirectory.java",
            "StoreTransfer.java");

    public final TestingObjects objects = new TestingObjects();
    public final ObjectArchive archive = objects.archive(64 << 20);
    private Ranges ranges = new Ranges(new TreeMap<>());

    public TestingUploader() {
        objects.before((operation, name) -> StackWalker.getInstance().forEach(frame -> {
            if (LOCAL_ONLY.contains(String.valueOf(frame.getFileName()))) {
                throw new AssertionError(frame + " waits for " + operation + " " + name);
            }
        }));
    }

    public ArchivedRanges ranges() {
        return ranges;
    }

    /** Uploads what is not archived yet, up to a sequence, and tells the store. */
    public void upload(StreamStore store, long last) {
        long first = ranges.lastSequence() + 1;
        if (store.bytesBetween(first, last) == 0) {
            return;
        }
        try (FrozenMessages frozen = store.freeze(first, last)) {
            NavigableMap<Long, ArchivedObject> all = new TreeMap<>(ranges.byLast);
            all.put(last, archive.write("a/" + first, first, last, frozen::next, last % 2 == 0));
            ranges = new Ranges(all);
        } catch (IOException e) {
            throw new StorageException("cannot upload: " + e.getMessage(), e);
        }
        store.archive(ranges);
    }

    /** Loads a message, with a prefetch if it needs one. */
    public static StoredMessage load(StreamStore store, long sequence) {
        try {
            return store.load(sequence);
        } catch (NotCachedException e) {
            RemoteRead read = (RemoteRead) store.prefetch(sequence);
            read.run();
            try {
                if (read.failure() != null) {
                    throw read.failure();
                }
                return store.load(sequence);
            } finally {
                read.release();
            }
        }
    }
}
