package io.penstock.jetstream.backup;

import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.binary.S2Frames;
import io.penstock.storage.compress.S2Encoder;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/** Writes a stream in Snappy's framing format, which S2 readers read too. */
final class FrameOutput extends BlockOutput {
    private static final int BLOCK = 1 << 16;

    private final OutputStream out;
    private final S2Encoder encoder = new S2Encoder();
    private final CRC32C crc = new CRC32C();
    private final ByteWriter header = new ByteWriter(S2Frames.CHUNK_HEADER_BYTES);
    private boolean started;

    FrameOutput(OutputStream out) {
        super(BLOCK);
        this.out = out;
    }

    private void start() throws IOException {
        if (!started) {
            started = true;
            out.write(S2Frames.streamStart());
        }
    }

    @Override
    byte[] take(byte[] block, int length) throws IOException {
        start();
        crc.reset();
        crc.update(block, 0, length);
        int packed = encoder.encode(block, 0, length);
        boolean smaller = packed < length;
        header.clear();
        header.int64(S2Frames.chunkHeader(smaller, smaller ? packed : length, (int) crc.getValue()));
        out.write(header.array(), 0, header.length());
        if (smaller) {
            out.write(encoder.bytes(), 0, packed);
        } else {
            out.write(block, 0, length);
        }
        return block;
    }

    @Override
    public void close() throws IOException {
        super.close();
        start();
        out.close();
    }
}
