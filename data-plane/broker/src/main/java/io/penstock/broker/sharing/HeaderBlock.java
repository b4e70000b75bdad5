package io.penstock.broker.sharing;

import io.penstock.protocol.Subjects;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Edits header blocks: {@code NATS/1.0}, lines of {@code Name: value}, an empty line. Names are ASCII. */
public final class HeaderBlock {
    private static final byte[] VERSION = bytes("NATS/1.0");
    private static final byte[] END = bytes("\r\n");

    private HeaderBlock() {}

    /** The first value of a header, or null. */
    public static String first(byte[] block, String name) {
        // The first line is the version, whatever a client wrote there; `with` does not replace it.
        for (int at = lineEnd(block, 0) + END.length; at < block.length; at = lineEnd(block, at) + END.length) {
            if (isNamed(block, at, name)) {
                int from = at + name.length() + 1;
                return new String(block, from, lineEnd(block, at) - from, StandardCharsets.ISO_8859_1).strip();
            }
        }
        return null;
    }

    /** Whether a library may find the header in any spelling. {@link #with} removes all of them. */
    public static boolean mayHave(byte[] block, String name) {
        return mayReadAs(block, 0, block.length, name);
    }

    /** The block with one header set, whatever it said under that name before; a null value removes the header. */
    public static byte[] with(byte[] block, String name, String value) {
        byte[] added = bytes(value == null ? "" : name + ": " + Subjects.fromUtf8(value) + "\r\n");
        ByteArrayOutputStream out = new ByteArrayOutputStream(VERSION.length + block.length + added.length + 4);
        int end = lineEnd(block, 0);
        boolean keepsVersion = end > 0 && !mayReadAs(block, 0, end, name);
        if (!keepsVersion) {
            out.writeBytes(VERSION);
        }
        // A block may have 65,000 lines, so the lines that stay are copied in runs. A run starts with a line's end.
        int runStart = keepsVersion ? 0 : end;
        int runEnd = end;
        for (int at = end + END.length; at < block.length; at = end + END.length) {
            end = lineEnd(block, at);
            if (end == at || mayReadAs(block, at, end, name)) {
                out.write(block, runStart, runEnd - runStart);
                runStart = end;
            }
            runEnd = end;
        }
        out.write(block, runStart, runEnd - runStart);
        out.writeBytes(END);
        out.writeBytes(added);
        out.writeBytes(END);
        return out.toByteArray();
    }

    /** Whether a library may find the header between two positions. Some trim names, and some end a line at a lone CR or LF. */
    private static boolean mayReadAs(byte[] block, int line, int end, String name) {
        for (int at = line; at + name.length() < end; at++) {
            at = skipBlanks(block, at, end);
            if (at + name.length() < end && startsWith(block, at, name)) {
                int colon = skipBlanks(block, at + name.length(), end);
                if (colon < end && block[colon] == ':') {
                    return true;
                }
            }
            while (at < end && block[at] != '\r' && block[at] != '\n') {
                at++;
            }
        }
        return false;
    }

    /** Skips control characters too, and all bytes beyond ASCII, since Unicode has more blanks. */
    private static int skipBlanks(byte[] block, int from, int end) {
        int at = from;
        while (at < end && block[at] <= ' ') {
            at++;
        }
        return at;
    }

    private static boolean isNamed(byte[] block, int line, String name) {
        int colon = line + name.length();
        return colon < block.length && block[colon] == ':' && startsWith(block, line, name);
    }

    // Case is not told apart: a responder might read a forged spelling of the name.
    private static boolean startsWith(byte[] block, int line, String name) {
        for (int i = 0; i < name.length(); i++) {
            if (lower(block[line + i]) != lower(name.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static int lower(int letter) {
        return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
    }

    private static int lineEnd(byte[] block, int from) {
        for (int at = from; at < block.length - 1; at++) {
            if (block[at] == '\r' && block[at + 1] == '\n') {
                return at;
            }
        }
        return block.length;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
