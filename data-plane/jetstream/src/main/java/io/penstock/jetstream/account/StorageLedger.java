package io.penstock.jetstream.account;

import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.StorageType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes in use by the streams of an account, kept up to date by what changed: asking costs the streams that changed
 * since the last time, not all of them. Owned by the loop.
 */
public final class StorageLedger {
    private static final int MOST_REPLICAS = 5;

    private final AtomicLong waitingMemory = new AtomicLong();
    private final AtomicLong waitingStorage = new AtomicLong();
    private List<StreamLeader> changed = new ArrayList<>();

    /** By number of replicas. */
    private final long[] memory = new long[MOST_REPLICAS + 1];

    private final long[] storage = new long[MOST_REPLICAS + 1];

    /** Notes that a stream changed; it calls this once until it is settled. */
    public void changed(StreamLeader stream) {
        changed.add(stream);
    }

    /** Takes the changes into account. */
    public void settle() {
        if (changed.isEmpty()) {
            return;
        }
        List<StreamLeader> streams = changed;
        changed = new ArrayList<>();
        for (StreamLeader stream : streams) {
            stream.settle(this);
        }
    }

    /** Adds to the sums. */
    public void add(StorageType type, int replicas, long bytes) {
        of(type)[Math.min(replicas, MOST_REPLICAS)] += bytes;
    }

    private long[] of(StorageType type) {
        return type == StorageType.MEMORY ? memory : storage;
    }

    /** Bytes on their way into streams of this kind. Any thread. */
    public AtomicLong waiting(StorageType type) {
        return type == StorageType.MEMORY ? waitingMemory : waitingStorage;
    }

    /** Bytes that count for a tier: of its streams, each once; with tier 0 of all streams, each replica. */
    long used(StorageType type, int tier) {
        long[] bytes = of(type);
        if (tier > 0) {
            return bytes[Math.min(tier, MOST_REPLICAS)];
        }
        long sum = 0;
        for (int replicas = 0; replicas < bytes.length; replicas++) {
            sum += replicas * bytes[replicas];
        }
        return sum;
    }
}
