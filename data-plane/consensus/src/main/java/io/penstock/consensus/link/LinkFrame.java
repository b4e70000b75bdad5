package io.penstock.consensus.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * What goes over a link. Big endian:
 *
 * <pre>
 *  0 int   length of everything behind the checksum
 *  4 int   CRC32C of everything behind it
 *  8 byte  kind
 *  9 long  number of the request
 * 17 byte  length of the channel's name
 * 18       channel, payload
 * </pre>
 *
 * <p>A large frame is sent as a BEGIN and FRAGMENTs. Urgent frames may come between them.
 *
 * @param body the rest of the payload of a frame that is sent; its position and content do not change
 */
record LinkFrame(Kind kind, long id, String channel, byte[] payload, ByteBuffer body) {
    static final int PREFIX = 8;
    static final int HEADER = 10;
    static final int MAX_LENGTH = 160 << 20;
    static final byte[] NOTHING = {};
    static final int BEGIN_BYTES = 1 + Integer.BYTES;
    static final ByteBuffer NO_BODY = ByteBuffer.allocate(0);

    LinkFrame(Kind kind, long id, String channel, byte[] payload) {
        this(kind, id, channel, payload, NO_BODY);
    }

    /** What a frame is. */
    enum Kind {
        /** First frame of both sides: who it is. */
        HELLO(1),
        /** Proof of the caller that it knows the secret. */
        PROOF(2),
        /** The called side takes the caller in. */
        WELCOME(3),
        /** The called side does not; payload: why. */
        GOODBYE(4),
        /** Wants an answer. */
        REQUEST(5),
        /** Wants none. */
        NOTICE(6),
        /** The answer to a request. */
        REPLY(7),
        /** There is no answer; payload: why. */
        FAILURE(8),
        /** Sign of life. */
        PING(9),
        /** Announces a frame in fragments, with its number and channel; payload: its kind and payload length. */
        BEGIN(10),
        /** The next bytes of the payload of the announced frame. */
        FRAGMENT(11);

        private static final Kind[] KINDS = values();

        /** What goes over the wire; never changes. */
        private final int code;

        Kind(int code) {
            this.code = code;
        }

        static Kind of(int code) {
            return code >= 1 && code <= KINDS.length ? KINDS[code - 1] : null;
        }
    }

    int payloadLength() {
        return payload.length + body.remaining();
    }

    int size() {
        return PREFIX + HEADER + channel.length() + payloadLength();
    }

    /** The most bytes that {@link #encodeFragment} writes. */
    int fragmentSize(int length) {
        return 2 * (PREFIX + HEADER) + channel.length() + BEGIN_BYTES + length;
    }

    ByteBuf encode(ByteBufAllocator allocator) {
        ByteBuf buffer = allocator.buffer(size());
        encode(buffer);
        return buffer;
    }

    /** Adds the frame to a buffer. */
    void encode(ByteBuf buffer) {
        int start = writeHeader(buffer, kind, channel);
        writePayload(buffer, 0, payloadLength());
        seal(buffer, start);
    }

    /** Adds a part of the payload to a buffer, behind a BEGIN if it is the first. */
    void encodeFragment(ByteBuf buffer, int offset, int length) {
        if (offset == 0) {
            int begin = writeHeader(buffer, Kind.BEGIN, channel);
            buffer.writeByte(kind.code).writeInt(payloadLength());
            seal(buffer, begin);
        }
        int start = writeHeader(buffer, Kind.FRAGMENT, "");
        writePayload(buffer, offset, length);
        seal(buffer, start);
    }

    /** Returns where the frame starts. */
    private int writeHeader(ByteBuf buffer, Kind written, String name) {
        int start = buffer.writerIndex();
        buffer.writeZero(PREFIX).writeByte(written.code).writeLong(id).writeByte(name.length());
        buffer.writeCharSequence(name, StandardCharsets.ISO_8859_1);
        return start;
    }

    private void writePayload(ByteBuf buffer, int offset, int length) {
        int first = Math.clamp((long) payload.length - offset, 0, length);
        if (first > 0) {
            buffer.writeBytes(payload, offset, first);
        }
        if (first < length) {
            buffer.writeBytes(body.slice(body.position() + offset + first - payload.length, length - first));
        }
    }

    /** Sets length and checksum. */
    private static void seal(ByteBuf buffer, int start) {
        int length = buffer.writerIndex() - start - PREFIX;
        CRC32C crc = new CRC32C();
        crc.update(buffer.internalNioBuffer(start + PREFIX, length));
        buffer.setInt(start, length).setInt(start + Integer.BYTES, (int) crc.getValue());
    }
}
