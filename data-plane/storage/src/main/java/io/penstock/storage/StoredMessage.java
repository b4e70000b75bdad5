package io.penstock.storage;

import java.nio.charset.StandardCharsets;

/**
 * A message as a stream keeps it. The arrays are shared, not copied: nobody changes them.
 *
 * @param sequence position in the stream, from 1
 * @param timestampNanos time of storing, nanoseconds since the epoch, as the log entry carried it
 * @param subject the subject, wire bytes as characters
 * @param headers the whole header block from {@code NATS/1.0} to the blank line; length 0 when there is none
 * @param payload the body; may be empty
 */
public record StoredMessage(long sequence, long timestampNanos, String subject, byte[] headers, byte[] payload) {
    /** Whether the message marks its subject as deleted or purged, so that its own expiry leaves no further marker. */
    public boolean isDeleteMarker() {
        return isDeleteMarker(headers, 0, headers.length);
    }

    /** The same for a header block within an array. */
    public static boolean isDeleteMarker(byte[] bytes, int offset, int length) {
        if (length == 0) {
            return false;
        }
        String block = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
        return !valueAfter(block, "\r\nNats-Marker-Reason:").isEmpty()
                || valueAfter(block, "\r\nKV-Operation:").equals("PURGE");
    }

    private static String valueAfter(String block, String name) {
        int at = block.indexOf(name);
        if (at < 0) {
            return "";
        }
        at += name.length();
        while (block.startsWith(" ", at)) {
            at++;
        }
        int end = block.indexOf("\r\n", at);
        return block.substring(at, end < 0 ? block.length() : end);
    }
}
