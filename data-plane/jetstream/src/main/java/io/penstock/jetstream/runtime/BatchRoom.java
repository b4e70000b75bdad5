package io.penstock.jetstream.runtime;

/** How many batches are open and what they hold: of one account, or of the node. Owned by the loop. */
final class BatchRoom {
    /** That of the node; null for that one itself. */
    private final BatchRoom node;

    private final long maxBytes;
    private int open;
    private long bytes;

    /** Open fast batches; the other fields are of atomic ones. */
    private int fast;

    BatchRoom(BatchRoom node, long maxBytes) {
        this.node = node;
        this.maxBytes = maxBytes;
    }

    void opened() {
        open++;
        if (node != null) {
            node.opened();
        }
    }

    void closed() {
        open--;
        if (node != null) {
            node.closed();
        }
    }

    /** Whether there is room for so many bytes. */
    boolean admits(long size) {
        return bytes + size <= maxBytes && (node == null || node.admits(size));
    }

    void take(long size) {
        bytes += size;
        if (node != null) {
            node.take(size);
        }
    }

    void give(long size) {
        take(-size);
    }

    void countFast(int change) {
        fast += change;
        if (node != null) {
            node.countFast(change);
        }
    }

    int fast() {
        return fast;
    }

    int open() {
        return open;
    }

    long bytes() {
        return bytes;
    }
}
