package io.penstock.broker.routing;

import io.penstock.broker.internal.HoldMark;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;
import io.penstock.broker.transport.SocketConnection;

/** A client connection as the router uses it. */
public interface ClientEndpoint extends LinkEnd {

    /** Whether this lane is the connection's own event loop. */
    boolean livesOn(Lane lane);

    /** Whether the client receives its own messages. */
    boolean echoes();

    /** Whether a message may be delivered now; see {@link SocketConnection#takesMore}. */
    boolean takesMore(Lane from, SocketConnection publisher);

    /** Whether a silenced client still gets this message, because it answers what the client sent before. */
    default boolean takesLastAnswer(Envelope message) {
        return false;
    }

    /**
     * Adds a message to the lane's output for this client.
     *
     * @param subject the subject that the client is shown
     */
    void deliver(Lane from, Envelope message, SubscriptionTarget.Client subscription, Slice subject);

    /** Holds the message that is delivered next, if this kind of client can acknowledge it. */
    default void hold(Lane from, RoutingAccount account, String sid, HoldMark mark) {}

    /** A subscription of this client has left its graph; from any thread. */
    void forget(SubscriptionEntry subscription);

    /**
     * A leader has given up this client's pull requests with this reply subject. From any thread.
     *
     * @param node null if it is in another region
     */
    default void pullGivenUp(String sid, String reply, String node) {}

    /** A followed pull request reached nobody. Returns whether the client is to get "no responders". On the client's loop. */
    default boolean pullUnrouted(Envelope request) {
        return true;
    }
}
