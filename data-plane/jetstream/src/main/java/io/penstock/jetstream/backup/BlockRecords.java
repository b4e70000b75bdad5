package io.penstock.jetstream.backup;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads and verifies the records of one message block of nats-server, {@code msgs/<number>.blk}. Little endian:
 *
 * <pre>
 *  0 int   length of the record; the top bit says that it has headers
 *  4 long  sequence; bit 63 marks an erased message, bit 62 a tombstone for the message of that sequence
 * 12 long  time
 * 20 short length of the subject
 * 22       subject, int length of the headers and the headers if there are any, payload
 *    long  HighwayHash of sequence, time, subject, headers and payload
 * </pre>
 *
 * <p>A compressed block is {@code cmp}, 1, its size as a varint, S2 frames, and the last eight bytes as they are.
 */
final class BlockRecords {
    private static final int HEAD = 22;
    private static final int HASH = 8;
    private static final long ERASED = 1L << 63;
    private static final long TOMBSTONE = 1L << 62;
    private static final byte[] COMPRESSED = {'c', 'm', 'p', 1};

    /** Compressed blocks are read whole. nats-server begins a new one at 8 MiB, or after one longer message. */
    private static final int MOST_COMPRESSED = ArchiveReader.MOST_BODY + (8 << 20);

    /** What a record stands for. */
    enum Kind {
        /** A message, unless a tombstone or the index says that it was deleted. */
        MESSAGE,
        /** A sequence that was used and has no message. */
        ERASED,
        /** Says that the message of its sequence was deleted. */
        TOMBSTONE
    }

    private final TarFiles tar;
    private final String file;
    private final HighwayHash hash;
    private final InputStream in;
    private final boolean compressed;
    private final ByteBuffer head = ByteBuffer.allocate(HEAD).order(ByteOrder.LITTLE_ENDIAN);
    private byte[] rest;
    private int subjectLength;
    private int headersLength;
    private int bodyAt;
    private long checksum;
    private long offset;

    /**
     * @param tar stands at the block
     * @param stream the stream's name where the backup was taken
     */
    BlockRecords(TarFiles tar, String stream, long number) throws IOException {
        this.tar = tar;
        this.file = "msgs/" + number + ".blk";
        this.hash = new HighwayHash(stream + "-" + number);
        InputStream raw = new BufferedInputStream(tar.content());
        raw.mark(COMPRESSED.length);
        this.compressed = Arrays.equals(raw.readNBytes(COMPRESSED.length), COMPRESSED);
        if (!compressed) {
            raw.reset();
        }
        this.in = compressed ? decompress(raw) : raw;
    }

    private InputStream decompress(InputStream raw) throws IOException {
        if (tar.size() > MOST_COMPRESSED) {
            throw new ArchiveException(file + " has " + tar.size() + " bytes; the most is " + MOST_COMPRESSED);
        }
        byte[] bytes = raw.readAllBytes();
        if (bytes.length <= HASH) {
            throw damaged("the block is cut");
        }
        InputStream frames = new ByteArrayInputStream(bytes, 0, bytes.length - HASH);
        Varints.unsigned(frames);
        return new SequenceInputStream(new S2Input(frames), new ByteArrayInputStream(bytes, bytes.length - HASH, HASH));
    }

    /** Goes to the next record; false at the end of the block. */
    boolean next() throws IOException {
        int read = in.readNBytes(head.array(), 0, HEAD);
        if (read == 0) {
            return false;
        }
        boolean headers = head.getInt(0) < 0;
        int length = (head.getInt(0) & Integer.MAX_VALUE) - HEAD;
        subjectLength = Short.toUnsignedInt(head.getShort(20));
        bodyAt = subjectLength + (headers ? Integer.BYTES : 0);
        if (read < HEAD || length < bodyAt + HASH || length - bodyAt - HASH > ArchiveReader.MOST_BODY) {
            throw damaged("a record has an impossible length");
        }
        if (compressed) {
            tar.count(HEAD + (long) length);
        }
        rest = in.readNBytes(length);
        if (rest.length < length) {
            throw damaged("the block ends within a record");
        }
        ByteBuffer fields = ByteBuffer.wrap(rest).order(ByteOrder.LITTLE_ENDIAN);
        headersLength = headers ? fields.getInt(subjectLength) : 0;
        checksum = fields.getLong(length - HASH);
        hash.update(head.array(), 4, 16);
        hash.update(rest, 0, subjectLength);
        hash.update(rest, bodyAt, length - HASH - bodyAt);
        if (hash.finish() != checksum) {
            throw damaged("a record's checksum does not match");
        }
        if (kind() == Kind.MESSAGE && (headersLength < 0 || headersLength > length - HASH - bodyAt)) {
            throw damaged("a record's headers are longer than the record");
        }
        offset += HEAD + length;
        return true;
    }

    private ArchiveException damaged(String what) {
        return new ArchiveException(file + " is damaged at offset " + offset + ": " + what);
    }

    Kind kind() {
        long marked = head.getLong(4);
        if ((marked & TOMBSTONE) != 0) {
            return Kind.TOMBSTONE;
        }
        return marked == 0 || (marked & ERASED) != 0 ? Kind.ERASED : Kind.MESSAGE;
    }

    long sequence() {
        return head.getLong(4) & ~(ERASED | TOMBSTONE);
    }

    long timestampNanos() {
        return head.getLong(12);
    }

    /** The checksum of the last record read; 0 before the first. */
    long checksum() {
        return checksum;
    }

    ArchiveEntry message() {
        return new ArchiveEntry(
                new String(rest, 0, subjectLength, StandardCharsets.ISO_8859_1),
                timestampNanos(),
                sequence(),
                headersLength,
                Arrays.copyOfRange(rest, bodyAt, rest.length - HASH));
    }
}
