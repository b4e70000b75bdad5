package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * Asks a worker's node to hold a delivery. Between nodes it stands before the message's own headers:
 * {@code NATS/1.0\r\nPenstock-Hold: <ack subject> <wait><bound><own header block>}, with 16 hex digits for each time.
 * A publisher cannot store a valid mark, because the ack
 * subject contains the nanosecond at which the message is stored.
 *
 * <p>Generation and group come first, in a section of the same form. A single section is read too, with generation 0:
 * 0.6.0 obeys one, so it must be removed from a leaf node's message.
 *
 * @param waitNanos how long the leader waits for an ack of this delivery
 * @param boundNanos how long the worker may keep the message
 * @param generation changes when the consumer is reset or created again
 * @param group the {@link #groupOf hash} of the consumer's deliver group; 0 without one
 */
public record HoldMark(String ackSubject, long waitNanos, long boundNanos, long generation, long group) {
    private static final String START = "NATS/1.0\r\nPenstock-Hold: ";
    private static final byte[] PREFIX = (START + "$JS.ACK.").getBytes(ISO_8859_1);
    private static final byte[] END = "\r\n\r\n".getBytes(ISO_8859_1);
    private static final int DIGITS = 16;

    /** @param queue in wire bytes; null or empty for none */
    public static long groupOf(String queue) {
        return queue == null || queue.isEmpty() ? 0 : (long) queue.hashCode() << 1 | 1;
    }

    public HoldMark withBound(long nanos) {
        return new HoldMark(ackSubject, waitNanos, nanos, generation, group);
    }

    /** The ack that keeps the message with its worker. */
    public byte[] progress(long ageNanos) {
        return new HoldAck.Progress(generation, ageNanos, boundNanos).body();
    }

    /** The ack that returns the message. */
    public byte[] nak(HoldAck.Stage stage) {
        return new HoldAck.Return(generation, stage).body();
    }

    private String section(long first, long second) {
        return START + ackSubject + " " + HexFormat.of().toHexDigits(first)
                + HexFormat.of().toHexDigits(second);
    }

    public byte[] addTo(byte[] headers) {
        byte[] mark = (section(generation, group) + section(waitNanos, boundNanos)).getBytes(ISO_8859_1);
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
        Section first = readSection(reply, bytes, offset, length);
        if (first == null) {
            return null;
        }
        Section times = first.left == 0 ? null : readSection(reply, bytes, offset + size(reply), length - size(reply));
        return times == null
                ? new HoldMark(reply, first.left, first.right, 0, 0)
                : new HoldMark(reply, times.left, times.right, first.left, first.right);
    }

    private record Section(long left, long right) {}

    private static Section readSection(String reply, byte[] bytes, int offset, int length) {
        if (reply == null || length < size(reply) || !mayBeIn(bytes, offset, length)) {
            return null;
        }
        String text = new String(bytes, offset, size(reply), ISO_8859_1);
        int times = text.length() - 2 * DIGITS;
        if (!text.startsWith(reply, START.length()) || text.charAt(times - 1) != ' ') {
            return null;
        }
        try {
            return new Section(
                    HexFormat.fromHexDigitsToLong(text, times, times + DIGITS),
                    HexFormat.fromHexDigitsToLong(text, times + DIGITS, text.length()));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns how many bytes at the end of a block with this mark are the message's own headers. */
    public int ownLength(byte[] bytes, int offset, int length) {
        int size = size(ackSubject) * (generation == 0 ? 1 : 2);
        return Arrays.equals(bytes, offset + size, offset + length, END, 0, END.length) ? 0 : length - size;
    }

    private static int size(String ackSubject) {
        return START.length() + ackSubject.length() + 1 + 2 * DIGITS;
    }
}
