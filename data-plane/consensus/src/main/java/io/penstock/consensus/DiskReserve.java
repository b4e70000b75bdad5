package io.penstock.consensus;

/** The part of a node's disk that messages must leave free. Any thread; nothing here waits. */
public interface DiskReserve {
    /** The size of the reserve in bytes. */
    long reserve();

    /** An estimate of the bytes that are free now. */
    long freeNow();

    /** Whether the disk has reached the reserve, and has not had clearly more room since. */
    boolean full();
}
