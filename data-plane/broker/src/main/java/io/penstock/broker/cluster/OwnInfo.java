package io.penstock.broker.cluster;

import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.RouteInfo;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What this node says of itself on its routes. */
final class OwnInfo {
    private OwnInfo() {}

    /** @param bound address of the route listener, null before it is open */
    static RouteInfo of(ClusterContext context, InetSocketAddress bound, boolean lameDuck) {
        BrokerOptions options = context.options();
        ClusterOptions cluster = options.cluster();
        String host = cluster.host();
        int port = bound == null ? cluster.port() : bound.getPort();
        if (cluster.advertise() != null) {
            int colon = cluster.advertise().lastIndexOf(':');
            boolean hasPort = colon > cluster.advertise().lastIndexOf(']');
            host = hasPort ? cluster.advertise().substring(0, colon) : cluster.advertise();
            port = hasPort ? Integer.parseInt(cluster.advertise().substring(colon + 1)) : port;
        }
        boolean silent = cluster.noAdvertise() || lameDuck;
        Set<String> dedicated = new TreeSet<>(cluster.accounts());
        dedicated.add(context.registry().system().name());
        return new RouteInfo(
                context.node().describe(),
                host,
                port,
                "",
                context.identity().cluster() == null,
                cluster.user() != null,
                cluster.tls() != null,
                options.maxPayload(),
                silent ? List.of() : ClientUrls.own(options, context.node().clientAddress()),
                silent
                        ? List.of()
                        : ClientUrls.ownWebSocket(options, context.node().webSocketAddress()),
                cluster.poolSize(),
                -1,
                dedicated,
                cluster.compression(),
                cluster.permissions(),
                lameDuck,
                true,
                lameDuck ? List.of() : context.node().leafUrls(),
                context.node().gateways());
    }
}
