package io.penstock.jetstream.failover;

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
record CutPage(int count, long last, byte[] messages, int stateLength, byte[] state, int number, boolean more) {
    static final int MIN_BYTES = 64 << 10;
    static final int MAX_BYTES = 2 << 20;

    /** The most pages that answer one request. */
    static final int MAX_PAGES = 4;

    /** A standby applies a page in one turn. */
    static final int MAX_MESSAGES = 8_192;

    int bytes() {
        return messages.length + state.length;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(bytes() + 48).varint(count).varint(last);
        return out.block(messages)
                .varint(stateLength)
                .block(state)
                .varint(number)
                .bool(more)
                .toBytes();
    }

    static CutPage read(ByteReader in) {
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
