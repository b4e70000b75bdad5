package io.penstock.storage;

/**
 * A prefetch that waits for the object store, so it must not run on a disk reader. {@link #run} never throws. Even
 * without a failure the message may be missing from a full cache; the caller then prefetches again.
 */
public interface RemoteRead extends Runnable {
    /** Why {@link #run} failed, or null. */
    ReadFailedException failure();

    /** Unpins the fetched message. Required after every {@link #run}, once it is loaded or no longer wanted. Any thread. */
    void release();
}
