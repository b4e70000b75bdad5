package io.penstock.storage.store;

import io.penstock.storage.archive.ObjectArchive;
import io.penstock.storage.cache.IndexMemory;
import io.penstock.storage.file.FileOptions;

/**
 * Settings of the file stores of a node.
 *
 * @param segmentBytes size at which a segment file is sealed; a larger message gets one of its own. 4 KiB to 512 MiB,
 *     default 16 MiB
 * @param flushBytes bytes gathered in memory before they are written; default 64 KiB
 * @param tailBytes newest bytes of a busy stream kept in memory for readers, at most twice this; default 256 KiB
 * @param indexMemory shared by all directories that get these options; default a quarter of the heap
 * @param openFiles segment files kept open, all stores of a directory together; default 512
 * @param listedMessages messages of one subject up to which their sequences are listed in memory, 8 bytes each; of more
 *     common subjects they are searched. Default 128
 * @param archive reads archived messages; null when none is configured
 */
public record StoreOptions(
        int segmentBytes,
        int flushBytes,
        int tailBytes,
        IndexMemory indexMemory,
        int openFiles,
        int listedMessages,
        ObjectArchive archive) {
    public static final StoreOptions DEFAULT =
            new StoreOptions(16 << 20, 64 << 10, 256 << 10, Runtime.getRuntime().maxMemory() / 4, 512, 128);

    public StoreOptions {
        if (segmentBytes < 4096 || segmentBytes > 512 << 20) {
            throw new IllegalArgumentException("segmentBytes must be 4 KiB to 512 MiB, not " + segmentBytes);
        }
        if (flushBytes < 1 || tailBytes < flushBytes || openFiles < 1 || listedMessages < 2) {
            throw new IllegalArgumentException(
                    "flushBytes and openFiles must be above 0, tailBytes at least flushBytes,"
                            + " listedMessages at least 2");
        }
    }

    /** Options without an archive. */
    public StoreOptions(
            int segmentBytes,
            int flushBytes,
            int tailBytes,
            IndexMemory indexMemory,
            int openFiles,
            int listedMessages) {
        this(segmentBytes, flushBytes, tailBytes, indexMemory, openFiles, listedMessages, null);
    }

    /** Options with an index memory of their own. */
    public StoreOptions(
            int segmentBytes, int flushBytes, int tailBytes, long indexBytes, int openFiles, int listedMessages) {
        this(segmentBytes, flushBytes, tailBytes, new IndexMemory(indexBytes), openFiles, listedMessages);
    }

    FileOptions files() {
        return new FileOptions(segmentBytes, flushBytes, tailBytes, openFiles, listedMessages);
    }

    /** Options with this much memory for indexes. Make them once a node and give them to every directory. */
    public StoreOptions withIndexBytes(long bytes) {
        return new StoreOptions(segmentBytes, flushBytes, tailBytes, bytes, openFiles, listedMessages)
                .withArchive(archive);
    }

    public StoreOptions withSegmentBytes(int bytes) {
        return new StoreOptions(bytes, flushBytes, tailBytes, indexMemory, openFiles, listedMessages, archive);
    }

    public StoreOptions withArchive(ObjectArchive value) {
        return new StoreOptions(segmentBytes, flushBytes, tailBytes, indexMemory, openFiles, listedMessages, value);
    }
}
