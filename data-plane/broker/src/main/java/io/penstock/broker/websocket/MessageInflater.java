package io.penstock.broker.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Predicate;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Decompresses the messages of one WebSocket client piece by piece (RFC 7692, without context takeover). */
final class MessageInflater {
    /** What the sender removed from the end of each message. */
    private static final byte[] TAIL = {0, 0, (byte) 0xff, (byte) 0xff};

    private static final int CHUNK = 32 * 1024;

    private final Inflater inflater = new Inflater(true);
    private final byte[] chunk = new byte[CHUNK];
    private final ByteBuf view = Unpooled.wrappedBuffer(chunk);
    private final Predicate<ByteBuf> receiver;

    /** @param receiver takes each piece, which is valid during the call only, and says whether it wants more */
    MessageInflater(Predicate<ByteBuf> receiver) {
        this.receiver = receiver;
    }

    /** @param last whether the message ends with these bytes */
    void inflate(ByteBuf bytes, boolean last) throws DataFormatException {
        inflater.setInput(bytes.nioBuffer());
        if (drain() && last) {
            inflater.setInput(TAIL);
            drain();
            inflater.reset();
        }
    }

    private boolean drain() throws DataFormatException {
        for (int length = inflater.inflate(chunk); length > 0; length = inflater.inflate(chunk)) {
            if (!receiver.test(view.setIndex(0, length))) {
                return false;
            }
        }
        return true;
    }

    void close() {
        inflater.end();
    }
}
