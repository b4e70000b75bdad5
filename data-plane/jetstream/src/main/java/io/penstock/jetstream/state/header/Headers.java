package io.penstock.jetstream.state.header;

import java.nio.charset.StandardCharsets;

/**
 * Builds and reads blocks of message headers. It reads as nats-server does: only CRLF ends a line, a name matches in
 * exact case and is followed by its colon, the first line of a name counts, and only spaces before a value are dropped.
 */
public final class Headers {
    /** No headers. */
    public static final byte[] NONE = {};

    private static final String FIRST_LINE = "NATS/1.0\r\n";

    private Headers() {}

    /** A block with a status line and these lines, each already ended by CRLF. */
    public static byte[] status(String status, String lines) {
        return ("NATS/1.0 " + status + "\r\n" + lines + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    /** A block of these lines, each already ended by CRLF. */
    public static byte[] of(String lines) {
        return (FIRST_LINE + lines + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    /** The block with more lines at its end, each already ended by CRLF. */
    public static byte[] append(byte[] block, String lines) {
        if (block.length < 4) {
            return of(lines);
        }
        byte[] added = lines.getBytes(StandardCharsets.UTF_8);
        byte[] all = new byte[block.length + added.length];
        int body = block.length - 2;
        System.arraycopy(block, 0, all, 0, body);
        System.arraycopy(added, 0, all, body, added.length);
        all[all.length - 2] = '\r';
        all[all.length - 1] = '\n';
        return all;
    }

    /** The first value of a header, one character for each byte, or null. */
    public static String value(byte[] block, String name) {
        return value(block, 0, block.length, name);
    }

    /** The same for a block between {@code offset} and {@code end}. */
    public static String value(byte[] bytes, int offset, int end, String name) {
        int line = find(bytes, offset, end, name);
        if (line < 0) {
            return null;
        }
        int to = lineEnd(bytes, line, end);
        int from = valueStart(bytes, line + name.length() + 1, to);
        return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
    }

    /** The level of the API that a value of {@code Nats-Required-Api-Level} asks for; -1 when it is no number. */
    public static long requiredLevel(String value) {
        try {
            return value == null || value.isEmpty() ? 0 : Math.max(0, Long.parseLong(value));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Where the first line of this name begins, or -1. */
    static int find(byte[] bytes, int offset, int end, String name) {
        for (int line = lineEnd(bytes, offset, end) + 2; line < end; line = lineEnd(bytes, line, end) + 2) {
            if (names(bytes, line, end, name)) {
                return line;
            }
        }
        return -1;
    }

    /** Whether the line begins with this name and a colon. */
    static boolean names(byte[] bytes, int line, int end, String name) {
        if (end - line <= name.length() || bytes[line + name.length()] != ':') {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if (bytes[line + i] != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Where the next CRLF begins, or {@code end}. */
    static int lineEnd(byte[] bytes, int from, int end) {
        for (int i = from; i < end - 1; i++) {
            if (bytes[i] == '\r' && bytes[i + 1] == '\n') {
                return i;
            }
        }
        return end;
    }

    static int valueStart(byte[] bytes, int afterColon, int end) {
        int at = afterColon;
        while (at < end && bytes[at] == ' ') {
            at++;
        }
        return at;
    }

    /** The number that these digits write; -1 when there are none, anything else among them, or too many for a long. */
    static long number(byte[] bytes, int from, int to) {
        long value = from < to ? 0 : -1;
        for (int i = from; i < to; i++) {
            int digit = bytes[i] - '0';
            if (digit < 0 || digit > 9 || value > (Long.MAX_VALUE - digit) / 10) {
                return -1;
            }
            value = value * 10 + digit;
        }
        return value;
    }
}
