package io.penstock.jetstream.state.index;

import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A set of stream sequences, as the non-empty 64-bit words of a bitmap. Any thread may read it once it is complete. */
public final class SequenceBitmap {
    /** A word and its number, in a page that is half full. */
    private static final int WORD_BYTES = 32;

    private final LongTable words = LongTable.ofWidth(2);
    private long size;

    /** Estimates {@link #memoryBytes} for {@code count} sequences spread over a range of {@code span}. */
    public static long memoryBytesOf(long count, long span) {
        return Math.min(count, span / Long.SIZE + 2) * WORD_BYTES + count;
    }

    /** Includes a byte for each sequence, because the list in a checkpoint can be larger than the bitmap. */
    public long memoryBytes() {
        return words.memoryBytes() + size;
    }

    public long size() {
        return size;
    }

    public void add(long sequence) {
        int wordsBefore = words.size();
        int at = words.add(sequence / Long.SIZE);
        long bits = words.size() == wordsBefore ? words.get(at, 1) : 0;
        if ((bits & bit(sequence)) == 0) {
            words.set(at, 1, bits | bit(sequence));
            size++;
        }
    }

    public boolean contains(long sequence) {
        int at = words.find(sequence / Long.SIZE);
        return at != LongTable.NONE && (words.get(at, 1) & bit(sequence)) != 0;
    }

    /** The lowest sequence above this one, or 0. */
    public long after(long sequence) {
        long word = sequence / Long.SIZE;
        for (int at = words.ceiling(word); at != LongTable.NONE; at = words.next(at)) {
            long above = words.get(at, 0) == word ? -bit(sequence) << 1 : -1;
            long bits = words.get(at, 1) & above;
            if (bits != 0) {
                return lowest(at, bits);
            }
        }
        return 0;
    }

    /** The sequences in ascending order. */
    public LongStream stream() {
        return IntStream.iterate(words.first(), at -> at != LongTable.NONE, words::next)
                .asLongStream()
                .mapMulti((position, sink) -> {
                    int at = (int) position;
                    for (long bits = words.get(at, 1); bits != 0; bits &= bits - 1) {
                        sink.accept(lowest(at, bits));
                    }
                });
    }

    private long lowest(int at, long bits) {
        return words.get(at, 0) * Long.SIZE + Long.numberOfTrailingZeros(bits);
    }

    private static long bit(long sequence) {
        return 1L << (sequence % Long.SIZE);
    }
}
