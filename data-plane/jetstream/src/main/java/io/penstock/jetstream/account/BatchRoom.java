package io.penstock.jetstream.account;

/** How many batches are open and what they hold: of one account, or of the node. Any thread. */
public final class BatchRoom {
    /** That of the node; null for that one itself. */
    private final BatchRoom node;

    private final long maxBytes;
    private int open;
    private long bytes;

    /** Open fast batches; the other fields are of atomic ones. */
    private int fast;

    public BatchRoom(BatchRoom node, long maxBytes) {
        this.node = node;
        this.maxBytes = maxBytes;
    }

    public synchronized void opened() {
        open++;
        if (node != null) {
            node.opened();
        }
    }

    public synchronized void closed() {
        open--;
        if (node != null) {
            node.closed();
        }
    }

    /** Whether there is room for so many bytes. */
    public synchronized boolean admits(long size) {
        return bytes + size <= maxBytes && (node == null || node.admits(size));
    }

    public synchronized void take(long size) {
        bytes += size;
        if (node != null) {
            node.take(size);
        }
    }

    public synchronized void give(long size) {
        take(-size);
    }

    public synchronized void countFast(int change) {
        fast += change;
        if (node != null) {
            node.countFast(change);
        }
    }

    /** How many atomic batches are open and what they hold. */
    @Override
    public synchronized String toString() {
        return open + " batches, " + bytes + " bytes";
    }

    public synchronized int fast() {
        return fast;
    }

    public synchronized int open() {
        return open;
    }

    public synchronized long bytes() {
        return bytes;
    }
}
