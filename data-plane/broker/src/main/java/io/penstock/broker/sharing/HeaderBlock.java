package io.penstock.broker.sharing;

import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;

/** Edits header blocks: {@code NATS/1.0}, lines of {@code Name: value}, an empty line. */
public final class HeaderBlock {
    private static final String VERSION = "NATS/1.0";
    private static final String END = "\r\n";

    private HeaderBlock() {}

    /** The first value of a header, or null. */
    public static String first(byte[] block, String name) {
        String text = new String(block, StandardCharsets.ISO_8859_1);
        // The first line is the version, whatever a client wrote there; `with` does not replace it.
        for (int at = lineEnd(text, 0) + END.length(); at < text.length(); at = lineEnd(text, at) + END.length()) {
            if (isNamed(text, at, name)) {
                return text.substring(at + name.length() + 1, lineEnd(text, at)).strip();
            }
        }
        return null;
    }

    /** The block with one header set, whatever it said under that name before; a null value removes the header. */
    public static byte[] with(byte[] block, String name, String value) {
        String text = new String(block, StandardCharsets.ISO_8859_1);
        StringBuilder out = new StringBuilder(block.length + name.length() + 128);
        int end = lineEnd(text, 0);
        out.append(end == 0 ? VERSION : text.substring(0, end)).append(END);
        for (int at = end + END.length(); at < text.length(); at = end + END.length()) {
            end = lineEnd(text, at);
            if (end > at && !isNamed(text, at, name)) {
                out.append(text, at, end).append(END);
            }
        }
        if (value != null) {
            out.append(name).append(": ").append(Subjects.fromUtf8(value)).append(END);
        }
        return out.append(END).toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    // Case is not told apart: a responder might read a forged spelling of the name.
    private static boolean isNamed(String text, int line, String name) {
        return text.startsWith(":", line + name.length()) && text.regionMatches(true, line, name, 0, name.length());
    }

    private static int lineEnd(String text, int from) {
        int end = text.indexOf(END, from);
        return end < 0 ? text.length() : end;
    }
}
