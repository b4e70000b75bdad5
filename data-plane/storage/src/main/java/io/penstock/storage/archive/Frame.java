package io.penstock.storage.archive;

import io.penstock.storage.StoredMessage;
import io.penstock.storage.segment.RecordFormat;

/** The decoded records of one frame. Immutable. */
final class Frame {
    private final byte[] records;
    private final int[] positions;

    Frame(byte[] records, int count) {
        this.records = records;
        this.positions = new int[count];
        for (int i = 1; i < count; i++) {
            positions[i] = positions[i - 1] + RecordFormat.length(records, positions[i - 1]);
        }
    }

    /** The first message at or after the sequence, or null. */
    StoredMessage ceiling(long sequence) {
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
