package io.penstock.broker.memory;

import java.util.Map;

/**
 * The broker's budgets at one moment.
 *
 * @param allocationFailures how often direct memory ran out although the budgets held
 */
public record MemoryStats(Map<MemoryKind, Usage> budgets, long allocationFailures) {

    /**
     * One budget, in bytes.
     *
     * @param largestAccount empty when nothing is held
     * @param refusals requests for memory that were refused since the start
     * @param evictions connections that were cut off, or caches that were dropped, since the start
     */
    public record Usage(
            long used, long limit, String largestAccount, long largestBytes, long refusals, long evictions) {}

    public Usage of(MemoryKind kind) {
        return budgets.get(kind);
    }
}
