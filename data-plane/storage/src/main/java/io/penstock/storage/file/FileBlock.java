package io.penstock.storage.file;

import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.MessageView;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.block.Block;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.codec.LongList;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.PagedIndex;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.segment.SegmentIndex;
import io.penstock.storage.segment.UnreadableIndexException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/** A block whose records lie in a segment file. */
sealed class FileBlock extends Block permits HollowBlock {
    static final int MESSAGE_OVERHEAD = 30;
    static final int HEADERS_OVERHEAD = 4;

    /** Positions are kept with one bit beside them. */
    static final int MAX_LENGTH = 1 << 30;

    /** A segment is sealed when its index reaches this size, which bounds the index in memory and in the manifest. */
    static final int MOST_INDEX_BYTES = 1536 << 10;

    /** A record above this size goes between its array and the file without a buffer. */
    private static final int LARGE_RECORD = 128 << 10;

    /** Heap of this object and its two paths, roughly. */
    private static final int OBJECT_BYTES = 640;

    private static final AtomicLong NUMBERINGS = new AtomicLong();

    /** The record does not match its checksum or its sequence. */
    private static final int MISMATCH = -1;

    /** The file is missing or ends before the record does. */
    private static final int CUT = -2;

    final FileStreamStore store;
    final StoreContext context;
    private final CRC32C crc = new CRC32C();
    final long id;
    final Path path;
    final Path indexPath;

    /** The newest bytes, written or not; null for a block that is not written to. */
    TailBuffer tail;

    /** Bytes of the segment, in the file or still in the tail. */
    int length;

    /** Bytes of whole records in the file. */
    int flushed;

    /** Bytes of the next record that are in the file too. */
    private int partial;

    /** The length at the last checkpoint. */
    int checkpointed;

    /** In memory until its file is written; null until the first use of a restored block. */
    private SegmentIndex index = new BlockIndex();

    /** The index as a {@link Prefetch} verified it, until the loop takes it over. */
    volatile PagedIndex prefetchedIndex;

    /** Size of the index file while that is not loaded; 0 until somebody asks. */
    private int indexFileBytes;

    private long numbering = NUMBERINGS.incrementAndGet();

    /** No more records come. */
    boolean sealed;

    /** The index file is durable. */
    boolean indexed;

    /** Bytes were written since a checkpoint forced the file. */
    boolean unforced;

    /** Where the last read from the file ended. */
    int lastReadEnd;

    /** How many reads in a row went on where the one before ended. */
    int readsInOrder;

    /** Rises when bytes that were read from the file no longer count. */
    int version;

    /** The file is compressed; it is never written to. */
    final boolean packed;

    /** Bytes of the compressed file, or of a hollow block's files; 0 for a plain one. */
    int packedBytes;

    /** A message was erased that the compressed file still has: it is to be written anew. */
    boolean erasing;

    /** While a copy of the block is made, the sequences erased meanwhile; null otherwise. */
    LongList erasedMeanwhile;

    /** How often a compressed or hollow copy could not be made. */
    int packFailures;

    FileBlock(FileStreamStore store, long id, long base, boolean packed) {
        this(store, id, base, packed, SegmentFiles.name(id, packed));
    }

    FileBlock(FileStreamStore store, long id, long base, boolean packed, String name) {
        super(base);
        this.store = store;
        this.context = store.context;
        this.id = id;
        this.packed = packed;
        this.path = store.directory.resolve(name);
        this.indexPath = store.directory.resolve(SegmentFiles.indexName(id));
    }

    List<Path> files() {
        return List.of(path, indexPath);
    }

    void begin(long incarnation) {
        tail = new TailBuffer(context.options.tailBytes(), 0);
        byte[] header = RecordFormat.fileHeader(incarnation, id);
        int at = tail.reserve(header.length, 0);
        System.arraycopy(header, 0, tail.bytes(), at, header.length);
        length = header.length;
    }

    /** The index, whose file is verified at the first use. */
    SegmentIndex index() {
        if (index == null) {
            BlockLoader.loadIndex(store, this);
        }
        return index;
    }

    /** The index, or null when that would read its file. */
    SegmentIndex loadedIndex() {
        return index == null && prefetchedIndex == null ? null : index();
    }

    /** Size of the encoded index, without loading it. */
    int indexBytes() {
        if (index != null) {
            return index.encodedBytes();
        }
        if (indexFileBytes == 0) {
            try (DiskFile file = context.disk.openRead(indexPath)) {
                indexFileBytes = (int) file.size();
            } catch (IOException e) {
                // The first use of the index, or the scrub, reports the error.
                return MOST_INDEX_BYTES;
            }
        }
        return indexFileBytes;
    }

    /** Reads and verifies the index file; null when it is missing or damaged. Any thread. */
    PagedIndex readIndex() throws IOException {
        byte[] encoded = SegmentFiles.readOrNull(context.disk, indexPath);
        return BlockIndex.isIndexOf(encoded, store.incarnation, id, count) ? paged(encoded) : null;
    }

    /** Takes another index of the same records; with null, the index file is loaded at its first use. */
    void index(SegmentIndex replacement) {
        releaseIndex();
        index = replacement;
        prefetchedIndex = null;
        numbering = NUMBERINGS.incrementAndGet();
    }

    /** The index that reads these bytes from the index file. Any thread. */
    PagedIndex paged(byte[] encoded) {
        return PagedIndex.of(encoded, context.memory, () -> context.handles.getIndex(indexPath));
    }

    /** Writes the index of a sealed block, for the next checkpoint to force. What the disk refuses stays in memory. */
    void writeIndex() {
        byte[] encoded = ((BlockIndex) index).encode(store.incarnation, id);
        context.handles.close(indexPath);
        try (DiskFile file = context.disk.open(indexPath)) {
            file.truncate(0);
            file.writeFully(ByteBuffer.wrap(encoded), 0);
        } catch (IOException e) {
            context.events.writeFailed(indexPath.toString(), e);
            return;
        }
        index(paged(encoded));
    }

    private void releaseIndex() {
        if (index instanceof PagedIndex paged) {
            paged.release();
            context.handles.close(indexPath);
        }
    }

    /** Gives up what the node's caches hold of this block. */
    void release() {
        releaseIndex();
        context.windows.invalidate(this);
        context.handles.close(path);
    }

    void put(
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength) {
        int size = RecordFormat.length(subject.length(), headersLength, payloadLength);
        boolean written = size > LARGE_RECORD
                && flush()
                && writeLarge(
                        RecordFormat.head(
                                sequence,
                                timestampNanos,
                                subject,
                                source,
                                headersOffset,
                                headersLength,
                                payloadOffset,
                                payloadLength,
                                crc),
                        ByteBuffer.wrap(source, payloadOffset, payloadLength));
        if (!written) {
            if (!tail.fits(size) && !tail.canCarry(unflushed() + size)) {
                flush();
            }
            int at = tail.reserve(size, flushed);
            RecordFormat.write(
                    tail.bytes(),
                    at,
                    sequence,
                    timestampNanos,
                    subject,
                    source,
                    headersOffset,
                    headersLength,
                    payloadOffset,
                    payloadLength,
                    crc);
        }
        note(sequence, length, headersLength > 0, subject);
        length += size;
    }

    /** Adds a record to the index, which is still in memory. */
    void note(long sequence, int position, boolean headers, String subject) {
        ((BlockIndex) index).add((int) (sequence - base), position << 1 | (headers ? 1 : 0), subject);
    }

    /** Writes a record behind all that is flushed; false when the disk refuses it. */
    private boolean writeLarge(byte[] head, ByteBuffer payload) {
        int end = flushed + head.length + payload.remaining();
        try {
            DiskFile file = context.handles.get(path, true);
            file.writeFully(ByteBuffer.wrap(head), flushed);
            file.writeFully(payload, (long) flushed + head.length);
        } catch (IOException e) {
            context.events.writeFailed(path.toString(), e);
            return false;
        }
        flushed = end;
        unforced = true;
        tail.restart(end);
        return true;
    }

    /** Writes what is gathered; what the disk refuses stays in memory and is tried again. */
    boolean flush() {
        return flushed == length || write(length, length);
    }

    /** As {@link #flush}, but only up to a position within the last record, which starts at {@code lastRecord}. */
    boolean flushTo(int position, int lastRecord) {
        return flushed == length || write(position, position == length ? length : lastRecord);
    }

    private boolean write(int to, int wholeRecords) {
        try {
            int from = flushed + partial;
            context.handles.get(path, true).writeFully(tail.range(from, to), from);
            flushed = wholeRecords;
            partial = to - wholeRecords;
            unforced = true;
            return true;
        } catch (IOException e) {
            context.events.writeFailed(path.toString(), e);
            return false;
        }
    }

    /** Bytes the segment takes on the disk. */
    int fileBytes() {
        return packedBytes > 0 ? packedBytes : length;
    }

    int unflushed() {
        return length - flushed;
    }

    private int location(int ordinal) {
        try {
            return index().location(ordinal);
        } catch (UnreadableIndexException e) {
            return recover(e).location(ordinal);
        }
    }

    @Override
    protected int deltaAt(int ordinal) {
        try {
            return index().delta(ordinal);
        } catch (UnreadableIndexException e) {
            return recover(e).delta(ordinal);
        }
    }

    @Override
    protected int ceilingOf(int delta) {
        try {
            return index().ceiling(delta);
        } catch (UnreadableIndexException e) {
            return recover(e).ceiling(delta);
        }
    }

    @Override
    public int subjectNumber(int ordinal) {
        try {
            return index().subjectNumber(ordinal);
        } catch (UnreadableIndexException e) {
            return recover(e).subjectNumber(ordinal);
        }
    }

    @Override
    public int subjectNumbers(int ordinal, int[] target) {
        try {
            return index().subjectNumbers(ordinal, target);
        } catch (UnreadableIndexException e) {
            return recover(e).subjectNumbers(ordinal, target);
        }
    }

    @Override
    public String subjectAt(int ordinal) {
        try {
            return index().subject(ordinal);
        } catch (UnreadableIndexException e) {
            return recover(e).subject(ordinal);
        }
    }

    @Override
    public boolean hasSubject(int ordinal, String name) {
        try {
            return index().hasSubject(ordinal, name);
        } catch (UnreadableIndexException e) {
            return recover(e).hasSubject(ordinal, name);
        }
    }

    @Override
    public long numbering() {
        return numbering;
    }

    /** Replaces a damaged index, and answers a copy in memory to repeat the read with. */
    private SegmentIndex recover(UnreadableIndexException failure) {
        if (!failure.damaged()) {
            throw store.readFailures.failed(this, ReadFailures.INDEX, failure.getCause());
        }
        store.requireDirectory();
        context.events.damaged(indexPath.toString(), 0, failure.getCause().getMessage() + "; the index is read anew");
        return reloadIndex();
    }

    /** Verifies the whole index file, and rebuilds it when it is damaged. */
    BlockIndex reloadIndex() {
        return BlockLoader.reloadIndex(store, this);
    }

    int position(int ordinal) {
        return location(ordinal) >>> 1;
    }

    /** Where a record ends. */
    private int endOf(int ordinal) {
        return ordinal + 1 < count ? position(ordinal + 1) : length;
    }

    private int recordLength(int ordinal) {
        return endOf(ordinal) - position(ordinal);
    }

    @Override
    public long sizeAt(int ordinal) {
        int location = location(ordinal);
        return sizeOf(endOf(ordinal) - (location >>> 1), (location & 1) != 0);
    }

    static long sizeOf(int recordLength, boolean headers) {
        return (long) recordLength - RecordFormat.HEADER + MESSAGE_OVERHEAD + (headers ? HEADERS_OVERHEAD : 0);
    }

    @Override
    public long timestampAt(int ordinal) {
        int position = position(ordinal);
        TailBuffer memory = tail;
        if (memory != null && memory.holds(position)) {
            return RecordFormat.timestamp(memory.bytesAt(position), memory.offset(position));
        }
        try {
            int at = context.windows.read(this, position, RecordFormat.HEADER);
            // Not verified: a damaged one must not make the age of the stream absurd.
            return Math.clamp(
                    RecordFormat.timestamp(context.windows.bytes(), at),
                    firstTimestamp,
                    Math.max(firstTimestamp, lastTimestamp));
        } catch (EOFException | NoSuchFileException e) {
            // Found out and reported when the message itself is read; the search goes on with the nearest bound.
            return lastTimestamp;
        } catch (IOException e) {
            throw store.readFailures.failed(this, ordinal, e);
        }
    }

    @Override
    public StoredMessage messageAt(int ordinal) {
        int position = position(ordinal);
        TailBuffer memory = tail;
        if (memory != null && memory.holds(position)) {
            return RecordFormat.message(memory.bytesAt(position), memory.offset(position));
        }
        int size = endOf(ordinal) - position;
        StoredMessage large =
                size > LARGE_RECORD && !context.windows.has(this, position, size) ? readLarge(ordinal) : null;
        if (large != null) {
            return large;
        }
        int at = requireSound(ordinal, read(ordinal, position, size));
        byte[] bytes = context.windows.bytes();
        // After a crash the file may have an erasure that the log has yet to bring again.
        String subject = RecordFormat.erased(bytes, at) ? subjectAt(ordinal) : null;
        return subject == null ? RecordFormat.message(bytes, at) : RecordFormat.message(bytes, at, subject);
    }

    @Override
    protected MessageView viewAt(int ordinal) {
        int position = position(ordinal);
        int size = endOf(ordinal) - position;
        if ((tail != null && tail.holds(position)) || !context.windows.has(this, position, size)) {
            return MessageView.of(messageAt(ordinal));
        }
        int at = requireSound(ordinal, read(ordinal, position, size));
        byte[] bytes = context.windows.lend();
        return bytes == null || RecordFormat.erased(bytes, at)
                ? MessageView.of(messageAt(ordinal))
                : RecordFormat.view(bytes, at);
    }

    /** Null when anything is wrong; the ordinary read then tells what. */
    private StoredMessage readLarge(int ordinal) {
        try {
            StoredMessage message = RecordFormat.readLarge(
                    context.handles.get(path, false), position(ordinal), recordLength(ordinal), crc);
            store.readFailures.succeeded(this, ordinal);
            return message != null && message.sequence() == sequenceAt(ordinal) ? message : null;
        } catch (IOException e) {
            return null;
        }
    }

    boolean isInTail(int ordinal) {
        return tail != null && tail.holds(position(ordinal));
    }

    /** Whether the record can be read without the segment file. */
    boolean isInMemory(int ordinal) {
        return isInTail(ordinal) || context.windows.has(this, position(ordinal), recordLength(ordinal));
    }

    /** Reads a record from the file and verifies it. */
    void verify(int ordinal) {
        requireSound(ordinal, read(ordinal));
    }

    /** Passes on the outcome of a read when it is an offset, and reports damage otherwise. */
    private int requireSound(int ordinal, int at) {
        if (at >= 0) {
            return at;
        }
        long sequence = sequenceAt(ordinal);
        String detail =
                (at == CUT ? "the file is missing or ends early" : "checksum does not match") + ", message " + sequence;
        context.events.damaged(path.toString(), position(ordinal), detail);
        throw new DamagedMessageException(path.toString(), position(ordinal), detail, sequence);
    }

    /** Whether a record can be read neither from memory nor from the file. Reports nothing. */
    boolean isDamaged(int ordinal) {
        return !isInTail(ordinal) && read(ordinal) < 0;
    }

    /** The record's offset in the window, or {@link #MISMATCH} or {@link #CUT}. */
    private int read(int ordinal) {
        return read(ordinal, position(ordinal), recordLength(ordinal));
    }

    private int read(int ordinal, int position, int size) {
        long sequence = sequenceAt(ordinal);
        try {
            int at = context.windows.read(this, position, size);
            store.readFailures.succeeded(this, ordinal);
            byte[] bytes = context.windows.bytes();
            boolean sound = RecordFormat.sound(bytes, at, size, crc) && RecordFormat.sequence(bytes, at) == sequence;
            return sound ? at : MISMATCH;
        } catch (EOFException | NoSuchFileException e) {
            return CUT;
        } catch (IOException e) {
            throw store.readFailures.failed(this, ordinal, e);
        }
    }

    @Override
    public void erase(int ordinal) {
        noteErased(ordinal);
        if (packed) {
            erasing = true;
            erased(ordinal);
            return;
        }
        if (!flush()) {
            throw new StorageException("cannot erase in " + path + ": the disk takes no writes");
        }
        int position = position(ordinal);
        int size = recordLength(ordinal);
        if (size < RecordFormat.HEADER) {
            // A rebuilt index has no place for this record.
            erased(ordinal);
            return;
        }
        try {
            byte[] record = new byte[size];
            int present = context.handles.get(path, false).readUpTo(ByteBuffer.wrap(record), position);
            if (RecordFormat.length(record, 0) != size) {
                Bytes.putInt(record, 0, size);
            }
            RecordFormat.erase(record, 0, crc);
            context.handles.get(path, false).writeFully(ByteBuffer.wrap(record, 0, present), position);
            unforced = true;
            context.windows.invalidate(this);
            if (tail != null) {
                tail.replace(position, record);
            }
            erased(ordinal);
        } catch (EOFException | NoSuchFileException e) {
            // The file is lost, so there is nothing to overwrite.
            store.requireDirectory();
            erased(ordinal);
        } catch (IOException e) {
            throw new StorageException("cannot erase in " + path + ": " + e.getMessage(), e);
        }
    }

    final void noteErased(int ordinal) {
        store.obsolete.noteErased(sequenceAt(ordinal));
        SegmentFiles.mark(context.disk, store.directory.resolve(SegmentFiles.ERASED), context.events);
    }

    private void erased(int ordinal) {
        if (erasedMeanwhile != null) {
            erasedMeanwhile.add(sequenceAt(ordinal));
        }
    }

    @Override
    protected long ownBytes() {
        return OBJECT_BYTES + (index == null ? 0 : index.memoryBytes()) + (tail == null ? 0 : tail.memoryBytes());
    }
}
