package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.Views;

/** Identifies the configuration that a finding was made for. */
final class Basis {
    private Basis() {}

    /** The broker's own metadata is left out: it differs between a list and an info request. */
    static String of(JsonNode info) {
        ObjectNode compared = JsonNodeFactory.instance.objectNode();
        compared.put("created", info.path("created").asText());
        if (info.path("config") instanceof ObjectNode config) {
            ObjectNode copy = config.deepCopy();
            copy.withObjectProperty("metadata")
                    .properties()
                    .removeIf(entry -> entry.getKey().startsWith("_nats."));
            compared.set("config", copy);
        }
        return Views.etag(new StreamInfo(compared), false);
    }
}
