package io.penstock.broker.internal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Says which moving streams' targets the publisher's node knew when it routed a message. Both groups of a move see the same
 * mark, so it separates identical messages that only the source received from those that only the target received.
 *
 * <p>A target announces itself in a queue group that gets no messages. On a route the mark travels as the name of a queue
 * group: the same prefix, {@code =}, and eight hexadecimal digits.
 */
public final class MoveMark {

    /** The prefix of the targets' queue groups, which clients cannot join. */
    public static final String QUEUE_PREFIX = "_sys_penstock_move_";

    public static final int NONE = 0;

    private static final byte[] HEAD = (QUEUE_PREFIX + "=").getBytes(StandardCharsets.US_ASCII);
    private static final int DIGITS = 8;

    private MoveMark() {}

    /** Adds a target's queue group to a mark. */
    public static int with(int mark, String queue) {
        return (mark + queue.hashCode()) | Integer.MIN_VALUE;
    }

    public static byte[] encode(int mark) {
        return (QUEUE_PREFIX + "=" + HexFormat.of().toHexDigits(mark)).getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns {@link #NONE} if the name is no mark. */
    public static int decode(byte[] bytes, int offset, int length) {
        if (length != HEAD.length + DIGITS
                || !Arrays.equals(bytes, offset, offset + HEAD.length, HEAD, 0, HEAD.length)) {
            return NONE;
        }
        int mark = 0;
        for (int i = HEAD.length; i < length; i++) {
            mark = mark << 4 | Character.digit(bytes[offset + i], 16);
        }
        return mark;
    }
}
