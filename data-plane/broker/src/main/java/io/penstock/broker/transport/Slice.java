package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** A range of an array that belongs to somebody else. It is reused for message after message, on one thread. */
public final class Slice {
    private static final byte[] NONE = {};

    private byte[] bytes = NONE;
    private int offset;
    private int length;

    public void set(byte[] array, int from, int count) {
        // Messages of one read share an array, and storing a reference costs a write barrier.
        if (bytes != array) {
            bytes = array;
        }
        offset = from;
        length = count;
    }

    public void set(byte[] array) {
        set(array, 0, array.length);
    }

    public void set(Slice other) {
        set(other.bytes, other.offset, other.length);
    }

    public void clear() {
        length = 0;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    /** The byte at an index that is counted from the start of the range. */
    public byte at(int index) {
        return bytes[offset + index];
    }

    public boolean startsWith(byte[] prefix) {
        if (length < prefix.length) {
            return false;
        }
        for (int i = 0; i < prefix.length; i++) {
            if (bytes[offset + i] != prefix[i]) {
                return false;
            }
        }
        return true;
    }

    /** Copies the range and returns the position behind the copy. */
    public int copyTo(byte[] target, int at) {
        System.arraycopy(bytes, offset, target, at, length);
        return at + length;
    }

    void copyTo(ByteBuf target) {
        target.writeBytes(bytes, offset, length);
    }

    public byte[] toArray() {
        byte[] copy = new byte[length];
        copyTo(copy, 0);
        return copy;
    }

    /** The range with one character for each byte. */
    public String text() {
        return new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
    }
}
