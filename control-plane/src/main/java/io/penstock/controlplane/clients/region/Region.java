package io.penstock.controlplane.clients.region;

import java.util.List;
import java.util.Optional;

/**
 * One cluster of broker nodes.
 *
 * @param name also the name of its cluster and its gateway
 * @param brokerUrls for the control plane's own calls; tenants are told the other URLs
 */
public record Region(
        String name,
        List<String> clientUrls,
        List<String> websocketUrls,
        List<String> leafUrls,
        List<String> mqttUrls,
        List<String> brokerUrls) {

    /** The address that MQTT devices are given. */
    public Optional<String> mqttUrl() {
        return mqttUrls.stream().findFirst();
    }
}
