package io.penstock.broker.leafnode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.transport.InputHandler;
import io.penstock.broker.transport.Lane;
import io.penstock.protocol.binary.S2Block;
import io.penstock.protocol.binary.S2Exception;
import io.penstock.protocol.binary.S2Frames;
import java.util.zip.CRC32C;

/**
 * Reads the S2 frames of a leaf link. It unpacks one block at a time and none while parsing is stopped, so input waits in
 * its compressed size. On the link's loop.
 */
final class S2Decoder extends ChannelInboundHandlerAdapter implements InputHandler.Decoder {
    private static final int COMPRESSED = 0x00;
    private static final int PLAIN = 0x01;
    private static final int FIRST_SKIPPABLE = 0x80;
    private static final int HEADER_BYTES = 4;
    private static final int CHECKSUM_BYTES = 4;

    /** The largest block of the format, and the largest before the login. */
    private static final int MAX_BLOCK = 4 << 20;

    private static final int MAX_LOGIN_BLOCK = 128 * 1024;

    private final LeafConnection link;
    private final CRC32C checksum = new CRC32C();
    private ChannelHandlerContext own;

    /** Input that is not decoded yet, on the heap; null when there is none. */
    private ByteBuf kept;

    S2Decoder(LeafConnection link) {
        this.link = link;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        own = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof ByteBuf bytes && !link.isClosing()) {
                // A block may take minutes on a slow link.
                link.watch.received(bytes.readableBytes());
                read(bytes);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(ByteBuf bytes) {
        while (kept != null && bytes.isReadable() && !link.input().isStopped()) {
            kept.writeBytes(bytes, Math.clamp(missing(kept), 0, bytes.readableBytes()));
            resume();
        }
        if (kept == null) {
            decode(bytes);
        }
        if (bytes.isReadable() && !link.isClosing()) {
            if (kept == null) {
                kept = Unpooled.buffer(bytes.readableBytes());
            }
            kept.writeBytes(bytes);
        }
    }

    /** Takes bytes that came before all that it has; while parsing is stopped. */
    void prepend(ByteBuf earlier) {
        if (earlier.isReadable()) {
            ByteBuf all = Unpooled.buffer(earlier.readableBytes()).writeBytes(earlier);
            kept = kept == null ? all : all.writeBytes(kept);
        }
    }

    @Override
    public long backlog() {
        return kept == null ? 0 : kept.capacity();
    }

    @Override
    public void resume() {
        if (kept != null) {
            decode(kept);
            if (!kept.isReadable() || link.isClosing()) {
                kept = null;
            } else {
                kept.discardSomeReadBytes();
            }
        }
    }

    /** Bytes that the first frame, or its header, still lacks. */
    private static int missing(ByteBuf in) {
        return in.readableBytes() < HEADER_BYTES
                ? HEADER_BYTES - in.readableBytes()
                : HEADER_BYTES + bodyLength(in) - in.readableBytes();
    }

    private static int bodyLength(ByteBuf in) {
        return in.getUnsignedMediumLE(in.readerIndex() + 1);
    }

    private void decode(ByteBuf in) {
        try {
            while (in.readableBytes() >= HEADER_BYTES && !link.input().isStopped()) {
                int most = link.isConnected() ? MAX_BLOCK : MAX_LOGIN_BLOCK;
                int length = bodyLength(in);
                if (length > most + CHECKSUM_BYTES) {
                    throw new S2Exception("a frame has " + length + " bytes");
                }
                if (missing(in) > 0) {
                    return;
                }
                int type = in.readUnsignedByte();
                frame(type, in.skipBytes(HEADER_BYTES - 1).readSlice(length), most);
            }
        } catch (S2Exception e) {
            link.log("compressed input cannot be read: {}", e.getMessage());
            link.close(ClosedReason.READ_ERROR);
        }
    }

    private void frame(int type, ByteBuf body, int most) throws S2Exception {
        if (type >= FIRST_SKIPPABLE) {
            // The stream's identifier, which nats-server repeats at each flush, or padding.
            return;
        }
        if ((type != COMPRESSED && type != PLAIN) || body.readableBytes() < CHECKSUM_BYTES) {
            throw new S2Exception("a frame of type " + type + " is damaged or unknown");
        }
        int expected = body.readIntLE();
        ByteBuf block = body;
        if (type == COMPRESSED) {
            byte[] packed = ByteBufUtil.getBytes(body);
            block = Unpooled.wrappedBuffer(S2Block.decode(packed, 0, packed.length, most));
        }
        checksum.reset();
        checksum.update(block.nioBuffer());
        if (S2Frames.mask((int) checksum.getValue()) != expected) {
            throw new S2Exception("a block's checksum does not match");
        }
        own.fireChannelRead(block.retain());
        link.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        link.input().pauseWhileStalled();
    }
}
