package io.penstock.jetstream.state.header;

import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;
import java.util.List;

/** Rewrites header blocks. Text has one character for each byte. */
public final class HeaderEdits {
    private static final String FIRST_LINE = "NATS/1.0";

    private HeaderEdits() {}

    /** Whether a line of the block begins with one of the prefixes. */
    public static boolean hasAny(byte[] bytes, int offset, int length, List<String> prefixes) {
        int end = offset + length;
        for (int line = Headers.lineEnd(bytes, offset, end) + 2;
                line < end;
                line = Headers.lineEnd(bytes, line, end) + 2) {
            if (beginsWithAny(bytes, line, end, prefixes)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Writes a block without its closing blank line and without the lines that begin with one of the prefixes. An empty
     * block gives only a first line.
     *
     * @return how many header lines were kept
     */
    public static int copyWithout(ByteWriter out, byte[] bytes, int offset, int length, List<String> prefixes) {
        int end = offset + length;
        int first = Headers.lineEnd(bytes, offset, end);
        endLine(length == 0 ? text(out, FIRST_LINE) : out.raw(bytes, offset, first - offset));
        int kept = 0;
        for (int line = first + 2; line < end; ) {
            int to = Headers.lineEnd(bytes, line, end);
            if (to > line && !beginsWithAny(bytes, line, to, prefixes)) {
                endLine(out.raw(bytes, line, to - line));
                kept++;
            }
            line = to + 2;
        }
        return kept;
    }

    /** The block with this value for a header, in the place of its first line or else at the end. */
    public static byte[] set(byte[] block, String name, String value) {
        ByteWriter out = new ByteWriter(block.length + name.length() + value.length() + 16);
        int line = Headers.find(block, 0, block.length, name);
        if (line < 0) {
            copyWithout(out, block, 0, block.length, List.of());
            return endLine(line(out, name, value)).toBytes();
        }
        int to = Headers.lineEnd(block, line, block.length);
        text(text(out.raw(block, 0, line), name).u8(':').u8(' '), value);
        return out.raw(block, to, block.length - to).toBytes();
    }

    /** The block without the lines of a header. */
    public static byte[] without(byte[] block, String name) {
        if (Headers.find(block, 0, block.length, name) < 0) {
            return block;
        }
        ByteWriter out = new ByteWriter(block.length);
        copyWithout(out, block, 0, block.length, List.of(name + ":"));
        return endLine(out).toBytes();
    }

    public static ByteWriter line(ByteWriter out, String name, String value) {
        return endLine(text(text(out, name).u8(':').u8(' '), value));
    }

    public static ByteWriter endLine(ByteWriter out) {
        return out.u8('\r').u8('\n');
    }

    public static ByteWriter text(ByteWriter out, String text) {
        int at = out.reserve(text.length());
        byte[] bytes = out.array();
        for (int i = 0; i < text.length(); i++) {
            bytes[at + i] = (byte) text.charAt(i);
        }
        return out;
    }

    /** Writes a positive number in decimal. */
    public static ByteWriter number(ByteWriter out, long value) {
        int digits = 1;
        for (long rest = value; rest >= 10; rest /= 10) {
            digits++;
        }
        int at = out.reserve(digits);
        long rest = value;
        for (int i = digits - 1; i >= 0; i--) {
            out.array()[at + i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return out;
    }

    /** Overwrites the value of a header in place with a character. */
    public static void fillValue(byte[] bytes, int offset, int end, String name, char filler) {
        int line = Headers.find(bytes, offset, end, name);
        if (line >= 0) {
            Arrays.fill(bytes, line + name.length() + 1, Headers.lineEnd(bytes, line, end), (byte) filler);
        }
    }

    private static boolean beginsWithAny(byte[] bytes, int line, int end, List<String> prefixes) {
        for (int i = 0; i < prefixes.size(); i++) {
            String prefix = prefixes.get(i);
            int same = 0;
            while (same < prefix.length() && line + same < end && bytes[line + same] == prefix.charAt(same)) {
                same++;
            }
            if (same == prefix.length()) {
                return true;
            }
        }
        return false;
    }
}
