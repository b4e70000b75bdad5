package io.penstock.broker.route;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Makes blocks of Snappy's format that are smaller than the library's, which takes the first repetition it finds: every
 * position is remembered, several earlier ones are tried, and a repetition is passed over when a longer one begins a byte
 * later. For one thread.
 *
 * <pre>
 *   block    = varint(length of the original) element…
 *   literal  = (n - 1) &lt;&lt; 2 | 00, for n &gt; 60 a length of one or two bytes behind it, then n bytes
 *   near     = distance &gt;&gt; 8 &lt;&lt; 5 | (n - 4) &lt;&lt; 2 | 01, low byte of the distance     4 ≤ n ≤ 11, distance &lt; 2,048
 *   far      = (n - 1) &lt;&lt; 2 | 10, distance in two bytes                              n ≤ 64
 * </pre>
 */
final class SearchingEncoder {
    /** The most bytes of one block. */
    static final int BLOCK_BYTES = Short.MAX_VALUE;

    private static final int SHORTEST = 4;
    private static final int LONGEST_COPY = 64;
    private static final int HASH_BITS = 14;
    private static final short NONE = -1;

    private final byte[] source = new byte[BLOCK_BYTES];

    /** By hash of four bytes: the last position that has it. */
    private final short[] newest = new short[1 << HASH_BITS];

    /** By position: the one before it with the same hash. */
    private final short[] earlier = new short[BLOCK_BYTES];

    private int length;
    private int hashShift;

    /** Positions below it are in the chains. */
    private int remembered;

    /** How far back the repetition lies that {@link #longest} found last. */
    private int distance;

    /**
     * Reads {@code count} bytes, at most {@link #BLOCK_BYTES}, and writes their block.
     *
     * @param tries earlier positions looked at for each; time grows with it, the block shrinks
     */
    void encode(ByteBuf in, int count, int tries, ByteBuf out) {
        begin(in, count);
        int rest = count;
        for (; rest >= 0x80; rest >>>= 7) {
            out.writeByte(rest | 0x80);
        }
        out.writeByte(rest);
        int written = 0;
        int at = 0;
        while (at < length) {
            int found = longest(at, tries);
            int back = distance;
            if (found < SHORTEST || longest(at + 1, tries) > found + 1) {
                at++;
                continue;
            }
            literal(written, at - written, out);
            copy(back, found, out);
            at += found;
            written = at;
        }
        literal(written, length - written, out);
    }

    private void begin(ByteBuf in, int count) {
        in.readBytes(source, 0, count);
        length = count;
        remembered = 0;
        // A small block must not pay for clearing a large table.
        int bits = Math.clamp(Integer.SIZE - Integer.numberOfLeadingZeros(count), 8, HASH_BITS);
        hashShift = Integer.SIZE - bits;
        Arrays.fill(newest, 0, 1 << bits, NONE);
    }

    /** Length of the longest repetition that begins here, 0 for none. */
    private int longest(int at, int tries) {
        if (at + SHORTEST > length) {
            return 0;
        }
        for (; remembered <= at; remembered++) {
            int hash = hash(remembered);
            earlier[remembered] = newest[hash];
            newest[hash] = (short) remembered;
        }
        int best = 0;
        int left = tries;
        for (int from = earlier[at]; from != NONE && left > 0 && at + best < length; from = earlier[from], left--) {
            if (source[from + best] != source[at + best]) {
                continue;
            }
            int differs = Arrays.mismatch(source, from, from + length - at, source, at, length);
            int same = differs < 0 ? length - at : differs;
            if (same > best) {
                best = same;
                distance = at - from;
            }
        }
        return best;
    }

    private int hash(int at) {
        int word = source[at] << 24 | (source[at + 1] & 0xff) << 16 | (source[at + 2] & 0xff) << 8;
        return ((word | (source[at + 3] & 0xff)) * 0x9e3779b1) >>> hashShift;
    }

    private void literal(int from, int count, ByteBuf out) {
        if (count == 0) {
            return;
        }
        if (count <= 60) {
            out.writeByte((count - 1) << 2);
        } else if (count <= 256) {
            out.writeByte(60 << 2).writeByte(count - 1);
        } else {
            out.writeByte(61 << 2).writeShortLE(count - 1);
        }
        out.writeBytes(source, from, count);
    }

    private static void copy(int back, int count, ByteBuf out) {
        int rest = count;
        while (rest > 0) {
            int part = Math.min(rest, LONGEST_COPY);
            if (part >= SHORTEST && part <= 11 && back < 2048) {
                out.writeByte(((back >> 8) << 5) | ((part - SHORTEST) << 2) | 1).writeByte(back);
            } else {
                out.writeByte(((part - 1) << 2) | 2).writeShortLE(back);
            }
            rest -= part;
        }
    }
}
