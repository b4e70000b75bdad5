package io.penstock.storage.file;

import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.PagedIndex;
import io.penstock.storage.segment.SegmentIndex;
import io.penstock.storage.segment.UnreadableIndexException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a message and the window behind it, with the index pages that lead there. Made on the loop and run by any thread,
 * with files of its own. It reports no damage: the loop does when it loads the message.
 */
final class Prefetch implements Runnable {
    /** Windows read for a consumer that reads in order: each change of thread costs it more than the read. */
    private static final int WINDOWS_IN_ORDER = 4;

    private final StoreContext context;
    private final FileBlock block;
    private final int delta;
    private final int count;
    private final int flushed;
    private final int version;
    private final int windows;

    /** Null until this task has loaded an index that was not used before. */
    private SegmentIndex index;

    /** Null until a page of the index has to be read. */
    private DiskFile indexFile;

    private Prefetch(StoreContext context, FileBlock block, int delta) {
        this.context = context;
        this.block = block;
        this.delta = delta;
        this.count = block.count;
        this.flushed = block.flushed;
        this.version = block.version;
        this.windows = ReadWindows.isReadInOrder(block) ? WINDOWS_IN_ORDER : 1;
        this.index = switch (block.loadedIndex()) {
            case null -> null;
            case BlockIndex inMemory -> inMemory.snapshot();
            case PagedIndex paged -> paged.readingFrom(this::indexFile);
        };
    }

    /** Null when the message is in memory or not held. */
    static Prefetch of(StoreContext context, FileBlock block, long sequence) {
        if (sequence > block.last) {
            return null;
        }
        int delta = (int) (sequence - block.base);
        SegmentIndex index = block.loadedIndex();
        if (index instanceof BlockIndex || (index instanceof PagedIndex paged && paged.isCached(delta))) {
            int ordinal = block.liveOrdinal(sequence);
            if (ordinal < 0 || block.isInMemory(ordinal)) {
                return null;
            }
        }
        return new Prefetch(context, block, delta);
    }

    private DiskFile indexFile() throws IOException {
        if (indexFile == null) {
            indexFile = context.disk.openRead(block.indexPath);
        }
        return indexFile;
    }

    @Override
    public void run() {
        try (Closeable _ = this::closeIndex) {
            read();
        } catch (IOException | UnreadableIndexException e) {
            // The load meets the same error, and reports it.
        }
    }

    private void closeIndex() throws IOException {
        if (indexFile != null) {
            indexFile.close();
            indexFile = null;
        }
    }

    private void read() throws IOException {
        if (index == null) {
            PagedIndex loaded = block.readIndex();
            if (loaded == null) {
                return;
            }
            block.prefetchedIndex = loaded;
            index = loaded.readingFrom(this::indexFile);
        }
        int ordinal = index.ceiling(delta);
        if (position(ordinal) >= flushed) {
            return;
        }
        try (DiskFile file = context.openSegment(block.path)) {
            int left = windows;
            do {
                ordinal = readWindow(file, ordinal);
            } while (--left > 0 && position(ordinal) < flushed && context.windows.prefetched.hasRoom());
        }
    }

    /** Reads from a message on; answers the first message that the window does not hold whole. */
    private int readWindow(DiskFile file, int first) throws IOException {
        int start = position(first);
        int end = Math.min(flushed, Math.max(position(first + 1), start + ReadWindows.WINDOW_BYTES));
        int behind = first + 1;
        while (position(behind) < end) {
            behind++;
        }
        if (index instanceof PagedIndex paged) {
            paged.cacheRecords(first, behind);
        }
        byte[] bytes = context.windows.prefetched.buffer(end - start);
        file.readFully(ByteBuffer.wrap(bytes, 0, end - start), start);
        context.windows.prefetched.add(block, version, start, end, bytes);
        return position(behind) == end ? behind : Math.max(first + 1, behind - 1);
    }

    private int position(int ordinal) {
        return ordinal < count ? index.position(ordinal) : flushed;
    }
}
