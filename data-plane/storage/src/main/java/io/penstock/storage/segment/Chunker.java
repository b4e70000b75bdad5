package io.penstock.storage.segment;

import java.util.Random;

/**
 * Content-defined chunking with a gear hash. A boundary depends on the bytes before it and not on its position, so an
 * insertion or removal changes only the chunks around it. Readers do not depend on where the boundaries are.
 */
final class Chunker {
    private static final long[] GEAR = new Random(1).longs(256).toArray();

    private Chunker() {}

    /** The end of the chunk that begins at {@code from}. Chunks have from half to four times the average size. */
    static int end(byte[] bytes, int from, int averageBytes) {
        int least = averageBytes / 2;
        int limit = from + Math.min(bytes.length - from, 4 * averageBytes);
        long threshold = Long.MAX_VALUE / least;
        long hash = 0;
        for (int at = Math.max(0, from + least - Long.SIZE); at < limit; at++) {
            hash = (hash << 1) + GEAR[bytes[at] & 0xff];
            if (hash >>> 1 < threshold && at - from >= least) {
                return at + 1;
            }
        }
        return limit;
    }
}
