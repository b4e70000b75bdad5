package io.penstock.storage.segment;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.storage.codec.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A segment's index in memory, and its encoding: the file beside a sealed segment, and a part of the manifest for the
 * segment still written to. A subject may be listed more than once.
 *
 * <pre>
 * int "PIDX", int version, long incarnation, long segment, int records, int subjects,
 * subjects x (int length, bytes),
 * records x (int position * 2 + 1 if there are headers, int number of the subject from 1, 0 when it is unknown),
 * int 1 and records x int distance from the first sequence, or int 0 when the sequences have no gap,
 * int CRC32C
 * </pre>
 */
public final class BlockIndex implements SegmentIndex {
    static final int HEADER = 32;
    static final int RECORD_BYTES = 8;
    private static final int MAGIC = 0x58444950;
    private static final int VERSION = 1;
    private static final int RECORDS_AT = 24;
    private static final int SUBJECTS_AT = 28;
    private static final int FIRST_CAPACITY = 8;
    private static final int OBJECT_BYTES = 144;

    /** Slots tried for a subject before it is listed again, so that colliding subjects cost space and not time. */
    private static final int MOST_PROBES = 8;

    /** Bounds the time of a rehash. */
    private static final int MOST_SLOTS = 1 << 16;

    private static final int NUMBER_BITS = 24;
    private static final int NUMBER_MASK = (1 << NUMBER_BITS) - 1;

    /** The subjects as they are encoded. */
    private byte[] names = {};

    private int namesLength;
    private int[] nameOffsets = {};
    private int nameCount;

    /** Two numbers a record, as they are encoded. */
    private int[] records = {};

    /** Null while each record's delta is its ordinal. */
    private int[] deltas;

    private int count;

    /** A hash table of subject numbers from 1, each below the low bits of its hash; null until a record is added. */
    private int[] slots;

    public int count() {
        return count;
    }

    /** @param subject null when it is unknown */
    public void add(int delta, int location, String subject) {
        if (2 * count == records.length) {
            records = Arrays.copyOf(records, 2 * Math.max(FIRST_CAPACITY, 2 * count));
        }
        if (deltas == null && delta != count) {
            deltas = new int[count];
            Arrays.setAll(deltas, ordinal -> ordinal);
        }
        if (deltas != null) {
            if (count == deltas.length) {
                deltas = Arrays.copyOf(deltas, records.length / 2);
            }
            deltas[count] = delta;
        }
        records[2 * count] = location;
        records[2 * count + 1] = subject == null ? 0 : numberOf(subject) + 1;
        count++;
    }

    private int numberOf(String subject) {
        if (slots == null || (2 * nameCount >= slots.length && slots.length < MOST_SLOTS)) {
            rehash();
        }
        int hash = subject.hashCode();
        int slot = firstSlot(hash);
        for (int probe = 0; probe < MOST_PROBES; probe++) {
            if (slots[slot] == 0) {
                slots[slot] = slotValue(hash, nameCount);
                break;
            }
            int number = (slots[slot] & NUMBER_MASK) - 1;
            if (slots[slot] == slotValue(hash, number) && nameEquals(number, subject)) {
                return number;
            }
            slot = (slot + 1) & (slots.length - 1);
        }
        return addName(subject);
    }

    private static int slotValue(int hash, int number) {
        return hash << NUMBER_BITS | (number + 1);
    }

    private int firstSlot(int hash) {
        return (hash * 0x9e3779b9) >>> (Integer.numberOfLeadingZeros(slots.length) + 1);
    }

    private void rehash() {
        slots = new int[Math.clamp(4L * Integer.highestOneBit(nameCount), FIRST_CAPACITY, MOST_SLOTS)];
        for (int number = 0; number < nameCount; number++) {
            int at = nameOffsets[number] + 4;
            int hash = 0;
            for (int end = at + Bytes.getInt(names, at - 4); at < end; at++) {
                // As String.hashCode.
                hash = 31 * hash + (names[at] & 0xff);
            }
            int slot = firstSlot(hash);
            for (int probe = 1; probe < MOST_PROBES && slots[slot] != 0; probe++) {
                slot = (slot + 1) & (slots.length - 1);
            }
            slots[slot] = slotValue(hash, number);
        }
    }

    private int addName(String subject) {
        int end = namesLength + 4 + subject.length();
        if (end > names.length) {
            names = Arrays.copyOf(names, Math.max(end, names.length + names.length / 2));
        }
        if (nameCount == nameOffsets.length) {
            nameOffsets = Arrays.copyOf(nameOffsets, Math.max(2, 2 * nameCount));
        }
        Bytes.putInt(names, namesLength, subject.length());
        Bytes.putString(names, namesLength + 4, subject);
        nameOffsets[nameCount] = namesLength;
        namesLength = end;
        return nameCount++;
    }

    /** The index as it is now, for another thread. It shares the arrays, which are only appended to. */
    public BlockIndex snapshot() {
        BlockIndex copy = new BlockIndex();
        copy.names = names;
        copy.namesLength = namesLength;
        copy.nameOffsets = nameOffsets;
        copy.nameCount = nameCount;
        copy.records = records;
        copy.deltas = deltas;
        copy.count = count;
        return copy;
    }

    @Override
    public int location(int ordinal) {
        return records[2 * ordinal];
    }

    @Override
    public int delta(int ordinal) {
        return deltas == null ? ordinal : deltas[ordinal];
    }

    @Override
    public int ceiling(int delta) {
        if (deltas == null) {
            return Math.min(delta, count);
        }
        int at = Arrays.binarySearch(deltas, 0, count, delta);
        return at >= 0 ? at : -at - 1;
    }

    @Override
    public int subjectNumber(int ordinal) {
        return records[2 * ordinal + 1] - 1;
    }

    @Override
    public int subjectNumbers(int ordinal, int[] target) {
        int copied = Math.min(target.length, count - ordinal);
        for (int i = 0; i < copied; i++) {
            target[i] = subjectNumber(ordinal + i);
        }
        return copied;
    }

    @Override
    public String name(int subjectNumber) {
        int at = nameOffsets[subjectNumber];
        return new String(names, at + 4, Bytes.getInt(names, at), StandardCharsets.ISO_8859_1);
    }

    @Override
    public boolean nameEquals(int subjectNumber, String name) {
        int at = nameOffsets[subjectNumber];
        return Bytes.equalsString(names, at + 4, Bytes.getInt(names, at), name);
    }

    @Override
    public boolean hasUnknownSubjects() {
        for (int ordinal = 0; ordinal < count; ordinal++) {
            if (subjectNumber(ordinal) < 0) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int encodedBytes() {
        return HEADER + namesLength + count * (deltas == null ? RECORD_BYTES : RECORD_BYTES + 4) + 8;
    }

    @Override
    public long memoryBytes() {
        long numbers = (long) nameOffsets.length
                + records.length
                + (deltas == null ? 0 : deltas.length)
                + (slots == null ? 0 : slots.length);
        return OBJECT_BYTES + names.length + 4 * numbers;
    }

    public byte[] encode(long incarnation, long segment) {
        ByteBuffer out = ByteBuffer.allocate(encodedBytes()).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(MAGIC)
                .putInt(VERSION)
                .putLong(incarnation)
                .putLong(segment)
                .putInt(count)
                .putInt(nameCount);
        IntBuffer numbers = out.put(names, 0, namesLength).asIntBuffer();
        numbers.put(records, 0, 2 * count).put(deltas == null ? 0 : 1);
        if (deltas != null) {
            numbers.put(deltas, 0, count);
        }
        CRC32C crc = new CRC32C();
        crc.update(out.array(), 0, out.capacity() - 4);
        numbers.put((int) crc.getValue());
        return out.array();
    }

    /** Whether the bytes, which may be null, are the undamaged index of this segment. */
    public static boolean isIndexOf(byte[] bytes, long incarnation, long segment, int count) {
        if (bytes == null || bytes.length < HEADER + 4 || !ByteReader.checksumMatches(bytes)) {
            return false;
        }
        ByteReader in = new ByteReader(bytes);
        return in.int32() == MAGIC
                && in.int32() == VERSION
                && in.int64() == incarnation
                && in.int64() == segment
                && in.int32() == count;
    }

    static int records(byte[] encoded) {
        return Bytes.getInt(encoded, RECORDS_AT);
    }

    int subjects() {
        return nameCount;
    }

    static int subjects(byte[] encoded) {
        return Bytes.getInt(encoded, SUBJECTS_AT);
    }

    /** Decodes; null when the bytes are missing, damaged or of another segment. */
    public static BlockIndex decode(byte[] bytes, long incarnation, long segment, int count) {
        if (!isIndexOf(bytes, incarnation, segment, count)) {
            return null;
        }
        BlockIndex index = new BlockIndex();
        index.count = count;
        index.nameCount = subjects(bytes);
        index.nameOffsets = new int[index.nameCount];
        for (int number = 0; number < index.nameCount; number++) {
            index.nameOffsets[number] = index.namesLength;
            index.namesLength += 4 + Bytes.getInt(bytes, HEADER + index.namesLength);
        }
        int recordsAt = HEADER + index.namesLength;
        index.names = Arrays.copyOfRange(bytes, HEADER, recordsAt);
        IntBuffer numbers = ByteBuffer.wrap(bytes)
                .position(recordsAt)
                .order(ByteOrder.LITTLE_ENDIAN)
                .asIntBuffer();
        index.records = new int[2 * count];
        if (numbers.get(index.records).get() == 1) {
            index.deltas = new int[count];
            numbers.get(index.deltas);
        }
        return index;
    }
}
