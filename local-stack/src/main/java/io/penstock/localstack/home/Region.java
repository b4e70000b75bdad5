package io.penstock.localstack.home;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One cluster of the stack.
 *
 * @param name also the name of its cluster and its gateway
 * @param first the place of its first node among the stack's nodes
 */
public record Region(String name, int first, List<NodePorts> nodes) {
    public String clientUrl() {
        return "nats://localhost:" + nodes.getFirst().client();
    }

    public String websocketUrl() {
        return "ws://localhost:" + nodes.getFirst().websocket();
    }

    public String monitorUrl() {
        return "http://localhost:" + nodes.getFirst().monitor();
    }

    public List<String> leafUrls() {
        return nodes.stream()
                .map(node -> "nats-leaf://localhost:" + node.leaf())
                .toList();
    }

    public List<String> mqttUrls() {
        return nodes.stream().map(node -> "mqtt://localhost:" + node.mqtt()).toList();
    }

    /** Every node, for the services: any of them will do. */
    public String brokerUrls() {
        return nodes.stream().map(node -> "nats://127.0.0.1:" + node.client()).collect(Collectors.joining(","));
    }

    /** The environment variable for one of this region's settings, such as {@code BROKER_URLS}. */
    public String variable(String setting) {
        return "PENSTOCK_REGION_" + name.toUpperCase(Locale.ROOT) + "_" + setting;
    }

    public boolean hasNode(int index) {
        return index >= first && index < first + nodes.size();
    }
}
