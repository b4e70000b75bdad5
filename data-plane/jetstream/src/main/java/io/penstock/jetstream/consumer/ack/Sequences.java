package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.state.index.LongTable;

/** A sorted set of sequences that holds no table while it is empty. */
final class Sequences {
    private LongTable rows;

    void add(long sequence) {
        if (rows == null) {
            rows = LongTable.ofWidth(1);
        }
        rows.add(sequence);
    }

    boolean remove(long sequence) {
        if (rows == null || !rows.removeKey(sequence)) {
            return false;
        }
        if (rows.isEmpty()) {
            rows = null;
        }
        return true;
    }

    boolean contains(long sequence) {
        return rows != null && rows.contains(sequence);
    }

    /** The lowest sequence, or 0. */
    long first() {
        return rows == null ? 0 : rows.get(rows.first(), 0);
    }

    /** The lowest sequence from {@code from} on, or 0. */
    long ceiling(long from) {
        return rows == null || rows.get(rows.last(), 0) < from ? 0 : rows.get(rows.ceiling(from), 0);
    }

    int size() {
        return rows == null ? 0 : rows.size();
    }

    long memoryBytes() {
        return rows == null ? 0 : rows.memoryBytes();
    }
}
