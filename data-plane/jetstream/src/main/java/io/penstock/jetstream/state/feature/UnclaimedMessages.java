package io.penstock.jetstream.state.feature;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The messages of a restored interest stream that no restored consumer needed. A sweep passes over them.
 *
 * <pre>
 *   last unclaimed sequence | length | (number of a word, its bits)*
 * </pre>
 *
 * A word has a bit for each of 64 sequences, set if the message was claimed. It repeats until the next row, and no bit is set
 * before the first. The bit of a missing message is arbitrary. The rows are searched in their encoding, so decoding is one copy.
 */
public final class UnclaimedMessages implements OptionalState {
    private static final int ROW_BYTES = 2 * Long.BYTES;
    private static final byte[] NO_ROWS = {};

    private long last;
    private int hash;

    /** The bytes never change, because checkpoints read them on another thread. */
    private byte[] rows = NO_ROWS;

    /** Takes every restored message, in the order of their sequences. */
    public static final class Builder {
        private final ByteWriter rows = new ByteWriter(ROW_BYTES);
        private long last;
        private long word;
        private long present;
        private long claimed;
        private long repeating;

        public void add(long sequence, boolean isClaimed) {
            if (sequence / Long.SIZE != word) {
                endWord();
                word = sequence / Long.SIZE;
            }
            long bit = 1L << (sequence % Long.SIZE);
            present |= bit;
            if (isClaimed) {
                claimed |= bit;
            } else {
                last = sequence;
            }
        }

        private void endWord() {
            if ((repeating & present) != claimed) {
                repeating = claimed == present ? -1 : claimed;
                rows.int64(word).int64(repeating);
            }
            present = 0;
            claimed = 0;
        }

        public long memoryBytes() {
            return rows.array().length;
        }

        public void fill(UnclaimedMessages target) {
            endWord();
            if (last > 0) {
                target.set(last, rows.toBytes());
            }
        }
    }

    private void set(long lastSequence, byte[] encodedRows) {
        last = lastSequence;
        rows = encodedRows;
        hash = Arrays.hashCode(encodedRows);
    }

    public boolean exists() {
        return last > 0;
    }

    public long lastSequence() {
        return last;
    }

    public void clear() {
        last = 0;
        rows = NO_ROWS;
    }

    /** Returns a claimed sequence itself. For an unclaimed one it returns a later one, and passes no claimed message. */
    public long skip(long sequence) {
        if (sequence > last) {
            return sequence;
        }
        long word = sequence / Long.SIZE;
        int nextRow = offsetBehind(word);
        long claimed = nextRow == 0 ? 0 : longAt(nextRow - Long.BYTES);
        if (claimed == 0) {
            return nextRow == rows.length ? last + 1 : Math.min(last + 1, longAt(nextRow) * Long.SIZE);
        }
        long next = sequence + Long.numberOfTrailingZeros(claimed >>> (sequence % Long.SIZE));
        return Math.min(last + 1, Math.min(next, (word + 1) * Long.SIZE));
    }

    private long longAt(int offset) {
        return new ByteReader(rows, offset, rows.length).int64();
    }

    /** The offset of the first row that begins after a word. */
    private int offsetBehind(long word) {
        int low = 0;
        int high = rows.length / ROW_BYTES;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (longAt(middle * ROW_BYTES) <= word) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * ROW_BYTES;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        long frozenLast = last;
        byte[] frozenRows = rows;
        return out -> out.varint(frozenLast).block(frozenRows);
    }

    @Override
    public void decode(ByteReader in) {
        set(in.varint(), in.block());
    }

    @Override
    public long digest(long sum) {
        return (sum * 31 + last) * 31 + hash;
    }

    /** Includes the copy that a checkpoint makes. */
    @Override
    public long memoryBytes() {
        return 2 * encodedBytes();
    }

    @Override
    public long encodedBytes() {
        return (long) ROW_BYTES + rows.length;
    }
}
