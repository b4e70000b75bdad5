package io.penstock.broker.cluster;

import io.penstock.broker.route.RouteInfo;
import java.util.Collection;

/** Tells the connected nodes about each other and about this node. On the mesh's thread. */
final class Gossip {
    private final Collection<RemoteNode> nodes;

    /** @param nodes a live view of the connected nodes */
    Gossip(Collection<RemoteNode> nodes) {
        this.nodes = nodes;
    }

    /** Tells a new node of all others, and all others of it. */
    void introduce(RemoteNode fresh) {
        for (RemoteNode other : nodes) {
            if (other != fresh) {
                tell(other, fresh);
                tell(fresh, other);
            }
        }
    }

    void introduceAll() {
        nodes.forEach(this::introduce);
    }

    /** Tells every node what this one says of itself now. */
    void announce(RouteInfo own) {
        byte[] line = own.line();
        nodes.forEach(node -> send(node, line));
    }

    private static void tell(RemoteNode to, RemoteNode about) {
        if (about.address != null) {
            send(to, about.info.asGossip(about.address).line());
        }
    }

    private static void send(RemoteNode to, byte[] line) {
        RouteConnection route = to.at(0);
        if (route != null) {
            route.onLoop(() -> route.session.sendWhenOpen(line));
        }
    }
}
