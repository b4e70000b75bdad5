package io.penstock.jetstream.host;

import java.util.concurrent.CompletableFuture;

/** The cluster's metadata at work on this node. */
public interface ClusterMember {
    /**
     * Begins. On the control loop.
     *
     * @return completes when the groups that this node has on its disk are open, or fails when one cannot be opened
     */
    CompletableFuture<Void> start();

    /** The streams of the metadata. */
    OwnStreams streams();

    /** Ends, before the groups do. On the control loop. */
    void stop();

    /** Has the metadata's log let go of what it can: the journal has grown too long. Any thread. */
    void checkpoint();

    /** Lets others lead everything this node leads, as far as they can; completes when done. Any thread. */
    CompletableFuture<Void> handOver();
}
