package io.penstock.protocol.binary;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Reads what {@link ByteWriter} wrote. Reading past the end is an {@link IndexOutOfBoundsException}. */
public final class ByteReader {
    private final byte[] bytes;
    private final int end;
    private int position;

    public ByteReader(byte[] bytes, int offset, int end) {
        this.bytes = bytes;
        this.position = offset;
        this.end = end;
    }

    public ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    public int u8() {
        check(1);
        return bytes[position++] & 0xff;
    }

    public boolean bool() {
        return u8() != 0;
    }

    public long varint() {
        long value = 0;
        int shift = 0;
        while (true) {
            int next = u8();
            value |= (long) (next & 0x7f) << shift;
            if ((next & 0x80) == 0) {
                return value;
            }
            shift += 7;
            if (shift > 63) {
                throw new IllegalStateException("number too long at offset " + position);
            }
        }
    }

    public int length() {
        long value = varint();
        if (value < 0 || value > end - position) {
            throw new IndexOutOfBoundsException("length " + value + " at offset " + position + " exceeds the record");
        }
        return (int) value;
    }

    public String latin() {
        int count = length();
        String text = new String(bytes, position, count, StandardCharsets.ISO_8859_1);
        position += count;
        return text;
    }

    public String text() {
        int count = length();
        String text = new String(bytes, position, count, StandardCharsets.UTF_8);
        position += count;
        return text;
    }

    public byte[] block() {
        int count = length();
        byte[] block = Arrays.copyOfRange(bytes, position, position + count);
        position += count;
        return block;
    }

    public int int32() {
        check(Integer.BYTES);
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            value |= (bytes[position++] & 0xff) << (8 * i);
        }
        return value;
    }

    public long int64() {
        long low = Integer.toUnsignedLong(int32());
        return low | (long) int32() << 32;
    }

    public byte[] block32() {
        int count = int32();
        if (count < 0) {
            throw new IndexOutOfBoundsException("length " + count + " at offset " + position);
        }
        skip(count);
        return Arrays.copyOfRange(bytes, position - count, position);
    }

    public String text32() {
        return new String(block32(), StandardCharsets.UTF_8);
    }

    /** Whether the array ends with the CRC32C of the rest, as {@link ByteWriter#toBytesWithChecksum} writes it. */
    public static boolean checksumMatches(byte[] bytes) {
        int end = bytes.length - Integer.BYTES;
        if (end < 0) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, end);
        return (int) crc.getValue() == new ByteReader(bytes, end, bytes.length).int32();
    }

    public void skip(int count) {
        check(count);
        position += count;
    }

    public byte[] array() {
        return bytes;
    }

    public int position() {
        return position;
    }

    public int end() {
        return end;
    }

    public boolean hasMore() {
        return position < end;
    }

    private void check(int count) {
        if (end - position < count) {
            throw new IndexOutOfBoundsException("record ends at offset " + end);
        }
    }
}
