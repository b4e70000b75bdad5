package io.penstock.accountservice.sync;

import java.util.List;

/**
 * What one node can hold, what its replicas reserve by {@code max_bytes}, and what they use.
 *
 * @param storageByPlan null if the node has seen no account on a free plan; so is {@code memoryByPlan}
 */
public record NodeCapacity(
        String name,
        List<String> tags,
        long storageBytes,
        long storageReservedBytes,
        long storageUsedBytes,
        long memoryBytes,
        long memoryReservedBytes,
        long memoryUsedBytes,
        long connections,
        ByPlan storageByPlan,
        ByPlan memoryByPlan) {
    /** @param availableBytes what paying accounts can still reserve */
    public record ByPlan(
            long availableBytes,
            long payingReservedBytes,
            long payingUsedBytes,
            long freeLimitBytes,
            long freeReservedBytes,
            long freeUsedBytes) {}
}
