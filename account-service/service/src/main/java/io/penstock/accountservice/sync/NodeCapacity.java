package io.penstock.accountservice.sync;

import java.util.List;

/** What one node can hold, what its replicas reserve by {@code max_bytes}, and what they use. */
public record NodeCapacity(
        String name,
        List<String> tags,
        long storageBytes,
        long storageReservedBytes,
        long storageUsedBytes,
        long memoryBytes,
        long memoryReservedBytes,
        long memoryUsedBytes,
        long connections) {}
