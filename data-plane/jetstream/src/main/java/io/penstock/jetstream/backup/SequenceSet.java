package io.penstock.jetstream.backup;

import org.agrona.collections.Long2ObjectHashMap;

/** A bounded set of sequences, as bitmaps of 2,048 each. */
final class SequenceSet {
    private static final int WORDS = 32;
    private static final int PAGE_SHIFT = 11;

    /** 32 MiB of bitmaps. */
    private static final int MOST_PAGES = 1 << 17;

    private final Long2ObjectHashMap<long[]> pages = new Long2ObjectHashMap<>();

    void add(long sequence) throws ArchiveException {
        addWord(sequence & ~63L, 1L << sequence);
    }

    /** Adds the sequences from {@code base}, a multiple of 64, whose bits are set. */
    void addWord(long base, long bits) throws ArchiveException {
        if (bits == 0) {
            return;
        }
        long[] page = pages.get(base >>> PAGE_SHIFT);
        if (page == null) {
            if (pages.size() == MOST_PAGES) {
                throw new ArchiveException("deleted messages are spread over more than "
                        + ((long) MOST_PAGES << PAGE_SHIFT) + " sequences");
            }
            page = new long[WORDS];
            pages.put(base >>> PAGE_SHIFT, page);
        }
        page[word(base)] |= bits;
    }

    boolean contains(long sequence) {
        long[] page = pages.get(sequence >>> PAGE_SHIFT);
        return page != null && (page[word(sequence)] & 1L << sequence) != 0;
    }

    private static int word(long sequence) {
        return (int) (sequence >>> 6) & (WORDS - 1);
    }
}
