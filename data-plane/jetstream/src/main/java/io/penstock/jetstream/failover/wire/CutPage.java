package io.penstock.jetstream.failover.wire;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * A piece of a cut. The messages come first, and then the encoded state.
 *
 * @param last the sequence of the last message
 * @param stateLength of the whole state; 0 while messages are left
 * @param number counts from 0
 * @param more whether the next page follows without a request
 */
public record CutPage(int count, long last, byte[] messages, int stateLength, byte[] state, int number, boolean more) {
    public static final int MIN_BYTES = 64 << 10;
    public static final int MAX_BYTES = 2 << 20;

    /** The most pages that answer one request. */
    public static final int MAX_PAGES = 4;

    /** A standby applies a page in one turn. */
    public static final int MAX_MESSAGES = 8_192;

    public int bytes() {
        return messages.length + state.length;
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(bytes() + 48).varint(count).varint(last);
        return out.block(messages)
                .varint(stateLength)
                .block(state)
                .varint(number)
                .bool(more)
                .toBytes();
    }

    public static CutPage read(ByteReader in) {
        return new CutPage(
                (int) in.varint(),
                in.varint(),
                in.block(),
                (int) in.varint(),
                in.block(),
                (int) in.varint(),
                in.bool());
    }
}
