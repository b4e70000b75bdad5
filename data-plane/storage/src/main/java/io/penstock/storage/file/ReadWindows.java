package io.penstock.storage.file;

import io.penstock.storage.cache.Budget;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.FileHandles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Pieces of segment files in memory. Reads that go on where the last one of their segment ended are taken for those of a
 * consumer that will go on: they fetch a whole window. Owned by the loop, but for {@link #prefetched}.
 */
final class ReadWindows {
    /** A window holds an object's chunk of 128 KiB with its record's head. */
    static final int WINDOW_BYTES = 129 << 10;

    private static final int MOST_WINDOWS = 32;

    /** Windows of a directory that do not depend on the node's budget. */
    private static final int FEWEST_WINDOWS = 2;

    /** Reads in order after which a window is fetched. Random reads seldom come so close twice. */
    private static final int READS_IN_ORDER = 2;

    private static final int LARGEST_SCRATCH = 2 * WINDOW_BYTES;

    private static final class Window {
        private byte[] bytes = new byte[WINDOW_BYTES];
        private FileBlock owner;
        private int start;
        private int length;
        private long used;

        private boolean covers(FileBlock block, int position, int count) {
            return owner == block && position >= start && position + count <= start + length;
        }
    }

    final Prefetched prefetched = new Prefetched();
    private final List<Window> windows = new ArrayList<>();
    private final FileHandles handles;
    private final Budget budget;
    private byte[] scratch = new byte[4096];
    private long clock;

    /** Where the bytes last asked for are. */
    private byte[] bytes;

    /** The array that is not filled again until another is lent; null for none. */
    private byte[] lent;

    /** The window of the last read; it is tried first. */
    private Window last;

    ReadWindows(FileHandles handles, Budget budget) {
        this.handles = handles;
        this.budget = budget;
    }

    byte[] bytes() {
        return bytes;
    }

    /** As {@link #bytes}, but the array stays unchanged until the next call. Null if that cannot be promised. */
    byte[] lend() {
        lent = bytes == scratch ? null : bytes;
        return lent;
    }

    static boolean isReadInOrder(FileBlock block) {
        return block.readsInOrder == READS_IN_ORDER;
    }

    /** Whether {@link #read} would not go to the file. */
    boolean has(FileBlock block, int position, int length) {
        return find(block, position, length) != null || prefetched.has(block, position, length);
    }

    private Window find(FileBlock block, int position, int length) {
        if (last != null && last.covers(block, position, length)) {
            return last;
        }
        for (int i = 0; i < windows.size(); i++) {
            Window window = windows.get(i);
            if (window.covers(block, position, length)) {
                last = window;
                return window;
            }
        }
        return null;
    }

    /** Makes a piece of a block's file available in {@link #bytes()}, until the next call; answers its offset there. */
    int read(FileBlock block, int position, int length) throws IOException {
        boolean goesOn = position >= block.lastReadEnd && position - block.lastReadEnd < WINDOW_BYTES / 2;
        block.readsInOrder = goesOn ? Math.min(READS_IN_ORDER, block.readsInOrder + 1) : 0;
        block.lastReadEnd = position + length;
        Window window = find(block, position, length);
        if (window != null) {
            window.used = ++clock;
            bytes = window.bytes;
            return position - window.start;
        }
        Prefetched.Piece piece = prefetched.take(block, position, length);
        if (piece != null) {
            return use(piece, position);
        }
        DiskFile file = handles.get(block.path, false);
        if (isReadInOrder(block) && length <= WINDOW_BYTES) {
            try {
                return fill(block, file, position, length);
            } catch (IOException e) {
                // The error may lie in what was read ahead.
                return readExactly(file, position, length);
            }
        }
        return readExactly(file, position, length);
    }

    private int use(Prefetched.Piece piece, int position) {
        bytes = piece.bytes();
        if (bytes.length == WINDOW_BYTES) {
            Window window = freeWindow();
            prefetched.recycle(window.bytes);
            window.bytes = bytes;
            assign(window, piece.block(), piece.start(), piece.end() - piece.start());
        }
        return position - piece.start();
    }

    private int readExactly(DiskFile file, int position, int length) throws IOException {
        if (scratch.length < length && length <= LARGEST_SCRATCH) {
            scratch = new byte[Math.min(LARGEST_SCRATCH, Integer.highestOneBit(length) * 2)];
        }
        bytes = length <= scratch.length ? scratch : new byte[length];
        file.readFully(ByteBuffer.wrap(bytes, 0, length), position);
        return 0;
    }

    private int fill(FileBlock block, DiskFile file, int position, int length) throws IOException {
        Window window = freeWindow();
        int wanted = Math.min(WINDOW_BYTES, Math.max(length, block.flushed - position));
        int read = file.readUpTo(ByteBuffer.wrap(window.bytes, 0, wanted), position);
        if (read < length) {
            throw new EOFException("the file ends at " + (position + read));
        }
        assign(window, block, position, read);
        return 0;
    }

    private void assign(Window window, FileBlock block, int start, int length) {
        window.owner = block;
        window.start = start;
        window.length = length;
        window.used = ++clock;
        bytes = window.bytes;
    }

    /** A new window while the budget allows one, otherwise the one used longest ago. */
    private Window freeWindow() {
        Window oldest = null;
        for (Window window : windows) {
            if (window.bytes != lent && (oldest == null || window.used < oldest.used)) {
                oldest = window;
            }
        }
        boolean mayGrow = windows.size() < FEWEST_WINDOWS || (windows.size() < MOST_WINDOWS && !budget.exceeded());
        if (oldest == null || (oldest.owner != null && mayGrow)) {
            budget.change(memoryBytes(), memoryBytes() + WINDOW_BYTES);
            oldest = new Window();
            windows.add(oldest);
        }
        oldest.owner = null;
        return oldest;
    }

    private long memoryBytes() {
        return (long) windows.size() * WINDOW_BYTES;
    }

    /** Forgets what was read of a block, also by a prefetch that is still under way. */
    void invalidate(FileBlock block) {
        block.version++;
        for (Window window : windows) {
            if (window.owner == block) {
                window.owner = null;
                window.used = 0;
            }
        }
    }

    void release() {
        budget.change(memoryBytes(), 0);
        windows.clear();
        last = null;
    }
}
