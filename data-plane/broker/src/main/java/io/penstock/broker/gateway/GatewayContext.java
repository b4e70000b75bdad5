package io.penstock.broker.gateway;

import io.netty.channel.EventLoop;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.routing.Routers;
import io.penstock.broker.transport.Lanes;
import io.vertx.core.internal.VertxInternal;

/** What the gateway connections of one broker share. */
record GatewayContext(
        NodeState node,
        VertxInternal vertx,
        Routers routers,
        LocalRegistry registry,
        GatewayCounters counters,
        OldNodes oldNodes) {

    GatewayOptions options() {
        return node.options().gateway();
    }

    Lanes lanes() {
        return routers.lanes();
    }

    /** The loop on which connections are listed and dialled. */
    EventLoop home() {
        return lanes().loops().getFirst().loop;
    }
}
