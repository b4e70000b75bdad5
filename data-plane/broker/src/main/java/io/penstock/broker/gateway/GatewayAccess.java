package io.penstock.broker.gateway;

import io.netty.util.NetUtil;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.RemoteGateway;
import io.penstock.broker.remote.Greeting;
import io.penstock.broker.route.NodeTls;
import io.penstock.broker.route.RouteAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The options together with the certificates that they name, so that no greeting during a reload mixes old and new.
 *
 * @param tls null for connections in the clear
 * @param remoteTls the certificates of the remotes that have their own
 */
record GatewayAccess(GatewayOptions options, NodeTls tls, Map<String, NodeTls> remoteTls) {

    /** @throws IllegalArgumentException naming the files that cannot be used */
    static GatewayAccess of(GatewayOptions options) {
        Map<String, NodeTls> remoteTls = new HashMap<>();
        for (RemoteGateway remote : options.remotes()) {
            if (remote.tls() != null) {
                remoteTls.put(remote.name(), NodeTls.of(options.forDialling(remote.name())));
            }
        }
        return new GatewayAccess(options, NodeTls.of(options), remoteTls);
    }

    /** The ways to dial a region: its configured addresses, and those learnt from others as {@code host:port}. */
    List<Outbound.Target> targets(String region, Collection<String> learnt) {
        RemoteGateway remote = options.remote(region);
        List<RouteAddress> configured = remote == null ? List.of() : remote.urls();
        NodeTls dialling = remoteTls.getOrDefault(region, tls);
        Map<String, Outbound.Target> targets = new LinkedHashMap<>();
        for (RouteAddress address : configured) {
            targets.put(
                    address.hostPort(),
                    new Outbound.Target(region, withSecret(address, configured), dialling, address.host()));
        }
        for (String url : learnt) {
            RouteAddress address = parse(url);
            if (address != null) {
                targets.putIfAbsent(
                        address.hostPort(),
                        new Outbound.Target(
                                region, withSecret(address, configured), dialling, tlsName(address, configured)));
            }
        }
        return new ArrayList<>(targets.values());
    }

    /** Null for what is no address; the other addresses of the region are still dialled. */
    private static RouteAddress parse(String hostPort) {
        try {
            RouteAddress address = RouteAddress.parseGateway("nats://" + hostPort);
            return address.port() > 65_535 ? null : address;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** An address without a user borrows that of the region's other addresses, or else this node's own. */
    private RouteAddress withSecret(RouteAddress address, List<RouteAddress> configured) {
        if (address.user() != null) {
            return address;
        }
        return configured.stream()
                .filter(other -> other.user() != null)
                .findFirst()
                .map(other -> new RouteAddress(address.host(), address.port(), other.user(), other.password()))
                .orElseGet(() ->
                        new RouteAddress(address.host(), address.port(), options.user(), Greeting.dialSecret(options)));
    }

    /** Nodes often tell their IP addresses, while their certificates have the name that the configuration dials. */
    private static String tlsName(RouteAddress learnt, List<RouteAddress> configured) {
        if (!isIp(learnt.host())) {
            return learnt.host();
        }
        return configured.stream()
                .map(RouteAddress::host)
                .filter(host -> !isIp(host))
                .findFirst()
                .orElse(learnt.host());
    }

    private static boolean isIp(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }
}
