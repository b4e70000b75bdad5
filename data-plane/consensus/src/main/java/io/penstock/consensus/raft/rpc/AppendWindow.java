package io.penstock.consensus.raft.rpc;

import com.alipay.sofa.jraft.option.RaftOptions;
import java.util.concurrent.atomic.AtomicLong;

/**
 * SOFAJRaft's options for one group, with a pipeline depth that follows the bytes in flight. SOFAJRaft limits appends by
 * number only and keeps a copy of each until it is answered, which for large entries is hundreds of megabytes a follower.
 * While the node is above its budget, the groups that hold much of it get a short pipeline. Thread-safe.
 */
public final class AppendWindow extends RaftOptions {
    static final int SHORT_PIPELINE = 2;

    /** A group with less in flight keeps its full pipeline, whatever the others hold. */
    static final long OWN_BYTES = 512 << 10;

    /** Bytes in flight to followers that catch up. Other groups' appends wait behind them on the link. */
    static final long MAX_CATCH_UP_BYTES = 4 << 20;

    private final AtomicLong catchUpBytes = new AtomicLong();
    private final AtomicLong nodeBytes;
    private final long nodeBudget;
    private final AtomicLong bytes = new AtomicLong();

    /** @param nodeBytes the bytes in flight of all groups of the node */
    public AppendWindow(AtomicLong nodeBytes, long nodeBudget) {
        this.nodeBytes = nodeBytes;
        this.nodeBudget = nodeBudget;
    }

    /** Counts bytes that were sent, or with a negative number, that were answered or given up. */
    void add(long change, boolean catchingUp) {
        if (catchingUp) {
            catchUpBytes.addAndGet(change);
        }
        if (change != 0) {
            bytes.addAndGet(change);
            nodeBytes.addAndGet(change);
        }
    }

    @Override
    public int getMaxReplicatorInflightMsgs() {
        return (bytes.get() > OWN_BYTES && nodeBytes.get() > nodeBudget) || catchUpBytes.get() > MAX_CATCH_UP_BYTES
                ? SHORT_PIPELINE
                : super.getMaxReplicatorInflightMsgs();
    }
}
