package io.penstock.consensus.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.util.ArrayDeque;

/**
 * The last entries of a log. The engine looks up the term of one of them for each append and each sign of life, by reading
 * the entry, and does so on the links' thread, which must not wait for a disk. Any thread.
 */
final class RecentEntries {
    /** More than are on their way to a follower that keeps up. */
    static final int MAX_ENTRIES = 16;

    /** The newest entry is kept whatever its size. */
    static final int MAX_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 512, 512 << 10, 2 << 20);

    private record Kept(LogEntry entry, int bytes) {}

    /** The newest first; guarded by this, as {@link #bytes}. */
    private final ArrayDeque<Kept> kept = new ArrayDeque<>();

    private long bytes;

    synchronized void add(LogEntry entry) {
        int size = entry.getData() != null ? entry.getData().capacity() : 0;
        kept.addFirst(new Kept(entry, size));
        bytes += size;
        while (kept.size() > MAX_ENTRIES || (bytes > MAX_BYTES && kept.size() > 1)) {
            bytes -= kept.removeLast().bytes();
        }
    }

    /** Null when it is not among them. */
    synchronized LogEntry find(long index) {
        for (Kept one : kept) {
            if (one.entry().getId().getIndex() == index) {
                return one.entry();
            }
        }
        return null;
    }

    synchronized void clear() {
        kept.clear();
        bytes = 0;
    }
}
