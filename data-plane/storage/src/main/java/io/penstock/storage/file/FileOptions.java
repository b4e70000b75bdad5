package io.penstock.storage.file;

import io.penstock.storage.segment.PackedFormat;

/** The sizes that a file store works with; {@code StoreOptions} describes and checks them. */
public record FileOptions(int segmentBytes, int flushBytes, int tailBytes, int openFiles, int listedMessages) {
    /** Plain bytes of a block of a compressed segment: a message read at random costs a block unpacked. */
    int blockBytes() {
        return Math.min(PackedFormat.MOST_BLOCK / 2, segmentBytes / 4);
    }
}
