package io.penstock.storage.file;

import io.penstock.storage.MessageView;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.cache.CachedPages;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A block whose records are in the archive. Its index and its {@link Outline} answer all but a load. */
final class HollowBlock extends FileBlock {
    private static final int TIMES = 0;
    private static final int MARKERS = 1;

    /** Decoded parts of the outline in the node's page cache; null before the first use. */
    private CachedPages cached;

    /** Set by any thread that finds a copy of the outline damaged. The next checkpoint rewrites the block. */
    volatile boolean damaged;

    HollowBlock(FileStreamStore store, long id, long base) {
        super(store, id, base, false, SegmentFiles.name(id, SegmentFiles.OUTLINE));
        index(null);
    }

    @Override
    List<Path> files() {
        return List.of(path, path.resolveSibling(SegmentFiles.outlineNames(id).getLast()), indexPath);
    }

    /** An upper bound, which needs no file. */
    @Override
    int indexBytes() {
        return packedBytes;
    }

    @Override
    public StoredMessage messageAt(int ordinal) {
        return store.archived.load(sequenceAt(ordinal));
    }

    @Override
    protected MessageView viewAt(int ordinal) {
        return MessageView.of(messageAt(ordinal));
    }

    /** Null when the message is cached or not held. */
    Runnable prefetch(long sequence) {
        if (hasGaps() && loadedIndex() == null) {
            // Only the index tells whether the message is held. The caller's second prefetch goes to the archive.
            return this::prefetchIndex;
        }
        try {
            return liveOrdinal(sequence) < 0 ? null : store.archived.prefetch(sequence);
        } catch (StorageException e) {
            // The load meets the same error, and reports it.
            return null;
        }
    }

    private void prefetchIndex() {
        try {
            prefetchedIndex = readIndex();
        } catch (IOException e) {
            // The load meets the same error, and reports it.
        }
    }

    @Override
    public long timestampAt(int ordinal) {
        byte[] times = part(TIMES);
        return times.length == 0 ? lastTimestamp : Bytes.getLong(times, ordinal * Long.BYTES);
    }

    @Override
    protected long verifiedTimestampAt(int ordinal) {
        return timestampAt(ordinal);
    }

    @Override
    protected boolean isDeleteMarker(int ordinal) {
        byte[] markers = part(MARKERS);
        return ordinal >>> 3 < markers.length && (markers[ordinal >>> 3] & (1 << (ordinal & 7))) != 0;
    }

    /** Empty when both copies of the outline are damaged. */
    private byte[] part(int slot) {
        if (cached == null) {
            cached = context.memory.pages().file(2);
        }
        byte[] part = cached.get(slot);
        if (part != null) {
            return part;
        }
        try {
            byte[] encoded = readEncoded();
            part = encoded == null ? new byte[0] : slot == TIMES ? times(encoded) : Outline.markers(encoded);
        } catch (IOException e) {
            throw store.readFailures.failed(this, ReadFailures.OUTLINE, e);
        }
        store.readFailures.succeeded(this, ReadFailures.OUTLINE);
        context.memory.pages().put(cached, slot, part);
        return part;
    }

    private static byte[] times(byte[] encoded) throws IOException {
        long[] times = Outline.times(encoded);
        byte[] bytes = new byte[times.length * Long.BYTES];
        for (int i = 0; i < times.length; i++) {
            Bytes.putLong(bytes, i * Long.BYTES, times[i]);
        }
        return bytes;
    }

    /** Any thread. */
    Outline readOutline() throws IOException {
        byte[] encoded = readEncoded();
        if (encoded == null) {
            throw new IOException("both copies of " + path + " are damaged");
        }
        return Outline.decode(encoded, base);
    }

    private byte[] readEncoded() throws IOException {
        List<Path> bad = new ArrayList<>();
        byte[] encoded = Outline.read(context.disk, store.directory, store.incarnation, id, count, bad::add);
        if (!bad.isEmpty() && !context.disk.isDirectory(store.directory)) {
            throw new IOException(store.directory + " is gone, renamed or unmounted");
        }
        bad.forEach(this::reportDamage);
        return encoded;
    }

    /** Any thread. */
    void reportDamage(Path copy) {
        context.events.damaged(copy.toString(), 0, "the outline of archived messages is missing or damaged");
        if (!damaged) {
            damaged = true;
            context.damagedFiles.add(copy);
        }
    }

    /** The payload goes when the object is rewritten, and the subject when this block is. */
    @Override
    public void erase(int ordinal) {
        noteErased(ordinal);
        erasing = true;
        if (erasedMeanwhile != null) {
            erasedMeanwhile.add(sequenceAt(ordinal));
        }
    }

    @Override
    void release() {
        super.release();
        if (cached != null) {
            cached.release();
        }
    }
}
