package io.penstock.storage.archive;

import io.penstock.storage.ArchivedObject;
import io.penstock.storage.ArchivedRanges;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StoredMessage;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** A node's access to archived messages. Thread-safe. */
public final class ObjectArchive {
    private final ObjectStore objects;

    /**
     * @param keys source of the objects' keys
     * @param readAhead runs blocking fetches ahead of sequential readers; null for none
     */
    public ObjectArchive(ObjectStore objects, long cacheBytes, RandomGenerator keys, Executor readAhead) {
        this.objects = objects;
    }

    /** The store, with its requests counted. */
    public ObjectStore objects() {
        return objects;
    }

    /** Uploads the messages under a new key and reads the object back. Blocks, and holds one frame in memory. */
    public ArchivedObject write(String name, long first, long last, MessageSource messages, boolean compress)
            throws IOException {
        throw new UnsupportedOperationException();
    }

    /** The object's messages from a sequence on, bypassing the cache. Only {@code next} blocks; nothing needs closing. */
    public MessageSource read(ArchivedObject object, long fromSequence) {
        throw new UnsupportedOperationException();
    }

    /** Null if the message is cached. Never blocks. */
    public RemoteRead prefetch(String account, ArchivedRanges ranges, long sequence) {
        throw new UnsupportedOperationException();
    }

    /**
     * A cached message. Never blocks or returns null.
     *
     * @throws io.penstock.storage.NotCachedException if it must be prefetched
     * @throws io.penstock.storage.ReadFailedException if no object has the message
     */
    public StoredMessage load(ArchivedRanges ranges, long sequence) {
        throw new UnsupportedOperationException();
    }

    /** Drops an object's cached frames, after an erase or a rewrite. Never blocks. */
    public void evict(ArchivedObject object) {}
}
