package io.penstock.egress;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Rewrites what a node sends so that the client library parses no headers: it closes its connection at a value that is not ASCII, which any
 * client may publish. {@code HMSG subject sid reply 12 30} becomes {@code MSG subject sid 12:reply 30}, so the headers stay at the start of
 * the payload. One instance serves one connection.
 */
public final class RawHeaders {
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /** Bytes of the present message, with its line end, that are still to come. */
    private long bodyLeft;

    /** From a reply subject that {@link #rewrite} wrote. */
    public static int headerBytes(String marked) {
        return Integer.parseInt(marked, 0, marked.indexOf(':'), 10);
    }

    /** The original reply subject; null without one. */
    public static String reply(String marked) {
        int start = marked.indexOf(':') + 1;
        return start == marked.length() ? null : marked.substring(start);
    }

    /** Takes the next bytes of the connection. A control line is written once it is whole. */
    void rewrite(byte[] in, int length, ByteArrayOutputStream out) {
        int at = 0;
        while (at < length) {
            int start = at;
            if (bodyLeft > 0) {
                at += (int) Math.min(bodyLeft, length - at);
                bodyLeft -= at - start;
                out.write(in, start, at - start);
                continue;
            }
            boolean whole = false;
            while (at < length && !whole) {
                whole = in[at++] == '\n';
            }
            line.write(in, start, at - start);
            if (whole) {
                out.writeBytes(
                        marked(line.toString(StandardCharsets.ISO_8859_1)).getBytes(StandardCharsets.ISO_8859_1));
                line.reset();
            }
        }
    }

    private String marked(String control) {
        boolean hasHeaders = control.startsWith("HMSG ");
        if (!hasHeaders && !control.startsWith("MSG ")) {
            return control;
        }
        List<String> fields = fields(control);
        int sizes = fields.size() - (hasHeaders ? 2 : 1);
        bodyLeft = Long.parseLong(fields.getLast()) + 2;
        return "MSG " + fields.get(1) + " " + fields.get(2) + " " + (hasHeaders ? fields.get(sizes) : "0") + ":"
                + (sizes > 3 ? fields.get(3) : "") + " " + fields.getLast() + "\r\n";
    }

    private static List<String> fields(String control) {
        List<String> fields = new ArrayList<>(6);
        int lineEnd = control.length() - 2;
        int start = 0;
        while (start < lineEnd) {
            int space = control.indexOf(' ', start);
            int end = space < 0 ? lineEnd : space;
            if (end > start) {
                fields.add(control.substring(start, end));
            }
            start = end + 1;
        }
        return fields;
    }
}
