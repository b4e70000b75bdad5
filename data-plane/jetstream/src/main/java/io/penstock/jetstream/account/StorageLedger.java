package io.penstock.jetstream.account;

import io.penstock.protocol.jetstream.StorageType;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Bytes and consumers of an account's streams that this node leads. Each loop adds what changed in its turn. Any thread. */
public final class StorageLedger {
    private static final int MOST_REPLICAS = 5;

    private final AtomicLong waitingMemory = new AtomicLong();
    private final AtomicLong waitingStorage = new AtomicLong();
    private final AtomicLong archived = new AtomicLong();
    private final AtomicInteger consumers = new AtomicInteger();

    /** By number of replicas. */
    private final AtomicLongArray memory = new AtomicLongArray(MOST_REPLICAS + 1);

    private final AtomicLongArray storage = new AtomicLongArray(MOST_REPLICAS + 1);

    /** Adds to the sums. */
    public void add(StorageType type, int replicas, long bytes) {
        if (bytes != 0) {
            of(type).addAndGet(Math.min(replicas, MOST_REPLICAS), bytes);
        }
    }

    public void addArchived(long bytes) {
        if (bytes != 0) {
            archived.addAndGet(bytes);
        }
    }

    long archived() {
        return archived.get();
    }

    public void addConsumers(int count) {
        if (count != 0) {
            consumers.addAndGet(count);
        }
    }

    public int consumers() {
        return consumers.get();
    }

    private AtomicLongArray of(StorageType type) {
        return type == StorageType.MEMORY ? memory : storage;
    }

    /** Bytes on their way into streams of this kind. */
    public AtomicLong waiting(StorageType type) {
        return type == StorageType.MEMORY ? waitingMemory : waitingStorage;
    }

    /** Bytes that count for a tier: of its streams, each once; with tier 0 of all streams, each replica. */
    public long used(StorageType type, int tier) {
        AtomicLongArray bytes = of(type);
        if (tier > 0) {
            return bytes.get(Math.min(tier, MOST_REPLICAS));
        }
        long sum = 0;
        for (int replicas = 0; replicas <= MOST_REPLICAS; replicas++) {
            sum += replicas * bytes.get(replicas);
        }
        return sum;
    }

    /** Bytes of all streams, each once. */
    long stored(StorageType type) {
        long sum = 0;
        for (int replicas = 0; replicas <= MOST_REPLICAS; replicas++) {
            sum += of(type).get(replicas);
        }
        return sum;
    }
}
