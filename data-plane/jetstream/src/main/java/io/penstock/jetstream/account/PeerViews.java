package io.penstock.jetstream.account;

import io.penstock.consensus.Replica;
import io.penstock.protocol.jetstream.NatsHash;
import io.penstock.protocol.jetstream.PeerInfo;

/** Shows replicas the way the API does. */
public final class PeerViews {

    private PeerViews() {}

    /** A replica as an answer shows it. */
    public static PeerInfo of(Replica replica) {
        // One that does not vote yet does not count: whoever waits for it must not take another away.
        return new PeerInfo(
                replica.node(),
                replica.voter() && replica.current() && !replica.offline(),
                replica.offline(),
                Math.max(0, replica.lastSeenNanos()),
                Math.max(0, replica.lag()),
                shortName(replica.node()),
                // Not bytes: they would show the size of other accounts' streams in the group.
                replica.snapshot() == null || replica.offline()
                        ? null
                        : replica.snapshot().percent());
    }

    /** The short name of a node that requests and answers use for it. */
    public static String shortName(String node) {
        return NatsHash.of(node);
    }
}
