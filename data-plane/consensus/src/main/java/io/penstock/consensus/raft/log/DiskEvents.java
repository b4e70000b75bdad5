package io.penstock.consensus.raft.log;

/** Receives the disk faults of one group; any thread. */
public interface DiskEvents {
    /** The process must not go on. */
    void fatal(String reason);

    /** The disk takes nothing of the group for now. */
    void diskRefuses();
}
