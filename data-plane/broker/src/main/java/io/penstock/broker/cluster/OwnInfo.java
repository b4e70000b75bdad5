package io.penstock.broker.cluster;

import io.penstock.broker.node.BrokerNode;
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
    static RouteInfo of(BrokerNode engine, InetSocketAddress bound, boolean lameDuck) {
        BrokerOptions options = engine.options();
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
        dedicated.add(engine.registry().system().name());
        return new RouteInfo(
                engine.describe(),
                host,
                port,
                "",
                engine.identity().cluster() == null,
                cluster.user() != null,
                cluster.tls() != null,
                options.maxPayload(),
                silent ? List.of() : ClientUrls.own(options, engine.clientAddress()),
                silent ? List.of() : ClientUrls.ownWebSocket(options, engine.webSocketAddress()),
                cluster.poolSize(),
                -1,
                dedicated,
                cluster.compression(),
                cluster.permissions(),
                lameDuck);
    }
}
