package io.penstock.jetstream.state;

import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Bytes that the streams of a group take on this node, whether it leads or follows. Asking costs the streams that changed
 * since the last time, not all of them. Owned by the group's loop.
 */
public final class StoredBytes {
    private static final class Entry {
        private final StreamMachine stream;
        private long counted;
        private boolean changed;

        Entry(StreamMachine stream) {
            this.stream = stream;
        }
    }

    private final Long2ObjectHashMap<Entry> entries = new Long2ObjectHashMap<>();
    private final List<Entry> changed = new ArrayList<>();
    private long inMemory;
    private long inFiles;

    void add(StreamMachine stream) {
        entries.put(stream.id(), new Entry(stream));
        changed(stream);
    }

    /** To be called while the stream's store is still open. */
    void remove(StreamMachine stream) {
        settle();
        count(entries.remove(stream.id()), 0);
    }

    void clear() {
        entries.clear();
        changed.clear();
        inMemory = 0;
        inFiles = 0;
    }

    /** Notes that a stream may have grown or shrunk. */
    public void changed(StreamMachine stream) {
        Entry entry = entries.get(stream.id());
        if (entry != null && !entry.changed) {
            entry.changed = true;
            changed.add(entry);
        }
    }

    /** Bytes in memory, or in files: there are the memory streams with replicas, too. */
    public long of(boolean memory) {
        settle();
        return memory ? inMemory : inFiles;
    }

    private void settle() {
        for (Entry entry : changed) {
            entry.changed = false;
            StreamMachine stream = entry.stream;
            // A restore asks for all its room again and again: it would stand in its own way.
            if (!stream.isHidden()) {
                count(entry, stream.store().bytes());
            }
        }
        changed.clear();
    }

    private void count(Entry entry, long bytes) {
        if (entry.stream.isVolatile()) {
            inMemory += bytes - entry.counted;
        } else {
            inFiles += bytes - entry.counted;
        }
        entry.counted = bytes;
    }
}
