package io.penstock.storage.segment;

import io.penstock.storage.cache.CachedPages;
import io.penstock.storage.cache.IndexMemory;
import io.penstock.storage.cache.PageCache;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The index file of a sealed segment, read page by page through the node's cache. The file has one checksum, so the
 * checksums of its pages are computed when it is written or verified, and kept in memory. Methods throw
 * {@link UnreadableIndexException}. Any thread may use the instance that {@link #readingFrom} makes for it.
 */
public final class PagedIndex implements SegmentIndex {
    /** The open index file. */
    @FunctionalInterface
    public interface FileSource {
        DiskFile get() throws IOException;
    }

    /** The offsets of all subjects are kept up to this many, and beyond it of every 16th. */
    private static final int FEW_SUBJECTS = 1024;

    private static final int SUBJECT_SAMPLE_BITS = 4;

    /** Of a segment with gaps, the delta of every 256th record is kept. */
    private static final int DELTA_SAMPLE_BITS = 8;

    private static final int OBJECT_BYTES = 192;

    /** @param deltaSamples null when the sequences have no gap */
    private record Layout(
            int length,
            int count,
            int recordsAt,
            int nameBits,
            int[] nameOffsets,
            int[] deltaSamples,
            int[] checksums,
            boolean unknownSubjects) {
        int deltasAt() {
            return recordsAt + count * BlockIndex.RECORD_BYTES + 4;
        }
    }

    private final Layout layout;
    private final int pageBits;
    private final PageCache cache;
    private final CachedPages cached;
    private final FileSource file;

    private PagedIndex(Layout layout, int pageBits, PageCache cache, CachedPages cached, FileSource file) {
        this.layout = layout;
        this.pageBits = pageBits;
        this.cache = cache;
        this.cached = cached;
        this.file = file;
    }

    /** @param encoded the verified content of the file, which is not kept */
    public static PagedIndex of(byte[] encoded, IndexMemory memory, FileSource file) {
        int subjects = BlockIndex.subjects(encoded);
        int nameBits = subjects <= FEW_SUBJECTS ? 0 : SUBJECT_SAMPLE_BITS;
        int[] nameOffsets = new int[Math.ceilDiv(subjects, 1 << nameBits)];
        int at = BlockIndex.HEADER;
        for (int number = 0; number < subjects; number++) {
            if ((number & ((1 << nameBits) - 1)) == 0) {
                nameOffsets[number >>> nameBits] = at;
            }
            at += 4 + Bytes.getInt(encoded, at);
        }
        int count = BlockIndex.records(encoded);
        int deltasAt = at + count * BlockIndex.RECORD_BYTES + 4;
        int[] deltaSamples = null;
        if (Bytes.getInt(encoded, deltasAt - 4) == 1) {
            deltaSamples = new int[Math.ceilDiv(count, 1 << DELTA_SAMPLE_BITS)];
            Arrays.setAll(deltaSamples, sample -> Bytes.getInt(encoded, deltasAt + 4 * (sample << DELTA_SAMPLE_BITS)));
        }
        int pageBytes = memory.pageBytes();
        int[] checksums = new int[Math.ceilDiv(encoded.length, pageBytes)];
        Arrays.setAll(
                checksums,
                page -> checksum(encoded, page * pageBytes, Math.min(pageBytes, encoded.length - page * pageBytes)));
        boolean unknown = false;
        for (int ordinal = 0; ordinal < count; ordinal++) {
            unknown |= Bytes.getInt(encoded, at + ordinal * BlockIndex.RECORD_BYTES + 4) == 0;
        }
        Layout layout = new Layout(encoded.length, count, at, nameBits, nameOffsets, deltaSamples, checksums, unknown);
        int pageBits = Integer.numberOfTrailingZeros(pageBytes);
        return new PagedIndex(layout, pageBits, memory.pages(), memory.pages().file(checksums.length), file);
    }

    private static int checksum(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    /** The same index and the same cached pages, for a thread with a file of its own. */
    public PagedIndex readingFrom(FileSource other) {
        return new PagedIndex(layout, pageBits, cache, cached, other);
    }

    /** Drops the cached pages. */
    public void release() {
        cached.release();
    }

    private byte[] page(int slot) {
        byte[] page = cached.get(slot);
        return page != null ? page : read(slot);
    }

    private byte[] read(int slot) {
        int offset = slot << pageBits;
        byte[] page = new byte[Math.min(1 << pageBits, layout.length - offset)];
        try {
            file.get().readFully(ByteBuffer.wrap(page), offset);
        } catch (IOException e) {
            throw new UnreadableIndexException(e, e instanceof EOFException || e instanceof NoSuchFileException);
        }
        if (checksum(page, 0, page.length) != layout.checksums[slot]) {
            throw new UnreadableIndexException(new IOException("checksum does not match at offset " + offset), true);
        }
        cache.put(cached, slot, page);
        return page;
    }

    private int inPage(int at) {
        return at & ((1 << pageBits) - 1);
    }

    private int intAt(int at) {
        byte[] page = page(at >>> pageBits);
        return inPage(at) + 4 <= page.length ? Bytes.getInt(page, inPage(at)) : Bytes.getInt(copy(at, 4), 0);
    }

    /** Bytes that may span pages. */
    private byte[] copy(int at, int length) {
        byte[] bytes = new byte[length];
        int done = 0;
        while (done < length) {
            byte[] page = page((at + done) >>> pageBits);
            int part = Math.min(length - done, page.length - inPage(at + done));
            System.arraycopy(page, inPage(at + done), bytes, done, part);
            done += part;
        }
        return bytes;
    }

    @Override
    public int location(int ordinal) {
        return intAt(layout.recordsAt + ordinal * BlockIndex.RECORD_BYTES);
    }

    @Override
    public int subjectNumber(int ordinal) {
        return intAt(layout.recordsAt + ordinal * BlockIndex.RECORD_BYTES + 4) - 1;
    }

    @Override
    public int subjectNumbers(int ordinal, int[] target) {
        target[0] = subjectNumber(ordinal);
        int at = layout.recordsAt + ordinal * BlockIndex.RECORD_BYTES + 4;
        byte[] page = page(at >>> pageBits);
        int start = inPage(at);
        int inThisPage = 1 + Math.max(0, page.length - start - 4) / BlockIndex.RECORD_BYTES;
        int copied = Math.min(inThisPage, Math.min(target.length, layout.count - ordinal));
        for (int i = 1; i < copied; i++) {
            target[i] = Bytes.getInt(page, start + i * BlockIndex.RECORD_BYTES) - 1;
        }
        return copied;
    }

    @Override
    public int delta(int ordinal) {
        return layout.deltaSamples == null ? ordinal : intAt(layout.deltasAt() + 4 * ordinal);
    }

    @Override
    public int ceiling(int delta) {
        int low = lowestOrdinal(delta);
        int high = highestOrdinal(low);
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (delta(middle) < delta) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The least that {@link #ceiling} can be, known without the file. */
    private int lowestOrdinal(int delta) {
        if (layout.deltaSamples == null) {
            return Math.min(delta, layout.count);
        }
        int sample = Arrays.binarySearch(layout.deltaSamples, delta);
        return (sample >= 0 ? sample : Math.max(0, -sample - 2)) << DELTA_SAMPLE_BITS;
    }

    private int highestOrdinal(int lowest) {
        return layout.deltaSamples == null ? lowest : Math.min(layout.count, lowest + (1 << DELTA_SAMPLE_BITS));
    }

    /** Whether the record at this delta can be found and measured without reading the file. */
    public boolean isCached(int delta) {
        int low = lowestOrdinal(delta);
        return visitRecords(low, highestOrdinal(low) + 2, false);
    }

    /** Reads pages, so that {@link #isCached} holds for the records from {@code from} to {@code to}. */
    public void cacheRecords(int from, int to) {
        int margin = layout.deltaSamples == null ? 0 : 1 << DELTA_SAMPLE_BITS;
        visitRecords(Math.max(0, from - margin), to + margin + 2, true);
    }

    private boolean visitRecords(int from, int below, boolean read) {
        int records = Math.min(below, layout.count) - from;
        return visitPages(layout.recordsAt + from * BlockIndex.RECORD_BYTES, records * BlockIndex.RECORD_BYTES, read)
                && (layout.deltaSamples == null || visitPages(layout.deltasAt() + 4 * from, 4 * records, read));
    }

    private boolean visitPages(int at, int length, boolean read) {
        for (int slot = at >>> pageBits; length > 0 && slot <= (at + length - 1) >>> pageBits; slot++) {
            if ((read ? page(slot) : cached.get(slot)) == null) {
                return false;
            }
        }
        return true;
    }

    /** Where a subject's length stands. */
    private int nameAt(int subjectNumber) {
        int at = layout.nameOffsets[subjectNumber >>> layout.nameBits];
        for (int skip = subjectNumber & ((1 << layout.nameBits) - 1); skip > 0; skip--) {
            at += 4 + intAt(at);
        }
        return at;
    }

    @Override
    public String name(int subjectNumber) {
        int at = nameAt(subjectNumber) + 4;
        int length = intAt(at - 4);
        byte[] page = page(at >>> pageBits);
        return inPage(at) + length <= page.length
                ? new String(page, inPage(at), length, StandardCharsets.ISO_8859_1)
                : new String(copy(at, length), StandardCharsets.ISO_8859_1);
    }

    @Override
    public boolean nameEquals(int subjectNumber, String name) {
        int at = nameAt(subjectNumber) + 4;
        int length = intAt(at - 4);
        byte[] page = page(at >>> pageBits);
        return inPage(at) + length <= page.length
                ? Bytes.equalsString(page, inPage(at), length, name)
                : Bytes.equalsString(copy(at, length), 0, length, name);
    }

    @Override
    public boolean hasUnknownSubjects() {
        return layout.unknownSubjects;
    }

    @Override
    public int encodedBytes() {
        return layout.length;
    }

    @Override
    public long memoryBytes() {
        long samples = layout.deltaSamples == null ? 0 : layout.deltaSamples.length;
        return OBJECT_BYTES
                + 4 * (samples + layout.nameOffsets.length + layout.checksums.length)
                + cached.memoryBytes();
    }
}
