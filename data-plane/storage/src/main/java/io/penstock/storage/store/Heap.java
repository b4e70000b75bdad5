package io.penstock.storage.store;

/** What arrays cost on the heap. */
final class Heap {
    private static final long SMALLEST_REGION = 1 << 20;
    private static final long LARGEST_REGION = 32 << 20;
    private static final int REGIONS = 2048;
    private static final int ARRAY_HEADER = 16;

    /** As the G1 collector chooses it. */
    private static final long REGION = Math.clamp(
            2 * Long.highestOneBit(Runtime.getRuntime().maxMemory() / REGIONS - 1), SMALLEST_REGION, LARGEST_REGION);

    private Heap() {}

    /** An array of half a region or more takes whole regions. */
    static long arrayBytes(int length) {
        long bytes = ARRAY_HEADER + (long) length;
        return bytes < REGION / 2 ? bytes : Math.ceilDiv(bytes, REGION) * REGION;
    }
}
