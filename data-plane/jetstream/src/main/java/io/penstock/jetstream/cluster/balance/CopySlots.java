package io.penstock.jetstream.cluster.balance;

import java.util.HashMap;
import java.util.Map;

/** Counts the copies that each node sends or receives. */
final class CopySlots {
    static final int MAX_LARGE_COPIES = 2;
    static final int MAX_COPIES = 8;
    static final long LARGE_BYTES = 16L << 20;

    private final Map<Node, Integer> all = new HashMap<>();
    private final Map<Node, Integer> large = new HashMap<>();

    boolean free(Node node, long bytes) {
        return all.getOrDefault(node, 0) < MAX_COPIES
                && (bytes < LARGE_BYTES || large.getOrDefault(node, 0) < MAX_LARGE_COPIES);
    }

    void take(Node node, long bytes) {
        all.merge(node, 1, Integer::sum);
        if (bytes >= LARGE_BYTES) {
            large.merge(node, 1, Integer::sum);
        }
    }
}
