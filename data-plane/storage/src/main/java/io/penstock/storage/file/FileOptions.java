package io.penstock.storage.file;

import io.penstock.storage.segment.PackedFormat;

/** The sizes that a file store works with; {@code StoreOptions} describes and checks them. */
public record FileOptions(int segmentBytes, int flushBytes, int tailBytes, int openFiles, int listedMessages) {
    private static final int MANY_SEGMENTS = 16;

    /** Plain bytes of a block of a compressed segment: a message read at random costs a block unpacked. */
    public int blockBytes() {
        return Math.min(PackedFormat.MOST_BLOCK / 2, segmentBytes / 4);
    }

    /** Whether a stream stores its subject index, because building it at each start would read too much. */
    boolean storesSubjects(int segments, long messages) {
        return segments >= MANY_SEGMENTS || (segments > 1 && messages >= segmentBytes / 64);
    }

    /** The average size of a manifest's chunks: 16 KiB with the default segments. */
    int chunkBytes() {
        return Math.max(32, segmentBytes / 1024);
    }
}
