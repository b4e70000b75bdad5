package io.penstock.jetstream.group;

import io.penstock.consensus.ReplicatedLog;
import java.util.concurrent.CompletionStage;

/** The replicas of groups on this node and the others, asked one node at a time. Any thread. */
public interface PeerRequests {
    /** Sends an encoded {@link PeerQuestion}. Completes on any thread; fails when the node does not answer in time. */
    CompletionStage<byte[]> ask(String node, byte[] request);

    /** This node's replica of a replicated group, or null. Only the calls that are safe from any thread may be used. */
    ReplicatedLog localLog(String group);
}
