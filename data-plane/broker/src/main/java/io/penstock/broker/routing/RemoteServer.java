package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.Lane;

/** Another node of the cluster, or another region, that announces interest and takes messages. */
public interface RemoteServer {

    ConnectionKind kind();

    /** The name of the node or region. A message goes to one connection of a kind and name only. */
    String serverName();

    boolean isClosing();

    /** Whether messages of this origin are sent to it at all. */
    boolean takesFrom(Origin origin);

    /** Whether a bucket's leader there takes numbered direct gets without leader reads. A node of 0.6.0 does not. */
    default boolean takesBucketGets() {
        return false;
    }

    /** How a trace names the connection. */
    Peer peer();

    long roundTripNanos();

    /** A subscription that stands for it was added (1) or removed (-1); from any thread. */
    default void countInterest(int change) {}

    /**
     * Adds a message to the lane's output for this server.
     *
     * @param place the server's place in the delivery plan, by which {@link Envelope#choices} names it
     * @return false when the connection takes no more
     */
    boolean deliver(Lane from, Envelope message, int place);
}
