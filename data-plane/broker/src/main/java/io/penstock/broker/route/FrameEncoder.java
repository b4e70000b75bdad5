package io.penstock.broker.route;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.MessageToByteEncoder;
import io.netty.handler.codec.compression.Snappy;
import io.penstock.protocol.binary.S2Frames;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Compresses what goes over one route into Snappy frames ({@link S2Frames}), which are part of what S2 readers understand. The level may differ
 * from one write to the next; the reader need not know. On the route's loop.
 */
public final class FrameEncoder extends MessageToByteEncoder<ByteBuf> {
    /** Fewer bytes hold no repetition that is worth a search. */
    private static final int SMALLEST_BYTES = 18;

    private static final int BETTER_TRIES = 4;
    private static final int BEST_TRIES = 64;

    private final Supplier<CompressionMode> level;
    private final CRC32C checksum = new CRC32C();
    private final Snappy fast = new Snappy();

    /** Null until a level needs it. */
    private SearchingEncoder searching;

    private boolean started;

    /** @param level asked at each write: uncompressed, fast, better or best */
    public FrameEncoder(Supplier<CompressionMode> level) {
        this.level = level;
    }

    /** Room for all frames at once, since a buffer that grows is copied. */
    @Override
    protected ByteBuf allocateBuffer(ChannelHandlerContext context, ByteBuf in, boolean preferDirect) {
        int chunks = in.readableBytes() / SearchingEncoder.BLOCK_BYTES + 1;
        return context.alloc().ioBuffer(in.readableBytes() + chunks * S2Frames.CHUNK_HEADER_BYTES);
    }

    @Override
    protected void encode(ChannelHandlerContext context, ByteBuf in, ByteBuf out) {
        if (!started) {
            started = true;
            out.writeBytes(S2Frames.streamStart());
        }
        CompressionMode now = level.get();
        while (in.isReadable()) {
            chunk(in.readSlice(Math.min(in.readableBytes(), SearchingEncoder.BLOCK_BYTES)), now, out);
        }
    }

    private void chunk(ByteBuf original, CompressionMode mode, ByteBuf out) {
        int length = original.readableBytes();
        int head = out.writerIndex();
        int crc = crcOf(original);
        out.writeZero(S2Frames.CHUNK_HEADER_BYTES);
        int body = out.writerIndex();
        boolean tried = mode != CompressionMode.UNCOMPRESSED && length >= SMALLEST_BYTES;
        if (tried) {
            compress(original, length, mode, out);
        }
        boolean compressed = tried && out.writerIndex() - body < length;
        if (!compressed) {
            out.writerIndex(body).writeBytes(original, 0, length);
        }
        out.setLongLE(head, S2Frames.chunkHeader(compressed, out.writerIndex() - body, crc));
    }

    private void compress(ByteBuf original, int length, CompressionMode mode, ByteBuf out) {
        if (mode == CompressionMode.FAST) {
            fast.encode(original, out, length);
            return;
        }
        if (searching == null) {
            searching = new SearchingEncoder();
        }
        searching.encode(original, length, mode == CompressionMode.BEST ? BEST_TRIES : BETTER_TRIES, out);
    }

    private int crcOf(ByteBuf original) {
        checksum.reset();
        for (ByteBuffer part : original.nioBuffers()) {
            checksum.update(part);
        }
        return (int) checksum.getValue();
    }
}
