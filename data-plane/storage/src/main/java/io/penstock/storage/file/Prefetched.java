package io.penstock.storage.file;

import java.util.ArrayDeque;
import java.util.Iterator;

/** Pieces of segments that other threads have read and the loop has not taken yet. The oldest go first. Thread-safe. */
final class Prefetched {
    /** The newest piece stays even when it is larger. */
    private static final int MOST_BYTES = 2 << 20;

    /** A piece is dropped after this many later ones. Otherwise readers that have left would keep {@link #hasRoom} false. */
    private static final int MOST_LATER_PIECES = 64;

    private static final int MOST_SPARES = 4;

    record Piece(long number, FileBlock block, int version, int start, int end, byte[] bytes) {
        /** Loop only, which owns the block's version. */
        private boolean covers(FileBlock wanted, int position, int length) {
            return block == wanted && version == wanted.version && position >= start && position + length <= end;
        }
    }

    /** Guarded by this. */
    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();

    /** Written under the lock; read without it, so that a directory that never prefetches never locks. */
    private volatile long bytes;

    /** Guarded by this. */
    private long added;

    /** Arrays of a window's size that nobody uses. Guarded by this. */
    private final ArrayDeque<byte[]> spares = new ArrayDeque<>();

    /** An array for a piece of this length. It has a window's size if the piece fits one, and may hold earlier bytes. */
    byte[] buffer(int length) {
        byte[] spare = length <= ReadWindows.WINDOW_BYTES ? takeSpare() : null;
        return spare != null ? spare : new byte[Math.max(length, ReadWindows.WINDOW_BYTES)];
    }

    private synchronized byte[] takeSpare() {
        return spares.pollLast();
    }

    synchronized void recycle(byte[] window) {
        if (spares.size() < MOST_SPARES) {
            spares.add(window);
        }
    }

    /**
     * @param version of the block when the read was asked for
     * @param buffer from {@link #buffer}
     */
    synchronized void add(FileBlock block, int version, int start, int end, byte[] buffer) {
        pieces.add(new Piece(++added, block, version, start, end, buffer));
        long sum = bytes + buffer.length;
        while ((sum > MOST_BYTES || added - pieces.element().number > MOST_LATER_PIECES) && pieces.size() > 1) {
            sum -= pieces.remove().bytes.length;
        }
        bytes = sum;
    }

    /** Whether reading further ahead is unlikely to push out what another consumer waits for. */
    boolean hasRoom() {
        return bytes < MOST_BYTES / 2;
    }

    boolean has(FileBlock block, int position, int length) {
        return bytes > 0 && find(block, position, length, false) != null;
    }

    /** Removes the piece that has these bytes; null when there is none. */
    Piece take(FileBlock block, int position, int length) {
        return bytes > 0 ? find(block, position, length, true) : null;
    }

    private synchronized Piece find(FileBlock block, int position, int length, boolean remove) {
        for (Iterator<Piece> each = pieces.iterator(); each.hasNext(); ) {
            Piece piece = each.next();
            if (piece.covers(block, position, length)) {
                if (remove) {
                    each.remove();
                    long left = bytes - piece.bytes.length;
                    bytes = left;
                }
                return piece;
            }
        }
        return null;
    }
}
