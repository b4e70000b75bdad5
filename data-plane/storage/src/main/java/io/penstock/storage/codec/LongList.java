package io.penstock.storage.codec;

import java.util.Arrays;

/** A growing array. */
public final class LongList {
    private long[] values = new long[64];
    private int size;

    public void add(long value) {
        if (size == values.length) {
            values = Arrays.copyOf(values, size * 2);
        }
        values[size++] = value;
    }

    public void clear() {
        size = 0;
    }

    public long get(int at) {
        return values[at];
    }

    public int size() {
        return size;
    }

    public long[] toArray() {
        return Arrays.copyOf(values, size);
    }

    public long[] sorted() {
        long[] array = toArray();
        Arrays.sort(array);
        return array;
    }
}
