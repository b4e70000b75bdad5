package io.penstock.jetstream.state.part;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * One part of a stream's encoded state, in a log record or an answer to another node.
 *
 * <pre>
 *   checksum | total length | offset | bytes
 * </pre>
 *
 * @param checksum of the whole state, so that parts of different encodings are never joined
 */
public record StatePart(int checksum, int total, int offset, ByteBuffer bytes) {
    public static final int MAX_BYTES = 1 << 20;

    /** Cuts a state into parts without copying it. There is always at least one. */
    public static List<StatePart> split(byte[] state) {
        CRC32C crc = new CRC32C();
        crc.update(state);
        List<StatePart> parts = new ArrayList<>();
        for (int at = 0; at == 0 || at < state.length; at += MAX_BYTES) {
            ByteBuffer bytes = ByteBuffer.wrap(state, at, Math.min(MAX_BYTES, state.length - at));
            parts.add(new StatePart((int) crc.getValue(), state.length, at, bytes));
        }
        return parts;
    }

    public static StatePart decode(ByteReader in) {
        int checksum = in.int32();
        int total = (int) in.varint();
        int offset = (int) in.varint();
        ByteBuffer bytes = ByteBuffer.wrap(in.array(), in.position(), in.end() - in.position());
        return new StatePart(checksum, total, offset, bytes);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(bytes.remaining() + 16)
                .int32(checksum)
                .varint(total)
                .varint(offset);
        return out.raw(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining())
                .toBytes();
    }

    public int end() {
        return offset + bytes.remaining();
    }

    public boolean isLast() {
        return end() == total;
    }
}
