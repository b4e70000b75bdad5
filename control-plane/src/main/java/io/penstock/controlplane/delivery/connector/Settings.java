package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Definition;
import java.util.Map;
import java.util.TreeMap;

/**
 * All that a tenant sets on a connector.
 *
 * @param secrets sealed values by name
 */
record Settings(String name, boolean paused, Definition definition, Map<String, String> secrets) {
    Settings with(Map<String, String> sealed) {
        Map<String, String> all = new TreeMap<>(secrets);
        all.putAll(sealed);
        return new Settings(name, paused, definition, all);
    }
}
