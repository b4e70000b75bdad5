package io.penstock.broker.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a node tells of gateways, in the INFO of its routes and of its gateway connections. It names only regions to which
 * the node has a connection, so an address that is gone is not handed round for ever.
 *
 * @param urls {@code host:port} of gateway listeners: on a route the node's own, on a gateway those of its whole cluster
 * @param nodes the nodes of its cluster that have gateways
 * @param regions the addresses of other regions, by name
 * @param heard the regions that have dialled the node and told it what they want
 */
public record GatewayGossip(List<String> urls, int nodes, Map<String, List<String>> regions, Set<String> heard) {
    public static final GatewayGossip NONE = new GatewayGossip(List.of(), 1, Map.of(), Set.of());

    public GatewayGossip {
        urls = List.copyOf(urls);
        regions = Map.copyOf(regions);
        heard = Set.copyOf(heard);
    }

    public void writeTo(ObjectNode info) {
        info.put("gateway_nodes", nodes);
        RouteInfo.list(info, "gateway_urls", urls);
        RouteInfo.list(info, "gateways_heard", new TreeSet<>(heard));
        if (!regions.isEmpty()) {
            ObjectNode others = info.putObject("gateways");
            new TreeMap<>(regions).forEach((name, addresses) -> RouteInfo.list(others, name, addresses));
        }
    }

    /** Null when the INFO has none. */
    public static GatewayGossip read(JsonNode info) {
        if (!info.has("gateway_nodes")) {
            return null;
        }
        Map<String, List<String>> regions = new HashMap<>();
        info.path("gateways")
                .properties()
                .forEach(region -> regions.put(region.getKey(), RouteInfo.texts(region.getValue())));
        return new GatewayGossip(
                RouteInfo.texts(info.path("gateway_urls")),
                Math.max(1, info.path("gateway_nodes").asInt()),
                regions,
                Set.copyOf(RouteInfo.texts(info.path("gateways_heard"))));
    }
}
