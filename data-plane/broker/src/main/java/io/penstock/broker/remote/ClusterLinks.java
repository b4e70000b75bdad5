package io.penstock.broker.remote;

import io.penstock.broker.routing.RemoteServer;
import java.util.function.Consumer;

/** The routes of this node as its gateways use them. From any thread. */
public interface ClusterLinks {
    /** Tells the other nodes what this one says of itself now. */
    void announce();

    /** Gives {@code action} the route to each other node that carries this account, unless it has permissions. */
    void forEachRoute(String account, Consumer<RemoteServer> action);
}
