package io.penstock.storage.cache;

import java.util.ArrayDeque;

/** Bounds the index pages of a node. Evicts by the clock algorithm: a page that was read again gets a second round. */
public final class PageCache {
    /** Heap of a page beside its bytes. */
    private static final int PAGE_OVERHEAD = 48;

    /** Pages kept whatever the bound, so that one look-up does not evict its own. */
    private static final int FEWEST_PAGES = 4;

    /** Bounds the time of one admission. */
    private static final int MOST_SECOND_CHANCES = 64;

    private record Resident(CachedPages file, int slot, int bytes) {}

    private final long mostBytes;

    /** Guarded by this, as is bytes. */
    private final ArrayDeque<Resident> clock = new ArrayDeque<>();

    private long bytes;

    PageCache(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** Slots for the pages of one file. */
    public CachedPages file(int pages) {
        return new CachedPages(pages);
    }

    /** Caches a verified page, which nobody changes afterwards. */
    public synchronized void put(CachedPages file, int slot, byte[] page) {
        if (!file.install(slot, page)) {
            return;
        }
        clock.add(new Resident(file, slot, page.length + PAGE_OVERHEAD));
        bytes += page.length + PAGE_OVERHEAD;
        int chances = MOST_SECOND_CHANCES;
        while (bytes > mostBytes && clock.size() > FEWEST_PAGES) {
            Resident oldest = clock.remove();
            if (oldest.file.takeUsed(oldest.slot) && chances-- > 0) {
                clock.add(oldest);
            } else {
                oldest.file.evict(oldest.slot);
                bytes -= oldest.bytes;
            }
        }
    }

    /** Heap in use, at most. Pages of released files count until the clock reaches them. */
    public synchronized long bytes() {
        return bytes;
    }
}
