package io.penstock.broker.tracing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.Snappy;
import io.penstock.protocol.binary.S2Frames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;

/** The values of {@code Accept-Encoding} that the server's replies and events honour. */
public enum ContentEncoding {
    PLAIN,
    GZIP,
    SNAPPY;

    /** Netty's encoder keeps positions in 16 bits. */
    private static final int SNAPPY_CHUNK = Short.MAX_VALUE;

    /** @param accepted the header's value, or null */
    static ContentEncoding accepted(String accepted) {
        String names = accepted == null ? "" : accepted.toLowerCase(Locale.ROOT);
        if (names.contains("snappy") || names.contains("s2")) {
            return SNAPPY;
        }
        return names.contains("gzip") ? GZIP : PLAIN;
    }

    /** The header block that announces it. */
    public byte[] headers() {
        String block =
                this == PLAIN ? "" : "NATS/1.0\r\nContent-Encoding: " + name().toLowerCase(Locale.ROOT) + "\r\n\r\n";
        return block.getBytes(StandardCharsets.US_ASCII);
    }

    public byte[] encode(byte[] body) {
        return switch (this) {
            case PLAIN -> body;
            case GZIP -> gzip(body);
            case SNAPPY -> snappy(body);
        };
    }

    private static byte[] gzip(byte[] body) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException("compressing in memory cannot fail", e);
        }
        return out.toByteArray();
    }

    private static byte[] snappy(byte[] body) {
        ByteBuf out = Unpooled.buffer().writeBytes(S2Frames.streamStart());
        for (int at = 0; at < body.length; at += SNAPPY_CHUNK) {
            int length = Math.min(SNAPPY_CHUNK, body.length - at);
            ByteBuf chunk = Unpooled.buffer();
            new Snappy().encode(Unpooled.wrappedBuffer(body, at, length), chunk, length);
            CRC32C crc = new CRC32C();
            crc.update(body, at, length);
            out.writeLongLE(S2Frames.chunkHeader(true, chunk.readableBytes(), (int) crc.getValue()));
            out.writeBytes(chunk);
        }
        return ByteBufUtil.getBytes(out);
    }
}
