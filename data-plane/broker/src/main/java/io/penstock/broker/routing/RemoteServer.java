package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.transport.Lane;

/** A connection to another server that announces interest and takes messages: a route, a leaf node or a gateway. */
public interface RemoteServer {

    ConnectionKind kind();

    /** The server's name. A message goes to one connection of a name only. */
    String serverName();

    boolean isClosing();

    /** Whether messages of this origin are sent to it at all. */
    boolean takesFrom(Origin origin);

    /** Whether it understands the marks of a {@link QueueRelay}. */
    boolean relaysQueues();

    /** Whether it continues the trace of a message. */
    boolean tracesMessages();

    long connectionId();

    /**
     * Adds a message to the lane's output for this server.
     *
     * @param place the server's place in the delivery plan, by which {@link Envelope#choices} names it
     * @return false when the connection takes no more
     */
    boolean deliver(Lane from, Envelope message, int place);
}
