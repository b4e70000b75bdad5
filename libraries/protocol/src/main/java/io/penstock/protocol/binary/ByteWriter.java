package io.penstock.protocol.binary;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Appends numbers and strings to an array that grows. */
public final class ByteWriter {
    private byte[] bytes;
    private int length;

    public ByteWriter(int capacity) {
        bytes = new byte[capacity];
    }

    public ByteWriter u8(int value) {
        ensure(1);
        bytes[length++] = (byte) value;
        return this;
    }

    public ByteWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    /** Seven bits a byte, low ones first; negative numbers take ten bytes. */
    public ByteWriter varint(long value) {
        ensure(varintBytes(value));
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[length++] = (byte) rest;
        return this;
    }

    /** How many bytes {@link #varint} takes for it. */
    public static int varintBytes(long value) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value | 1), 7);
    }

    /** A length and the characters, which are bytes of the wire. */
    public ByteWriter latin(String text) {
        int count = text.length();
        varint(count);
        ensure(count);
        for (int i = 0; i < count; i++) {
            bytes[length++] = (byte) text.charAt(i);
        }
        return this;
    }

    /** A length and the text in UTF-8. */
    public ByteWriter text(String text) {
        return block(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A length and the bytes. */
    public ByteWriter block(byte[] source) {
        varint(source.length);
        return raw(source, 0, source.length);
    }

    /** Four bytes, little endian. */
    public ByteWriter int32(int value) {
        int at = reserve(Integer.BYTES);
        for (int i = 0; i < Integer.BYTES; i++) {
            bytes[at + i] = (byte) (value >>> (8 * i));
        }
        return this;
    }

    /** Eight bytes, little endian. */
    public ByteWriter int64(long value) {
        return int32((int) value).int32((int) (value >>> 32));
    }

    /** A length in four bytes and the bytes. */
    public ByteWriter block32(byte[] source) {
        return int32(source.length).raw(source, 0, source.length);
    }

    /** A length in four bytes and the text in UTF-8. */
    public ByteWriter text32(String text) {
        return block32(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Appends the CRC32C of everything written so far and returns all bytes. */
    public byte[] toBytesWithChecksum() {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return int32((int) crc.getValue()).toBytes();
    }

    /** Appends what another writer holds. */
    public ByteWriter raw(ByteWriter other) {
        return raw(other.bytes, 0, other.length);
    }

    public ByteWriter raw(byte[] source, int offset, int count) {
        ensure(count);
        System.arraycopy(source, offset, bytes, length, count);
        length += count;
        return this;
    }

    /** Makes room for {@code count} bytes at the end and answers where they begin; the caller fills them. */
    public int reserve(int count) {
        ensure(count);
        int at = length;
        length += count;
        return at;
    }

    /** The array written to; valid until the next append. */
    public byte[] array() {
        return bytes;
    }

    public int length() {
        return length;
    }

    public void clear() {
        length = 0;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private void ensure(int count) {
        if (bytes.length - length < count) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(length, count)));
        }
    }
}
