package io.penstock.schema.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/** Reads a payload in place. Lengths are checked against the remaining bytes before anything is allocated. */
public final class Input {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long HIGH_BITS = 0x8080808080808080L;
    static final int SLICE_BYTES = 64 * 1024;

    private final byte[] bytes;
    private final int end;
    private int position;

    public Input(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.position = Objects.checkFromIndexSize(offset, length, bytes.length);
        this.end = offset + length;
    }

    public int remaining() {
        return end - position;
    }

    public int readByte() {
        return bytes[skip(1)] & 0xff;
    }

    public long readVarint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = readByte();
            if (shift == 63 && next > 1) {
                throw new Mismatch("an integer has more than 64 bits");
            }
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    public long readZigZag() {
        long value = readVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Consumes the next bytes and returns a reader of them. */
    public Input take(long length) {
        return new Input(bytes, skip(length), (int) length);
    }

    /** Returns the position of the first skipped byte. */
    public int skip(long length) {
        if (length < 0 || length > remaining()) {
            throw new Mismatch(length < 0 ? "a length is negative" : "the data ends too early");
        }
        int start = position;
        position += (int) length;
        return start;
    }

    /** Returns the remaining bytes without consuming them. */
    public ByteBuffer view() {
        return ByteBuffer.wrap(bytes, position, remaining());
    }

    public Input duplicate() {
        return new Input(bytes, position, remaining());
    }

    public byte[] copy() {
        return Arrays.copyOfRange(bytes, position, end);
    }

    /** Decodes the remaining bytes as UTF-8 without consuming them. */
    public CharBuffer text(Budget budget) {
        budget.spendBytes(remaining());
        // Decoding is several times slower from the first character outside ASCII.
        budget.spendBytes(2L * (end - asciiEnd()));
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = view();
        CharBuffer out = CharBuffer.allocate(remaining());
        budget.keep(2L * remaining());
        while (true) {
            in.limit(Math.min(end, in.position() + SLICE_BYTES));
            if (decoder.decode(in, out, in.limit() == end).isError()) {
                throw new Mismatch("the text is not UTF-8");
            }
            if (in.limit() == end) {
                return out.flip();
            }
            budget.pace(SLICE_BYTES / Budget.STEP_BYTES);
        }
    }

    public void requireUtf8(Budget budget) {
        budget.spendBytes(remaining() / Long.BYTES);
        if (asciiEnd() < end) {
            budget.spend(1);
            text(budget);
            budget.keep(-2L * remaining());
        }
    }

    private int asciiEnd() {
        int at = position;
        while (at <= end - Long.BYTES && ((long) LONGS.get(bytes, at) & HIGH_BITS) == 0) {
            at += Long.BYTES;
        }
        while (at < end && bytes[at] >= 0) {
            at++;
        }
        return at;
    }
}
