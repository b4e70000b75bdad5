package io.penstock.jetstream.state.feature;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;
import org.agrona.collections.Hashing;

/**
 * The acknowledged jobs that a work queue still holds for a mirror or source. No worker gets them again.
 *
 * <pre>
 *   count | (number of a word, its bits)*
 * </pre>
 *
 * A word has a bit for each of 64 sequences. That of a purged job may stay set until the stream begins behind it.
 */
public final class FinishedJobs implements OptionalState {
    private static final int ROW_BYTES = 2 * Long.BYTES;

    /** Null while there are none. */
    private LongTable words;

    private long hash;

    public boolean exists() {
        return words != null;
    }

    public boolean contains(long sequence) {
        return words != null && (bitsOf(sequence / Long.SIZE) & bit(sequence)) != 0;
    }

    /** The lowest sequence above this one, or 0. */
    public long after(long sequence) {
        long word = sequence / Long.SIZE;
        for (int at = words == null ? LongTable.NONE : words.ceiling(word); at != LongTable.NONE; at = words.next(at)) {
            long bits = words.get(at, 1) & (words.get(at, 0) == word ? -bit(sequence) << 1 : -1);
            if (bits != 0) {
                return words.get(at, 0) * Long.SIZE + Long.numberOfTrailingZeros(bits);
            }
        }
        return 0;
    }

    public void add(long sequence) {
        put(sequence / Long.SIZE, bitsOf(sequence / Long.SIZE) | bit(sequence));
    }

    public void remove(long sequence) {
        put(sequence / Long.SIZE, bitsOf(sequence / Long.SIZE) & ~bit(sequence));
    }

    public void removeBelow(long sequence) {
        long word = sequence / Long.SIZE;
        while (words != null && words.get(words.first(), 0) < word) {
            put(words.get(words.first(), 0), 0);
        }
        put(word, bitsOf(word) & -bit(sequence));
    }

    public void clear() {
        words = null;
        hash = 0;
    }

    private long bitsOf(long word) {
        int at = words == null ? LongTable.NONE : words.find(word);
        return at == LongTable.NONE ? 0 : words.get(at, 1);
    }

    private void put(long word, long bits) {
        long before = bitsOf(word);
        if (bits == before) {
            return;
        }
        hash += hashOf(word, bits) - hashOf(word, before);
        if (bits != 0) {
            words = words == null ? LongTable.ofWidth(2) : words;
            words.set(words.add(word), 1, bits);
        } else if (words.removeKey(word) && words.isEmpty()) {
            words = null;
        }
    }

    private static long hashOf(long word, long bits) {
        return bits == 0 ? 0 : Hashing.hash(word * 31 + Hashing.hash(bits));
    }

    private static long bit(long sequence) {
        return 1L << (sequence % Long.SIZE);
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        LongTable frozen = words == null ? LongTable.ofWidth(2) : words.copy();
        return out -> {
            out.varint(frozen.size());
            for (int at = frozen.first(); at != LongTable.NONE; at = frozen.next(at)) {
                out.varint(frozen.get(at, 0)).int64(frozen.get(at, 1));
            }
        };
    }

    @Override
    public void decode(ByteReader in) {
        clear();
        for (long left = in.varint(); left > 0; left--) {
            put(in.varint(), in.int64());
        }
    }

    @Override
    public long digest(long sum) {
        return sum * 31 + hash;
    }

    @Override
    public long memoryBytes() {
        return words == null ? 0 : words.memoryBytes();
    }

    @Override
    public long encodedBytes() {
        return words == null ? 1 : (long) ROW_BYTES * (words.size() + 1);
    }
}
