package io.penstock.jetstream.config;

/**
 * Bounds of open batches. Atomic ones wait for their commit in the memory of the node that leads their stream.
 *
 * @param maxMessages messages of one batch; default 1,000
 * @param perStream open batches of one stream; default 50
 * @param total open batches of the node; default 1,000
 * @param timeoutNanos how long a batch may rest before it is given up, nanoseconds; default 10 s
 * @param maxBytes bytes of one batch; default 16 MiB
 * @param maxAccountBytes bytes of all batches of one account on the node; default 32 MiB
 * @param maxTotalBytes bytes of all batches of the node; default 64 MiB
 * @param fastPerStream open fast batches of one stream; default 1,000
 * @param fastTotal open fast batches of the node; default 50,000
 */
public record BatchLimits(
        int maxMessages,
        int perStream,
        int total,
        long timeoutNanos,
        long maxBytes,
        long maxAccountBytes,
        long maxTotalBytes,
        int fastPerStream,
        int fastTotal) {
    /** Open fast batches of one account on a node. */
    public static final int FAST_PER_ACCOUNT = 2_000;

    /** The defaults. */
    public static final BatchLimits DEFAULT = of(1_000, 50, 1_000, 10_000_000_000L);

    /** Refuses values that make no sense. */
    public BatchLimits {
        if (maxMessages <= 0 || perStream <= 0 || total <= 0 || timeoutNanos <= 0) {
            throw new IllegalArgumentException("jetstream limits of batches must be above 0: max_msgs " + maxMessages
                    + ", max_inflight_per_stream " + perStream + ", max_inflight_total " + total + ", timeout "
                    + timeoutNanos + " ns");
        }
    }

    /** With the default bounds of fast batches. */
    public BatchLimits(
            int maxMessages,
            int perStream,
            int total,
            long timeoutNanos,
            long maxBytes,
            long maxAccountBytes,
            long maxTotalBytes) {
        this(maxMessages, perStream, total, timeoutNanos, maxBytes, maxAccountBytes, maxTotalBytes, 1_000, 50_000);
    }

    /** These limits with other bounds of fast batches; 0 keeps a bound. */
    public BatchLimits withFast(int newPerStream, int newTotal) {
        return new BatchLimits(
                maxMessages,
                perStream,
                total,
                timeoutNanos,
                maxBytes,
                maxAccountBytes,
                maxTotalBytes,
                newPerStream > 0 ? newPerStream : fastPerStream,
                newTotal > 0 ? newTotal : fastTotal);
    }

    /** These limits, with the default bounds in bytes. */
    public static BatchLimits of(int maxMessages, int perStream, int total, long timeoutNanos) {
        return new BatchLimits(maxMessages, perStream, total, timeoutNanos, 16L << 20, 32L << 20, 64L << 20);
    }
}
