package io.penstock.consensus.link;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import io.penstock.consensus.link.LinkFrame.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Reads the frames of one connection and joins fragments. Payload bytes go straight into their final array as they
 * arrive, so a large frame is copied once. Not thread-safe.
 */
final class FrameReader {
    private final CRC32C crc = new CRC32C();

    /** The frame being read; null between frames. A FRAGMENT has the payload array of {@link #joined}. */
    private LinkFrame frame;

    private int checksum;
    private int position;
    private int end;

    /** The frame whose fragments are arriving, or null. */
    private LinkFrame joined;

    private int joinedBytes;

    /**
     * Consumes bytes up to the end of the next whole frame.
     *
     * @return the frame, or null when more bytes are needed
     * @throws CorruptedFrameException when the bytes are not a frame; the connection cannot go on
     */
    LinkFrame read(ByteBuf in, int maxLength) {
        while (frame != null || readHeader(in, maxLength)) {
            int count = Math.min(in.readableBytes(), end - position);
            in.readBytes(frame.payload(), position, count);
            crc.update(frame.payload(), position, count);
            position += count;
            if (position < end) {
                return null;
            }
            if ((int) crc.getValue() != checksum) {
                throw damaged();
            }
            LinkFrame whole = finish(maxLength);
            if (whole != null) {
                return whole;
            }
        }
        return null;
    }

    private boolean readHeader(ByteBuf in, int maxLength) {
        if (in.readableBytes() < LinkFrame.PREFIX) {
            return false;
        }
        int start = in.readerIndex();
        int length = in.getInt(start);
        if (length < LinkFrame.HEADER || length > maxLength) {
            throw new CorruptedFrameException("a frame of " + length + " bytes: this is no peer of ours");
        }
        if (in.readableBytes() < LinkFrame.PREFIX + LinkFrame.HEADER) {
            return false;
        }
        int nameLength = in.getUnsignedByte(start + LinkFrame.PREFIX + LinkFrame.HEADER - 1);
        int payloadLength = length - LinkFrame.HEADER - nameLength;
        Kind kind = Kind.of(in.getByte(start + LinkFrame.PREFIX));
        if (kind == null || payloadLength < 0) {
            throw damaged();
        }
        if (in.readableBytes() < LinkFrame.PREFIX + LinkFrame.HEADER + nameLength) {
            return false;
        }
        checksum = in.getInt(start + Integer.BYTES);
        crc.reset();
        crc.update(in.nioBuffer(start + LinkFrame.PREFIX, LinkFrame.HEADER + nameLength));
        long id = in.skipBytes(LinkFrame.PREFIX + 1).readLong();
        String channel = in.skipBytes(1)
                .readCharSequence(nameLength, StandardCharsets.ISO_8859_1)
                .toString();
        boolean fragment = kind == Kind.FRAGMENT;
        if (fragment && (joined == null || payloadLength > joined.payload().length - joinedBytes)) {
            throw damaged();
        }
        frame = new LinkFrame(kind, id, channel, fragment ? joined.payload() : new byte[payloadLength]);
        position = fragment ? joinedBytes : 0;
        end = position + payloadLength;
        return true;
    }

    /** Returns null when the frame that was read is only a part of one. */
    private LinkFrame finish(int maxLength) {
        LinkFrame read = frame;
        frame = null;
        if (read.kind() == Kind.BEGIN) {
            begin(read, maxLength);
            return null;
        }
        if (read.kind() != Kind.FRAGMENT) {
            return read;
        }
        joinedBytes = end;
        if (joinedBytes < joined.payload().length) {
            return null;
        }
        LinkFrame whole = joined;
        joined = null;
        return whole;
    }

    private void begin(LinkFrame begin, int maxLength) {
        if (joined != null || begin.payload().length != LinkFrame.BEGIN_BYTES) {
            throw damaged();
        }
        ByteBuffer fields = ByteBuffer.wrap(begin.payload());
        Kind kind = Kind.of(fields.get());
        int length = fields.getInt();
        if (kind == null || length <= 0 || length > maxLength) {
            throw damaged();
        }
        joined = new LinkFrame(kind, begin.id(), begin.channel(), new byte[length]);
        joinedBytes = 0;
    }

    private static CorruptedFrameException damaged() {
        return new CorruptedFrameException("a damaged frame");
    }
}
