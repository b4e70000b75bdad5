package io.penstock.jetstream.state.cut;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * A cut's id, and its origin's sequences and number of messages.
 *
 * @param id 0 when no later cut can build on this one
 */
public record CutHead(long id, long first, long last, long lastTime, long messages) {
    static final CutHead NONE = new CutHead(0, 0, 0, 0, 0);

    CutHead withoutId() {
        return new CutHead(0, first, last, lastTime, messages);
    }

    public ByteWriter write(ByteWriter out) {
        return out.int64(id).varint(first).varint(last).varint(lastTime).varint(messages);
    }

    public static CutHead read(ByteReader in) {
        return new CutHead(in.int64(), in.varint(), in.varint(), in.varint(), in.varint());
    }
}
