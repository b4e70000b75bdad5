package io.penstock.jetstream.move;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;

/**
 * The answer to a request for a moving stream's messages. This header comes before them:
 *
 * <pre>
 *   0 | last sequence | flags | last archived sequence, if flagged | creation time, if flagged
 * </pre>
 *
 * @param messages the body of an {@code IMPORT} record
 * @param last the sequence of the last message
 * @param atEnd whether the source had no further message
 * @param archived the last sequence in the source's archive; 0 for none
 * @param created the stream's creation time if the question named another one, else 0. A 0.6.0 node names none.
 */
record Page(byte[] messages, long last, boolean atEnd, long archived, long created) {
    static final int MIN_BYTES = 256 << 10;

    static final int MAX_BYTES = 2 << 20;

    private static final int AT_END = 1;
    private static final int ARCHIVED = 2;
    private static final int CREATED = 4;

    /** The answer to a target whose copy has the wrong creation time. */
    static Page ofCreation(long created) {
        return new Page(new byte[0], 0, false, 0, created);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(messages.length + 22).u8(0).varint(last);
        out.u8((atEnd ? AT_END : 0) | (archived > 0 ? ARCHIVED : 0) | (created != 0 ? CREATED : 0));
        if (archived > 0) {
            out.varint(archived);
        }
        if (created != 0) {
            out.varint(created);
        }
        return out.raw(messages, 0, messages.length).toBytes();
    }

    static Page decode(byte[] answer) {
        ByteReader in = new ByteReader(answer);
        in.skip(1);
        long last = in.varint();
        int flags = in.u8();
        long archived = (flags & ARCHIVED) == 0 ? 0 : in.varint();
        long created = (flags & CREATED) == 0 ? 0 : in.varint();
        return new Page(
                Arrays.copyOfRange(answer, in.position(), answer.length),
                last,
                (flags & AT_END) != 0,
                archived,
                created);
    }
}
