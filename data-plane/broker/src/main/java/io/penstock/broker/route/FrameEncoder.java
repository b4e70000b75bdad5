package io.penstock.broker.route;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.MessageToByteEncoder;
import io.netty.handler.codec.compression.Snappy;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Compresses what goes over one route into Snappy frames, which are part of what S2 readers understand. The level may differ
 * from one write to the next; the reader need not know. On the route's loop.
 *
 * <pre>
 *   stream = ff 06 00 00 "sNaPpY" chunk…
 *   chunk  = 00 (compressed) or 01 (plain), length in three bytes, masked CRC32C of the original, bytes
 * </pre>
 */
public final class FrameEncoder extends MessageToByteEncoder<ByteBuf> {
    private static final byte[] STREAM_START = {(byte) 0xff, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y'};
    private static final int COMPRESSED = 0;
    private static final int PLAIN = 1;
    private static final int CHECKSUM_BYTES = 4;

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

    @Override
    protected void encode(ChannelHandlerContext context, ByteBuf in, ByteBuf out) {
        if (!started) {
            started = true;
            out.writeBytes(STREAM_START);
        }
        CompressionMode now = level.get();
        while (in.isReadable()) {
            chunk(in.readSlice(Math.min(in.readableBytes(), SearchingEncoder.BLOCK_BYTES)), now, out);
        }
    }

    private void chunk(ByteBuf original, CompressionMode mode, ByteBuf out) {
        int length = original.readableBytes();
        int head = out.writerIndex();
        out.writeByte(COMPRESSED).writeMediumLE(0).writeIntLE(masked(original));
        int body = out.writerIndex();
        boolean tried = mode != CompressionMode.UNCOMPRESSED && length >= SMALLEST_BYTES;
        if (tried) {
            compress(original, length, mode, out);
        }
        if (!tried || out.writerIndex() - body >= length) {
            out.setByte(head, PLAIN).writerIndex(body).writeBytes(original, 0, length);
        }
        out.setMediumLE(head + 1, CHECKSUM_BYTES + out.writerIndex() - body);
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

    private int masked(ByteBuf original) {
        checksum.reset();
        for (ByteBuffer part : original.nioBuffers()) {
            checksum.update(part);
        }
        return Integer.rotateRight((int) checksum.getValue(), 15) + 0xa282ead8;
    }
}
