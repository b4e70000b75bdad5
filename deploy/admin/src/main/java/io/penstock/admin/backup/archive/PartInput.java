package io.penstock.admin.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Counts a part's bytes, and fails at an end that is not where the manifest says. */
final class PartInput extends InputStream {
    private final InputStream in;
    private final Manifest.Part part;
    private final LongConsumer moved;
    private long count;

    PartInput(InputStream in, Manifest.Part part, LongConsumer moved) {
        this.in = in;
        this.part = part;
        this.moved = moved;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = in.read(bytes, offset, length);
        if (read >= 0) {
            count += read;
            moved.accept(read);
        } else if (count != part.bytes()) {
            throw new IOException("it has " + count + " bytes instead of " + part.bytes());
        }
        return read;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
