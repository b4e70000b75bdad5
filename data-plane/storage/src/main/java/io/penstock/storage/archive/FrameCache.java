package io.penstock.storage.archive;

import io.penstock.storage.ArchivedObject;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * The frames and frame tables in a node's memory. A fetch reserves its room first, and the cache exceeds its budget by
 * at most one entry. Eviction takes the least recently used entry of the account that holds most. Thread-safe; the
 * lock is never held during I/O.
 */
final class FrameCache {
    private static final int ENTRY_OVERHEAD = 512;

    /** Stands in for a sequence in the key of a frame table. */
    private static final long TABLE = -1;

    private record Key(String object, long first) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int order = object.compareTo(other.object);
            return order != 0 ? order : Long.compare(first, other.first);
        }
    }

    /** A {@link Frame} or a {@link FrameTable}, or the room for one that is being fetched. */
    static final class Entry {
        private final String account;
        private final Key key;
        private final long last;
        private final long bytes;
        private final boolean standardBuffer;
        private final CompletableFuture<Object> content = new CompletableFuture<>();

        /** Weak, because a reader whose loop has stopped never unpins. */
        private final List<WeakReference<Object>> pins = new ArrayList<>();

        /** Set by read-ahead, to hear when its reader gets here. */
        volatile ReadAhead.Mark mark;

        /** An evicted frame's buffer, or null. Without reuse, a replay would pass all its bytes through the old generation. */
        byte[] spare;

        private Entry(String account, Key key, long last, long bytes, boolean standardBuffer) {
            this.standardBuffer = standardBuffer;
            this.account = account;
            this.key = key;
            this.last = last;
            this.bytes = bytes + ENTRY_OVERHEAD;
        }

        static Entry ofTable(String account, ArchivedObject object) {
            return new Entry(account, new Key(object.name(), TABLE), TABLE, object.tableBytes(), false);
        }

        static Entry ofFrame(String account, FrameTable table, int frame) {
            Key key = new Key(table.object.name(), table.first(frame));
            return new Entry(
                    account,
                    key,
                    table.last(frame),
                    table.heapBytes(frame),
                    table.bufferBytes(frame) == ObjectFormat.FRAME_BYTES);
        }

        /** Only for a fetched frame. */
        Frame frame() {
            return (Frame) content.resultNow();
        }

        <T> T await(Class<T> type) throws IOException, InterruptedException {
            try {
                return type.cast(content.get());
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
            }
        }

        private boolean isEvictable() {
            pins.removeIf(pin -> pin.refersTo(null));
            return content.isDone() && pins.isEmpty();
        }
    }

    /** One account's entries, least recently used first. */
    private static final class Share {
        private final LinkedHashSet<Entry> entries = new LinkedHashSet<>();
        private long bytes;
    }

    /** Written under the lock. */
    volatile long budget;

    private final TreeMap<Key, Entry> entries = new TreeMap<>();
    private final Map<String, Share> shares = new HashMap<>();
    private long used;
    private long fetching;

    FrameCache(long budget) {
        this.budget = Math.max(1, budget);
    }

    /** Sets the budget and evicts down to it. Entries that are pinned or being fetched stay until a later call. */
    synchronized void resize(long bytes) {
        budget = Math.max(1, bytes);
        for (Entry victim; used > budget && (victim = victim()) != null; ) {
            entries.remove(victim.key);
            free(victim);
        }
    }

    synchronized long used() {
        return used;
    }

    /** The fetched frame that covers the sequence, or null. */
    synchronized Entry ready(ArchivedObject object, long sequence) {
        Map.Entry<Key, Entry> floor = entries.floorEntry(new Key(object.name(), sequence));
        Entry entry = floor == null ? null : floor.getValue();
        if (entry == null
                || !entry.key.object().equals(object.name())
                || entry.last < sequence
                || !entry.content.isDone()) {
            return null;
        }
        return touch(entry);
    }

    /** Whether a frame begins in the range, which excludes {@code to}. */
    synchronized boolean hasFrameIn(ArchivedObject object, long from, long to) {
        return !entries.subMap(new Key(object.name(), from), new Key(object.name(), to))
                .isEmpty();
    }

    /**
     * Finds or reserves an entry for a waiting reader. Blocks while fetches fill the cache.
     *
     * @param pin keeps the entry until {@link #unpin}; may be null
     * @return {@code wanted} if the caller must fetch it, an existing entry, or null if pinned frames fill the cache
     */
    synchronized Entry acquire(Entry wanted, Object pin) throws InterruptedException {
        while (!entries.containsKey(wanted.key)) {
            if (makeRoom(wanted) || used < budget) {
                add(wanted);
            } else if (fetching > 0) {
                wait();
            } else {
                return null;
            }
        }
        Entry entry = entries.get(wanted.key);
        if (pin != null) {
            entry.pins.add(new WeakReference<>(pin));
        }
        return touch(entry);
    }

    /** Like {@link #acquire}, but never blocks, and leaves half of the budget to waiting readers. */
    synchronized Entry tryAcquire(Entry wanted) {
        Entry existing = entries.get(wanted.key);
        if (existing != null) {
            return touch(existing);
        }
        if (fetching + wanted.bytes > budget / 2 || !makeRoom(wanted)) {
            return null;
        }
        add(wanted);
        return wanted;
    }

    synchronized void unpin(Entry entry, Object pin) {
        entry.pins.removeIf(each -> each.refersTo(pin));
        notifyAll();
    }

    synchronized void complete(Entry entry, Object content) {
        entry.content.complete(content);
        endFetch(entry);
    }

    /** Does nothing to an entry that is complete. */
    synchronized void fail(Entry entry, Throwable failure) {
        if (entry.content.completeExceptionally(failure)) {
            entries.remove(entry.key, entry);
            endFetch(entry);
        }
    }

    private void endFetch(Entry entry) {
        fetching -= entry.bytes;
        if (!entry.equals(entries.get(entry.key))) {
            free(entry);
        }
        notifyAll();
    }

    /** Drops an object's entries. A running fetch keeps its room until it ends. */
    synchronized void evict(ArchivedObject object) {
        Map<Key, Entry> dropped = entries.subMap(new Key(object.name(), TABLE), new Key(object.name(), Long.MAX_VALUE));
        dropped.values().stream().filter(entry -> entry.content.isDone()).forEach(this::free);
        dropped.clear();
        notifyAll();
    }

    private Entry touch(Entry entry) {
        shares.get(entry.account).entries.addLast(entry);
        return entry;
    }

    private void add(Entry entry) {
        entries.put(entry.key, entry);
        Share share = shares.computeIfAbsent(entry.account, _ -> new Share());
        share.entries.add(entry);
        share.bytes += entry.bytes;
        used += entry.bytes;
        fetching += entry.bytes;
    }

    private void free(Entry entry) {
        Share share = shares.get(entry.account);
        share.entries.remove(entry);
        share.bytes -= entry.bytes;
        used -= entry.bytes;
        if (share.entries.isEmpty()) {
            shares.remove(entry.account);
        }
    }

    private boolean makeRoom(Entry wanted) {
        while (used + wanted.bytes > budget) {
            Entry victim = victim();
            if (victim == null) {
                return false;
            }
            entries.remove(victim.key);
            free(victim);
            if (wanted.standardBuffer && victim.standardBuffer) {
                wanted.spare = victim.frame().retire();
            }
        }
        return true;
    }

    private Entry victim() {
        Entry victim = null;
        long largest = 0;
        for (Share share : shares.values()) {
            if (share.bytes <= largest) {
                continue;
            }
            for (Entry entry : share.entries) {
                if (entry.isEvictable()) {
                    victim = entry;
                    largest = share.bytes;
                    break;
                }
            }
        }
        return victim;
    }
}
