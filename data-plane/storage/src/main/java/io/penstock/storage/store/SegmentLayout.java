package io.penstock.storage.store;

import io.penstock.storage.file.FileStreamStore;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.RecordFormat;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;

/** A segment's manifest entry with its index: where its records lie and which are live. Does no I/O. */
record SegmentLayout(Manifest.BlockEntry entry, BlockIndex index) {
    long sequence(int ordinal) {
        return entry.base() + index.delta(ordinal);
    }

    /** Where a record begins; the segment's length for the ordinal after the last. */
    int position(int ordinal) {
        return ordinal < entry.count() ? index.position(ordinal) : entry.length();
    }

    long countedBytes(int ordinal) {
        return FileStreamStore.countedBytes(
                position(ordinal + 1) - position(ordinal), (index.location(ordinal) & 1) != 0);
    }

    /** The same records as a sealed segment with this number. */
    static Manifest.BlockEntry sealed(Manifest.BlockEntry e, long id, int packedBytes) {
        return new Manifest.BlockEntry(
                id,
                e.base(),
                e.last(),
                e.count(),
                e.length(),
                e.live(),
                e.liveBytes(),
                e.firstTimestamp(),
                e.lastTimestamp(),
                true,
                packedBytes,
                e.erasing(),
                e.hollow(),
                e.deleted(),
                new byte[0]);
    }

    /**
     * The entry with more records deleted.
     *
     * @param erased whether some of them may have been erased, so that the store has to rewrite the file
     */
    Manifest.BlockEntry without(BitSet ordinals, boolean erased) {
        Manifest.BlockEntry e = entry;
        BitSet deleted = deleted(e);
        deleted.or(ordinals);
        long bytes = ordinals.stream().mapToLong(this::countedBytes).sum();
        return new Manifest.BlockEntry(
                e.id(),
                e.base(),
                e.last(),
                e.count(),
                e.length(),
                e.live() - ordinals.cardinality(),
                e.liveBytes() - bytes,
                e.firstTimestamp(),
                e.lastTimestamp(),
                true,
                e.packed(),
                e.erasing() || erased,
                e.hollow(),
                words(deleted, e.count()),
                e.index());
    }

    /**
     * The records from one ordinal up to another, as a segment of their own.
     *
     * @param bytes a segment header and those records
     */
    SegmentLayout slice(long id, int from, int to, byte[] bytes) {

        BlockIndex part = new BlockIndex();
        int shift = position(from) - RecordFormat.FILE_HEADER;
        long liveBytes = 0;
        for (int i = from; i < to; i++) {
            part.add(index.delta(i) - index.delta(from), index.location(i) - (shift << 1), index.subject(i));
            liveBytes += entry.isLive(i) ? countedBytes(i) : 0;
        }
        BitSet deleted = deleted(entry).get(from, to);
        int count = to - from;
        return new SegmentLayout(
                new Manifest.BlockEntry(
                        id,
                        sequence(from),
                        sequence(to - 1),
                        count,
                        bytes.length,
                        count - deleted.cardinality(),
                        liveBytes,
                        time(bytes, part.position(0), entry.firstTimestamp()),
                        time(bytes, part.position(count - 1), entry.lastTimestamp()),
                        true,
                        0,
                        entry.erasing(),
                        false,
                        words(deleted, count),
                        new byte[0]),
                part);
    }

    static long time(byte[] bytes, int at, long ifDamaged) {
        return isIntact(bytes, at) ? RecordFormat.timestamp(bytes, at) : ifDamaged;
    }

    /** Whether a whole record with a matching checksum begins at a position. */
    static boolean isIntact(byte[] bytes, int at) {
        int length = bytes.length - at < RecordFormat.HEADER ? 0 : RecordFormat.length(bytes, at);
        return length <= bytes.length - at && RecordFormat.sound(bytes, at, length, new CRC32C());
    }

    static BitSet deleted(Manifest.BlockEntry entry) {
        return entry.deleted() == null ? new BitSet() : BitSet.valueOf(entry.deleted());
    }

    private static long[] words(BitSet deleted, int count) {
        return deleted.isEmpty() ? null : Arrays.copyOf(deleted.toLongArray(), (count + 63) >>> 6);
    }
}
