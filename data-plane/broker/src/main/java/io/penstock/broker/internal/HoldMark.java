package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * Asks a worker's node to hold a delivery. Between nodes it stands before the message's own headers:
 * {@code NATS/1.0\r\nPenstock-Hold: <ack subject> <wait><bound><own header block>}, with 16 hex digits for each time. That
 * is still a valid block for a region of an older release. A publisher cannot store a valid mark, because the ack
 * subject contains the nanosecond at which the message is stored.
 *
 * @param waitNanos how long the leader waits for an ack of this delivery
 * @param boundNanos how long the worker may keep the message
 */
public record HoldMark(String ackSubject, long waitNanos, long boundNanos) {
    private static final String START = "NATS/1.0\r\nPenstock-Hold: ";
    private static final byte[] PREFIX = (START + "$JS.ACK.").getBytes(ISO_8859_1);
    private static final byte[] END = "\r\n\r\n".getBytes(ISO_8859_1);
    private static final int DIGITS = 16;

    /** The nak that returns a held message. Its delay lets the leader learn that the worker has left. */
    public static byte[] nak() {
        return "-NAK 100ms".getBytes(ISO_8859_1);
    }

    public byte[] addTo(byte[] headers) {
        HexFormat hex = HexFormat.of();
        byte[] mark = (START + ackSubject + " " + hex.toHexDigits(waitNanos) + hex.toHexDigits(boundNanos))
                .getBytes(ISO_8859_1);
        byte[] rest = headers.length == 0 ? END : headers;
        byte[] marked = Arrays.copyOf(mark, mark.length + rest.length);
        System.arraycopy(rest, 0, marked, mark.length, rest.length);
        return marked;
    }

    /** A quick test of a header block that allocates nothing. */
    public static boolean mayBeIn(byte[] bytes, int offset, int length) {
        return length > PREFIX.length && Arrays.equals(bytes, offset, offset + PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    /** Returns the mark of a header block, or null if it has none for this reply subject. */
    public static HoldMark read(String reply, byte[] bytes, int offset, int length) {
        if (reply == null || length < size(reply) || !mayBeIn(bytes, offset, length)) {
            return null;
        }
        String text = new String(bytes, offset, size(reply), ISO_8859_1);
        int times = text.length() - 2 * DIGITS;
        if (!text.startsWith(reply, START.length()) || text.charAt(times - 1) != ' ') {
            return null;
        }
        try {
            return new HoldMark(
                    reply,
                    HexFormat.fromHexDigitsToLong(text, times, times + DIGITS),
                    HexFormat.fromHexDigitsToLong(text, times + DIGITS, text.length()));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns how many bytes at the end of a block with this mark are the message's own headers. */
    public int ownLength(byte[] bytes, int offset, int length) {
        int size = size(ackSubject);
        return Arrays.equals(bytes, offset + size, offset + length, END, 0, END.length) ? 0 : length - size;
    }

    private static int size(String ackSubject) {
        return START.length() + ackSubject.length() + 1 + 2 * DIGITS;
    }
}
