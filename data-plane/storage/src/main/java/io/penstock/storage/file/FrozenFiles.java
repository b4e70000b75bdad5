package io.penstock.storage.file;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.ArchivedObject;
import io.penstock.storage.ArchivedRanges;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.archive.MessageSource;
import io.penstock.storage.block.Block;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.segment.SegmentFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The records of a store's segments as they were, read straight from the files and the archive: neither the loop nor its
 * caches take part.
 */
final class FrozenFiles implements FrozenMessages {
    private static final int WINDOW = 1 << 20;

    /** An erasure that is on its way makes a record unsound for a moment. */
    private static final int TRIES = 5;

    /**
     * The records of a block from ordinal {@code start}, which lies at {@code position}, to below {@code end}.
     *
     * @param inMemory the block's index when it has no file yet, otherwise null
     */
    private record Part(
            FileBlock block, int length, int start, int position, int end, long[] deleted, BlockIndex inMemory) {
        boolean held(int ordinal) {
            int word = ordinal >>> 6;
            return deleted == null || word >= deleted.length || (deleted[word] & (1L << ordinal)) == 0;
        }
    }

    private final FileStreamStore store;
    private final StreamState state;
    private final ArchivedRanges ranges;
    private final ObsoleteFiles.Reader reader;
    private final CRC32C crc = new CRC32C();
    private Iterator<Part> left;

    /** Null between two parts. */
    private Part part;

    /** The part's segment and index; each is null until it is needed. */
    private DiskFile file;

    private BlockIndex index;
    private int ordinal;
    private int position;
    private byte[] window = {};
    private int windowAt;
    private int windowLength;

    /** The object being read, and the rest of its messages; null before the first. */
    private ArchivedObject object;

    private MessageSource archived;

    /** Loop: freezes the whole store. */
    static FrozenFiles all(FileStreamStore store) {
        return new FrozenFiles(store, store.state(), 0, Long.MAX_VALUE, true);
    }

    /** Loop: freezes a range. */
    static FrozenFiles range(FileStreamStore store, long from, long to) {
        long messages = store.pending(SubjectFilter.ALL, from, to, false);
        StreamState state = new StreamState(messages, store.bytesBetween(from, to), from, 0, to, 0, 0, 0);
        return new FrozenFiles(store, state, from, to, false);
    }

    private FrozenFiles(FileStreamStore store, StreamState state, long from, long to, boolean wholeStream) {
        this.store = store;
        this.state = state;
        this.ranges = store.archived.ranges();
        List<Block> blocks = from > to
                ? List.of()
                : store.blocks.subList(store.blocks.placeFrom(from), store.blocks.placeOf(to) + 1);
        List<Part> parts = new ArrayList<>();
        for (Block block : blocks) {
            FileBlock source = (FileBlock) block;
            if (!source.flush()) {
                throw new StorageException("cannot write " + source.path + " to read it");
            }
            int start = block.ceiling(from);
            int end = block.end(to);
            if (start < end) {
                int at = start == 0 ? RecordFormat.FILE_HEADER : source.position(start);
                BlockIndex inMemory = source.loadedIndex() instanceof BlockIndex open ? open.snapshot() : null;
                parts.add(new Part(source, source.length, start, at, end, block.shareDeleted(), inMemory));
            }
        }
        left = parts.iterator();
        reader = store.obsolete.addReader(blocks, wholeStream);
    }

    @Override
    public StreamState state() {
        return state;
    }

    @Override
    public StoredMessage next() throws IOException {
        while (part != null || left.hasNext()) {
            if (part == null) {
                part = left.next();
                ordinal = part.start;
                position = part.position;
                windowLength = 0;
            }
            StoredMessage message = part.block instanceof HollowBlock ? archivedRecord() : record();
            if (++ordinal == part.end) {
                endPart();
            }
            if (message != null && !reader.wasErased(message.sequence())) {
                return message;
            }
        }
        return null;
    }

    private void endPart() throws IOException {
        DiskFile closing = file;
        part = null;
        file = null;
        index = null;
        if (closing != null) {
            closing.close();
        }
    }

    private BlockIndex index() throws IOException {
        FileBlock block = part.block;
        if (index == null) {
            index = part.inMemory != null
                    ? part.inMemory
                    : BlockIndex.decode(
                            SegmentFiles.readOrNull(store.context.disk, block.indexPath),
                            store.incarnation,
                            block.id,
                            block.count);
        }
        if (index == null && block instanceof HollowBlock hollow) {
            index = hollow.readOutline().index();
        }
        if (index == null) {
            throw new IOException(block.path + " is damaged at offset " + position + ", and so is its index");
        }
        return index;
    }

    /** Null when the record is deleted. The bitmap decides what exists, so an object that lacks a message is an error. */
    private StoredMessage archivedRecord() throws IOException {
        if (!part.held(ordinal)) {
            return null;
        }
        if (store.context.archive == null) {
            throw new IOException("cannot read archived messages: " + ArchivedPart.NOT_CONFIGURED);
        }
        long sequence = part.block.base + index().delta(ordinal);
        if (object == null || sequence > object.last()) {
            object = ranges.objectOf(sequence);
            archived = object == null ? () -> null : store.context.archive.read(object, sequence);
        }
        StoredMessage message = archived.next();
        while (message != null && message.sequence() < sequence) {
            message = archived.next();
        }
        if (message == null || message.sequence() != sequence) {
            throw new IOException(
                    "message " + sequence + " of " + store.stream + " is not in the archived object " + object);
        }
        return message;
    }

    /** The record at the position, null when it is not to be shown. */
    private StoredMessage record() throws IOException {
        for (int tries = 0; tries < TRIES; tries++) {
            int at = load(RecordFormat.HEADER);
            int length = at < 0 ? 0 : RecordFormat.length(window, at);
            at = length >= RecordFormat.HEADER && length <= part.length - position ? load(length) : -1;
            if (at >= 0 && RecordFormat.sound(window, at, length, crc) && isInPlace(length)) {
                position += length;
                return part.held(ordinal) && !RecordFormat.erased(window, at) ? RecordFormat.message(window, at) : null;
            }
            if (!part.held(ordinal)) {
                // A message that was recorded as lost stays damaged in its file.
                position = endByIndex();
                return null;
            }
            windowLength = 0;
        }
        if (!store.deleted && store.context.disk.isDirectory(store.directory)) {
            store.context.events.damaged(part.block.path.toString(), position, "a record cannot be read");
        }
        throw new IOException(part.block.path + " is damaged at offset " + position);
    }

    /** Behind damage, a rebuilt index may have records of no length. */
    private boolean isInPlace(int length) throws IOException {
        return index == null || position + length <= endByIndex();
    }

    private int endByIndex() throws IOException {
        return ordinal + 1 < index().count() ? index().position(ordinal + 1) : part.length;
    }

    /** Makes bytes from the position on available; answers where they begin in the window, -1 when the file lacks them. */
    private int load(int length) throws IOException {
        int at = position - windowAt;
        if (windowLength > 0 && at >= 0 && at + length <= windowLength) {
            return at;
        }
        int wanted = Math.min(Math.max(length, WINDOW), part.length - position);
        if (wanted > window.length) {
            window = new byte[wanted];
        }
        windowAt = position;
        windowLength = 0;
        try {
            if (file == null) {
                file = store.context.openSegment(part.block.path);
            }
            windowLength = file.readUpTo(ByteBuffer.wrap(window, 0, wanted), position);
        } catch (NoSuchFileException | EOFException e) {
            if (store.deleted) {
                throw e;
            }
        }
        return windowLength < length ? -1 : 0;
    }

    @Override
    public void close() {
        if (store.obsolete.removeReader(reader)) {
            store.touch();
        }
    }

    /** Closes the file that is open; by the thread that reads. */
    @Override
    public void closeReader() throws IOException {
        left = List.<Part>of().iterator();
        archived = null;
        endPart();
    }
}
