package io.penstock.storage.cache;

import java.util.concurrent.atomic.AtomicReferenceArray;

/** The pages of one file that are in the {@link PageCache}. Any thread reads them without a lock. */
public final class CachedPages {
    private final AtomicReferenceArray<byte[]> pages;

    /** Written without synchronization: a lost mark only evicts a page early. */
    private final boolean[] used;

    CachedPages(int count) {
        pages = new AtomicReferenceArray<>(count);
        used = new boolean[count];
    }

    /** The page, or null when it is not cached. */
    public byte[] get(int slot) {
        byte[] page = pages.get(slot);
        if (page != null && !used[slot]) {
            used[slot] = true;
        }
        return page;
    }

    /** Drops the pages of a file that is closed. */
    public void release() {
        for (int slot = 0; slot < used.length; slot++) {
            evict(slot);
        }
    }

    /** Heap of the slots, without the pages. */
    public long memoryBytes() {
        return 64 + 5L * used.length;
    }

    boolean install(int slot, byte[] page) {
        return pages.compareAndSet(slot, null, page);
    }

    boolean takeUsed(int slot) {
        boolean was = used[slot];
        used[slot] = false;
        return was;
    }

    void evict(int slot) {
        pages.setRelease(slot, null);
        used[slot] = false;
    }
}
