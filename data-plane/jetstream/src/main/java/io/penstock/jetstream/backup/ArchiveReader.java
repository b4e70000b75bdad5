package io.penstock.jetstream.backup;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Reads the entries of an archive: {@code NATSARC1}, then for each entry
 *
 * <pre>
 *   length of name | time | sequence | length of headers | length of payload | name | headers | payload
 * </pre>
 *
 * Numbers are varints. A name is never taken for the name of a file. Every length is checked against a bound.
 */
final class ArchiveReader implements ArchiveEntries {
    static final String MAGIC = "NATSARC1";
    private static final int MOST_NAME = 0xffff;

    /** More than the longest message and its headers. */
    static final int MOST_BODY = 65 << 20;

    private final InputStream in;
    private final int maxConsumerBytes;
    private boolean started;

    ArchiveReader(InputStream in, int maxConsumerBytes) {
        this.maxConsumerBytes = maxConsumerBytes;
        this.in = new BufferedInputStream(in, 1 << 16);
    }

    /** The next entry; the end is an entry too, so that a cut archive is told from a whole one. */
    @Override
    public ArchiveEntry next() throws IOException {
        return next(MOST_BODY);
    }

    @Override
    public ArchiveEntry next(int maxBytes) throws IOException {
        if (!started) {
            started = true;
            byte[] magic = in.readNBytes(MAGIC.length());
            if (!new String(magic, StandardCharsets.ISO_8859_1).equals(MAGIC)) {
                throw new ArchiveException(
                        "neither an archive of format 2 (" + MAGIC + ") nor a tar archive of a stream");
            }
        }
        int name = length("name", MOST_NAME);
        long time = number();
        time = time >>> 1 ^ -(time & 1);
        long sequence = number();
        int headers = length("headers", MOST_BODY);
        int payload = length("payload", Math.max(MOST_BODY, maxBytes) - headers);
        if (sequence < 0) {
            throw new ArchiveException("an entry has sequence " + Long.toUnsignedString(sequence));
        }
        String text = new String(exactly(name), StandardCharsets.ISO_8859_1);
        return new ArchiveEntry(text, time, sequence, headers, exactly(headers + payload));
    }

    @Override
    public ConsumerEntry nextConsumer() throws IOException {
        return ConsumerEntry.read(next(maxConsumerBytes));
    }

    @Override
    public void drain() throws IOException {
        in.transferTo(java.io.OutputStream.nullOutputStream());
    }

    private int length(String of, int most) throws IOException {
        long length = number();
        if (length < 0 || length > most) {
            throw new ArchiveException("an entry says its " + of + " has " + Long.toUnsignedString(length)
                    + " bytes; the most is " + most + " on this server");
        }
        return (int) length;
    }

    private long number() throws IOException {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = in.read();
            if (next < 0) {
                throw new ArchiveException("the archive is cut");
            }
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new ArchiveException("an entry begins with a number that is too long");
    }

    private byte[] exactly(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new ArchiveException("the archive is cut");
        }
        return bytes;
    }
}
