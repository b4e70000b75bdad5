package io.penstock.broker.remote;

import io.penstock.broker.route.GatewayGossip;
import io.penstock.broker.routing.RemoteServer;
import java.util.List;

/** The gateways of this node as its routes use them. */
public interface RegionLinks {
    /** Where messages for the region of this name go; from any thread. */
    RemoteServer region(String name);

    /** What the other nodes of the cluster say of gateways now; on the first event loop. */
    void peersChanged(List<GatewayGossip> peers);
}
