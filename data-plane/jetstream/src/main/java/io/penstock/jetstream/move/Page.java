package io.penstock.jetstream.move;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;

/**
 * The answer to a request for a moving stream's messages. A request that names a size gets this header before them:
 *
 * <pre>
 *   0 | last sequence | whether the source has no more
 * </pre>
 *
 * Older nodes name no size and send no header. No message has sequence 0, so the first byte tells the two forms apart.
 *
 * @param messages the body of an {@code IMPORT} record
 * @param last the sequence of the last message; 0 if the source did not say
 * @param atEnd whether the source had no further message
 */
record Page(byte[] messages, long last, boolean atEnd) {
    /** Older nodes always ask for and send this size. */
    static final int MIN_BYTES = 256 << 10;

    static final int MAX_BYTES = 2 << 20;

    byte[] encode() {
        return new ByteWriter(messages.length + 12)
                .u8(0)
                .varint(last)
                .bool(atEnd)
                .raw(messages, 0, messages.length)
                .toBytes();
    }

    static Page decode(byte[] answer) {
        if (answer.length == 0 || answer[0] != 0) {
            return new Page(answer, 0, answer.length < MIN_BYTES);
        }
        ByteReader in = new ByteReader(answer);
        in.skip(1);
        long last = in.varint();
        boolean atEnd = in.bool();
        return new Page(Arrays.copyOfRange(answer, in.position(), answer.length), last, atEnd);
    }
}
