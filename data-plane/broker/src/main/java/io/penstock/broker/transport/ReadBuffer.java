package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import io.penstock.protocol.InputSource;

/**
 * What was read from a socket, while it is parsed. Parsers work on an array, which is filled only as far as they need it,
 * so large payloads go from the socket's buffer to their receivers directly. One for each loop.
 */
public final class ReadBuffer implements InputSource {

    /** The most that is read from a socket at once. */
    static final int CAPACITY = 256 * 1024;

    private final byte[] array = new byte[CAPACITY];

    /** Keeps the rest of a read until its connection's next turn, so that a flood allocates nothing. Null while lent. */
    private byte[] spare = new byte[CAPACITY];

    /** Null between reads. */
    private ByteBuf bytes;

    private int base;
    private int length;
    private SharedBuffer shared;

    /** Takes the next bytes of a buffer. */
    void open(ByteBuf read) {
        bytes = read;
        base = read.readerIndex();
        length = Math.min(read.readableBytes(), CAPACITY);
    }

    int remaining() {
        return length;
    }

    /** Drops parsed bytes. The next window reuses the start of the array, which is still in the CPU cache. */
    void advance(int count) {
        base += count;
        length -= count;
    }

    void close() {
        if (shared != null) {
            shared.close();
            shared = null;
        }
        bytes.readerIndex(base + length);
        bytes = null;
        length = 0;
    }

    byte[] array() {
        return array;
    }

    ByteBuf bytes() {
        return bytes;
    }

    /** The index in {@link #bytes} of the array's first byte. */
    int base() {
        return base;
    }

    SharedBuffer shared() {
        if (shared == null) {
            shared = new SharedBuffer(bytes.retain());
        }
        return shared;
    }

    /** A copy of the remaining bytes. */
    byte[] rest() {
        byte[] copy = new byte[length];
        bytes.getBytes(base, copy);
        return copy;
    }

    /** As {@link #rest}, at the end of the spare array; null when another connection has that. */
    byte[] lendRest() {
        byte[] lent = spare;
        if (lent != null) {
            spare = null;
            bytes.getBytes(base, lent, CAPACITY - length, length);
        }
        return lent;
    }

    void giveBack(byte[] lent) {
        spare = lent;
    }

    @Override
    public int limit(byte[] parsed) {
        return parsed == array ? length : 0;
    }

    @Override
    public void copy(int from, byte[] target, int at, int count) {
        bytes.getBytes(base + from, target, at, count);
    }

    @Override
    public void load(int from, int to) {
        bytes.getBytes(base + from, array, from, to - from);
    }
}
