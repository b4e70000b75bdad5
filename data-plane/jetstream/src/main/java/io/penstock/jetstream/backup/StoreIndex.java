package io.penstock.jetstream.backup;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.TreeMap;

/**
 * The file {@code msgs/index.db} of nats-server: which sequences the stream holds. Messages that limits or a purge removed
 * stay in their blocks, often without a tombstone, and only this file says that they are gone.
 *
 * <pre>
 *   11 | version | messages | bytes | first sequence | its time | last sequence | its time
 *   | subjects | (name, messages, first block, last block)*
 *   | blocks | (number, bytes, first sequence, its time, last sequence, its time, deleted, counts, bitmaps)*
 *   | number of the last block | checksum of its last record | HighwayHash of all before
 * </pre>
 */
final class StoreIndex {
    private static final int MAGIC = 11;
    private static final int NEWEST_VERSION = 4;
    private static final int BITMAP_MAGIC = 22;

    /** More than two terabytes of full blocks. */
    private static final int MOST_BLOCKS = 1 << 18;

    /** The last sequence of each block, by its first. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private final SequenceSet deleted = new SequenceSet();
    private long firstSequence;
    private long lastSequence;
    private long lastTimestamp;
    private long lastBlock;
    private long lastChecksum;

    private StoreIndex() {}

    /** The index, or null when it is damaged or of an unknown version. nats-server does without such an index too. */
    static StoreIndex read(InputStream file, long size, String stream) throws IOException {
        Hashed hashed = new Hashed(file, size - Long.BYTES, new HighwayHash(stream));
        InputStream in = new BufferedInputStream(hashed);
        StoreIndex index = new StoreIndex();
        try {
            int magic = in.read();
            int version = in.read();
            if (magic != MAGIC || version < 1 || version > NEWEST_VERSION) {
                return null;
            }
            index.readState(in);
            skipSubjects(in, version);
            index.readBlocks(in, version);
            in.transferTo(OutputStream.nullOutputStream());
            return Varints.fixed(file, Long.BYTES) == hashed.hash.finish() ? index : null;
        } catch (EOFException e) {
            return null;
        }
    }

    private void readState(InputStream in) throws IOException {
        skipNumbers(in, 2);
        firstSequence = Varints.unsigned(in);
        skipNumbers(in, 1);
        lastSequence = Varints.unsigned(in);
        lastTimestamp = Varints.signed(in);
    }

    private static void skipNumbers(InputStream in, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Varints.unsigned(in);
        }
    }

    private static void skipSubjects(InputStream in, int version) throws IOException {
        for (long left = Varints.unsigned(in); left > 0; left--) {
            long length = Varints.unsigned(in);
            if (length > 0) {
                in.skipNBytes(length);
                long messages = Varints.unsigned(in);
                skipNumbers(in, messages > 1 || version >= 4 ? 2 : 1);
            }
        }
    }

    private void readBlocks(InputStream in, int version) throws IOException {
        long blocks = Varints.unsigned(in);
        if (blocks > MOST_BLOCKS) {
            throw new ArchiveException("the index lists " + blocks + " blocks; the most is " + MOST_BLOCKS);
        }
        for (long left = blocks; left > 0; left--) {
            skipNumbers(in, 2);
            long first = Varints.unsigned(in);
            skipNumbers(in, 1);
            long last = Varints.unsigned(in);
            skipNumbers(in, 1);
            long deletions = Varints.unsigned(in);
            // Version 2 counts messages with a lifetime, version 3 scheduled ones as well.
            skipNumbers(in, Math.min(version, 3) - 1);
            if (deletions != 0) {
                readDeleted(in);
            }
            if (first <= last) {
                ranges.merge(first, last, Math::max);
            }
        }
        lastBlock = Varints.unsigned(in);
        lastChecksum = Varints.fixed(in, Long.BYTES);
    }

    private void readDeleted(InputStream in) throws IOException {
        if (in.read() != BITMAP_MAGIC) {
            throw new EOFException("no list of deleted messages");
        }
        int words = in.read() == 1 ? 64 : 32;
        long nodes = Varints.fixed(in, Integer.BYTES);
        in.skipNBytes(Integer.BYTES);
        for (long left = nodes; left > 0; left--) {
            long base = Varints.fixed(in, Long.BYTES);
            for (int word = 0; word < words; word++) {
                deleted.addWord(base + 64L * word, Varints.fixed(in, Long.BYTES));
            }
            in.skipNBytes(Short.BYTES);
        }
    }

    /** Whether the index was written for blocks that end with this record. */
    boolean describes(long block, long checksum) {
        return block == lastBlock && checksum == lastChecksum;
    }

    boolean holds(long sequence) {
        Map.Entry<Long, Long> range = ranges.floorEntry(sequence);
        return range != null
                && sequence >= firstSequence
                && sequence <= range.getValue()
                && !deleted.contains(sequence);
    }

    long firstSequence() {
        return firstSequence;
    }

    long lastSequence() {
        return lastSequence;
    }

    long lastTimestamp() {
        return lastTimestamp;
    }

    /** The first bytes of a stream, hashed as they are read. */
    private static final class Hashed extends InputStream {
        private final InputStream in;
        private final HighwayHash hash;
        private long left;

        Hashed(InputStream in, long length, HighwayHash hash) {
            this.in = in;
            this.left = length;
            this.hash = hash;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int read = left <= 0 ? -1 : in.read(target, offset, (int) Math.min(length, left));
            if (read > 0) {
                hash.update(target, offset, read);
                left -= read;
            }
            return read;
        }
    }
}
