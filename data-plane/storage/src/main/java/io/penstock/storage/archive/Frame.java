package io.penstock.storage.archive;

import io.penstock.storage.NotCachedException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.segment.RecordFormat;

/** The decoded records of one frame. Thread-safe. */
final class Frame {
    private final int[] positions;

    /** Null once the frame is retired. */
    private byte[] records;

    Frame(byte[] records, int count) {
        this.records = records;
        this.positions = new int[count];
        for (int i = 1; i < count; i++) {
            positions[i] = positions[i - 1] + RecordFormat.length(records, positions[i - 1]);
        }
    }

    /** Hands the buffer to another frame. A reader that still holds this one gets a cache miss. */
    synchronized byte[] retire() {
        byte[] buffer = records;
        records = null;
        return buffer;
    }

    /** The first message at or after the sequence, or null. */
    synchronized StoredMessage ceiling(long sequence) {
        if (records == null) {
            throw new NotCachedException(sequence);
        }
        int low = 0;
        int high = positions.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (RecordFormat.sequence(records, positions[middle]) < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < positions.length ? RecordFormat.message(records, positions[low]) : null;
    }
}
