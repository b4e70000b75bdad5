package io.penstock.storage.subject;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.codec.LongList;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A page of a run file. The pages form a B-tree that is written once, children before their parent. Little endian:
 *
 * <pre>
 * entries x (short length, subject, value), entries x int offset, filter,
 * int bytes of the filter, int entries, int height, int CRC32C
 * </pre>
 *
 * <p>At height 0 a value is an encoded {@link Subject}. Above, the subject is the first of a child and the value is its
 * {@link Location}. A page of height 1 has a Bloom filter of all subjects below it. The checksum also covers the run's
 * number and the page's offset.
 */
final class RunPage {
    /** @param slot the page's number in its file */
    record Location(long offset, int length, int slot) {
        void encode(ByteWriter out) {
            out.int64(offset).int32(length).int32(slot);
        }

        static Location decode(ByteReader in) {
            return new Location(in.int64(), in.int32(), in.int32());
        }
    }

    private static final int TRAILER = 16;
    private static final int FILTER_BITS_PER_SUBJECT = 10;

    /** All bits of one subject lie in one block, which is one cache line. */
    private static final int FILTER_BLOCK = 64;

    private static final int PROBES = 5;
    private static final int PROBE_BITS = 9;

    private RunPage() {}

    static int entries(byte[] page) {
        return Bytes.getInt(page, page.length - 12);
    }

    static int height(byte[] page) {
        return Bytes.getInt(page, page.length - 8);
    }

    private static int filterLength(byte[] page) {
        return Bytes.getInt(page, page.length - TRAILER);
    }

    private static int offsets(byte[] page) {
        return page.length - TRAILER - filterLength(page) - 4 * entries(page);
    }

    private static int entryAt(byte[] page, int entry) {
        return Bytes.getInt(page, offsets(page) + 4 * entry);
    }

    /** The entry with this subject; otherwise {@code -(entries below it) - 1}, as {@link Arrays#binarySearch}. */
    static int search(byte[] page, byte[] key) {
        int offsets = offsets(page);
        int low = 0;
        int high = entries(page) - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int at = Bytes.getInt(page, offsets + 4 * middle) + 2;
            int order = Arrays.compareUnsigned(page, at, at + Bytes.getUnsignedShort(page, at - 2), key, 0, key.length);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    static String name(byte[] page, int entry) {
        int at = entryAt(page, entry);
        return new String(page, at + 2, Bytes.getUnsignedShort(page, at), StandardCharsets.ISO_8859_1);
    }

    static Subject subject(byte[] page, int entry, String name) {
        return Subject.decode(name, new ByteReader(page, valueAt(page, entry), page.length));
    }

    static Location child(byte[] page, int entry) {
        int at = valueAt(page, entry);
        return new Location(Bytes.getLong(page, at), Bytes.getInt(page, at + 8), Bytes.getInt(page, at + 12));
    }

    private static int valueAt(byte[] page, int entry) {
        int at = entryAt(page, entry);
        return at + 2 + Bytes.getUnsignedShort(page, at);
    }

    static long filterHash(String name) {
        return SubjectHash.of(name, 0);
    }

    static int filterBytes(int subjects) {
        return FILTER_BLOCK * Math.ceilDiv(subjects * FILTER_BITS_PER_SUBJECT, 8 * FILTER_BLOCK);
    }

    /** False when no page below this one of height 1 has the subject. */
    static boolean mayContain(byte[] page, long hash) {
        int length = filterLength(page);
        int block = page.length - TRAILER - length + blockOf(hash, length);
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bitOf(hash, probe);
            if ((page[block + (bit >>> 3)] & 1 << (bit & 7)) == 0) {
                return false;
            }
        }
        return true;
    }

    private static int blockOf(long hash, int filterLength) {
        return FILTER_BLOCK * ((int) (hash >>> (PROBES * PROBE_BITS)) % (filterLength / FILTER_BLOCK));
    }

    private static int bitOf(long hash, int probe) {
        return (int) (hash >>> (probe * PROBE_BITS)) & (8 * FILTER_BLOCK - 1);
    }

    /** Appends what follows the entries. */
    static void finish(ByteWriter page, LongList offsets, LongList hashes, int height, long run, long offset) {
        for (int i = 0; i < offsets.size(); i++) {
            page.int32((int) offsets.get(i));
        }
        int length = height == 1 ? filterBytes(hashes.size()) : 0;
        int filter = page.reserve(length);
        byte[] bytes = page.array();
        Arrays.fill(bytes, filter, filter + length, (byte) 0);
        for (int i = 0; length > 0 && i < hashes.size(); i++) {
            int block = filter + blockOf(hashes.get(i), length);
            for (int probe = 0; probe < PROBES; probe++) {
                int bit = bitOf(hashes.get(i), probe);
                bytes[block + (bit >>> 3)] |= (byte) (1 << (bit & 7));
            }
        }
        page.int32(length).int32(offsets.size()).int32(height);
        page.int32(checksum(page.array(), page.length(), run, offset));
    }

    static boolean sound(byte[] page, long run, long offset) {
        return Bytes.getInt(page, page.length - 4) == checksum(page, page.length - 4, run, offset);
    }

    private static int checksum(byte[] page, int length, long run, long offset) {
        CRC32C crc = new CRC32C();
        crc.update(new ByteWriter(16).int64(run).int64(offset).array());
        crc.update(page, 0, length);
        return (int) crc.getValue();
    }
}
