package io.penstock.server.memory;

import io.netty.util.internal.PlatformDependent;

/**
 * Divides the memory that the launcher gave the JVM into budgets. All figures are bytes. About a third of the heap has
 * no budget: it holds the server's own objects, messages on their way, and garbage.
 *
 * @param limit of the container or machine; 0 when the server was not started by its launcher
 * @param heap the largest Java heap
 * @param direct the most memory for socket and file buffers
 */
public record MemoryPlan(long limit, long heap, long direct) {
    private static final long MIB = 1 << 20;

    /** Below this limit the JVM's own needs leave too little for the smallest heap. */
    private static final long SMALLEST_LIMIT = 320 * MIB;

    /** Caches and buffers get a larger share of this much heap than of the rest. */
    private static final long SMALL_HEAP = 256 * MIB;

    private static final long HEAP_PER_LOOP = 64 * MIB;

    public static MemoryPlan ofThisProcess() {
        return new MemoryPlan(
                Long.getLong("penstock.memoryLimit", 0),
                Runtime.getRuntime().maxMemory(),
                PlatformDependent.maxDirectMemory());
    }

    /** Heap for memory streams, consumers, message ids and pending sets. */
    public long jetStream() {
        return share(36, 52);
    }

    /** Heap for the cached pages of file streams' indexes. */
    public long index() {
        return share(12, 8);
    }

    /** Heap for archived messages. The cache also borrows from the unused part of {@link #jetStream}. */
    public long archiveCache() {
        return share(4, 2);
    }

    /** Heap for connections and subscriptions. The broker takes half as much again for its caches. */
    public long subscriptions() {
        return share(8, 4);
    }

    /** Heap for messages that have arrived in part, and for input that waits. */
    public long input() {
        return share(5, 2);
    }

    /** Direct memory for output that clients have not read. Buffers are rarely full, hence only half. */
    public long pendingOutput() {
        return direct / 2;
    }

    /** The {@code max_mem} of a configuration that sets none. */
    public long memoryStreams() {
        return jetStream() / 4 * 3;
    }

    /** Each loop keeps buffers of a few MiB, so a small heap on many cores gets fewer loops than {@code wanted}. */
    public int loops(int wanted) {
        return (int) Math.min(wanted, Math.max(4, heap / HEAP_PER_LOOP));
    }

    /** Why the process may outgrow its limit, or null. */
    public String warning() {
        if (limit > 0 && limit < SMALLEST_LIMIT) {
            return "The memory limit of " + mebibytes(limit) + " is too small; the server needs "
                    + mebibytes(SMALLEST_LIMIT);
        }
        if (limit > 0 && heap + direct > limit) {
            return "Heap and direct memory may grow to " + mebibytes(heap + direct) + ", beyond the memory limit of "
                    + mebibytes(limit) + "; lower -Xmx or leave it out";
        }
        return null;
    }

    /** One line for the log. */
    public String describe() {
        return "Memory: " + (limit > 0 ? "limit " + mebibytes(limit) + "; " : "")
                + "heap " + mebibytes(heap)
                + " (JetStream " + mebibytes(jetStream())
                + ", index " + mebibytes(index())
                + ", archive cache " + mebibytes(archiveCache())
                + ", subscriptions " + mebibytes(subscriptions())
                + ", input " + mebibytes(input())
                + "); direct " + mebibytes(direct)
                + " (pending output " + mebibytes(pendingOutput()) + ")";
    }

    private long share(int percentOfSmallHeap, int percentOfRest) {
        long small = Math.min(heap, SMALL_HEAP);
        return small / 100 * percentOfSmallHeap + (heap - small) / 100 * percentOfRest;
    }

    private static String mebibytes(long bytes) {
        return bytes / MIB + " MiB";
    }
}
