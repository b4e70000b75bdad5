package io.penstock.broker.gateway;

import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.route.GatewayGossip;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a node makes of all that its gateway connections and the other nodes of its cluster say. It is worked out anew after
 * each change, so it holds nothing that no living connection still says. Pure.
 *
 * @param toCluster what this node tells over its routes
 * @param toRegions what it tells over its gateways
 * @param addresses where other regions can be dialled, by name
 * @param heard the regions whose interest has come to some node of this cluster
 * @param servers nodes of the regions that this node has connections with
 */
record Neighbourhood(
        GatewayGossip toCluster,
        GatewayGossip toRegions,
        Map<String, Set<String>> addresses,
        Set<String> heard,
        int servers) {

    /**
     * @param ownUrls of this node's listener; empty in lame duck mode
     * @param links what the other ends of the open gateway connections say
     * @param peers what the other nodes of the cluster say
     */
    static Neighbourhood of(List<String> ownUrls, List<GatewayInfo> links, List<GatewayGossip> peers) {
        Map<String, Set<String>> addresses = new HashMap<>();
        Map<String, Integer> sizes = new HashMap<>();
        Set<String> heard = new HashSet<>();
        for (GatewayInfo link : links) {
            add(addresses, link.region(), link.gossip().urls());
            sizes.merge(link.region(), link.gossip().nodes(), Math::max);
            if (link.told()) {
                heard.add(link.region());
            }
        }
        Map<String, List<String>> connected = new HashMap<>();
        addresses.forEach((region, urls) -> connected.put(region, List.copyOf(urls)));
        GatewayGossip toCluster = new GatewayGossip(ownUrls, 1 + peers.size(), connected, heard);

        Set<String> clusterUrls = new TreeSet<>(ownUrls);
        for (GatewayGossip peer : peers) {
            clusterUrls.addAll(peer.urls());
            heard.addAll(peer.heard());
            peer.regions().forEach((region, urls) -> add(addresses, region, urls));
        }
        links.forEach(link -> link.gossip().regions().forEach((region, urls) -> add(addresses, region, urls)));
        return new Neighbourhood(
                toCluster,
                new GatewayGossip(List.copyOf(clusterUrls), 1 + peers.size(), connected, Set.of()),
                addresses,
                heard,
                sizes.values().stream().mapToInt(Integer::intValue).sum());
    }

    private static void add(Map<String, Set<String>> addresses, String region, List<String> urls) {
        addresses.computeIfAbsent(region, _ -> new TreeSet<>()).addAll(urls);
    }
}
