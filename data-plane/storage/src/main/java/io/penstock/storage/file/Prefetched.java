package io.penstock.storage.file;

import java.util.ArrayDeque;
import java.util.Iterator;

/** Pieces of segments that other threads have read and the loop has not taken yet. The oldest go first. Thread-safe. */
final class Prefetched {
    /** The newest piece stays even when it is larger. */
    private static final int MOST_BYTES = 2 << 20;

    private static final int MOST_PIECES = 64;

    /** @param version of the block when the read was asked for */
    record Piece(FileBlock block, int version, int start, byte[] bytes) {
        /** Loop only, which owns the block's version. */
        private boolean covers(FileBlock wanted, int position, int length) {
            return block == wanted
                    && version == wanted.version
                    && position >= start
                    && position + length <= start + bytes.length;
        }
    }

    /** Guarded by this. */
    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();

    /** Written under the lock; read without it, so that a directory that never prefetches never locks. */
    private volatile long bytes;

    synchronized void add(Piece piece) {
        pieces.add(piece);
        long sum = bytes + piece.bytes.length;
        while ((sum > MOST_BYTES || pieces.size() > MOST_PIECES) && pieces.size() > 1) {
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
