package io.penstock.broker.cluster;

import io.penstock.broker.route.RouteInfo;
import java.util.List;
import java.util.function.Function;

/**
 * Where clients are told that they can connect: this node first, each address once.
 *
 * @param clients {@code host:port} for TCP and TLS
 * @param webSockets {@code host:port} for WebSocket
 * @param leaves {@code host:port} for leaf nodes
 */
public record ConnectUrls(List<String> clients, List<String> webSockets, List<String> leaves) {
    static final ConnectUrls NONE = new ConnectUrls(List.of(), List.of(), List.of());

    /** @param nodes what this node says of itself, then what the others do */
    static ConnectUrls of(List<RouteInfo> nodes) {
        return new ConnectUrls(
                all(nodes, RouteInfo::clientUrls),
                all(nodes, RouteInfo::webSocketUrls),
                all(nodes, RouteInfo::leafUrls));
    }

    private static List<String> all(List<RouteInfo> nodes, Function<RouteInfo, List<String>> urls) {
        return nodes.stream().map(urls).flatMap(List::stream).distinct().toList();
    }
}
