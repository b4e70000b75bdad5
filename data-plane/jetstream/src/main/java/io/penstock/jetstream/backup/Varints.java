package io.penstock.jetstream.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Reads numbers as Go's {@code encoding/binary} writes them. */
final class Varints {
    private Varints() {}

    static long unsigned(InputStream in) throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("it ends within a number");
            }
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new EOFException("a number has no end");
    }

    static long signed(InputStream in) throws IOException {
        long value = unsigned(in);
        return value >>> 1 ^ -(value & 1);
    }

    /** A little-endian number of so many bytes. */
    static long fixed(InputStream in, int bytes) throws IOException {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            long next = in.read();
            if (next < 0) {
                throw new EOFException("it ends within a number");
            }
            value |= next << (8 * i);
        }
        return value;
    }
}
