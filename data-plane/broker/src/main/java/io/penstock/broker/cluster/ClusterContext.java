package io.penstock.broker.cluster;

import io.penstock.broker.ServerIdentity;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.remote.RegionLinks;
import io.penstock.broker.routing.Routers;
import io.penstock.broker.transport.Lanes;
import io.vertx.core.internal.VertxInternal;

/**
 * What the routes of one broker share.
 *
 * @param urlsChanged is run when the addresses that clients are told have changed
 * @param regions null without gateways
 */
public record ClusterContext(
        NodeState node,
        VertxInternal vertx,
        Routers routers,
        LocalRegistry registry,
        Runnable urlsChanged,
        RegionLinks regions) {

    BrokerOptions options() {
        return node.options();
    }

    ServerIdentity identity() {
        return node.identity();
    }

    Lanes lanes() {
        return routers.lanes();
    }
}
