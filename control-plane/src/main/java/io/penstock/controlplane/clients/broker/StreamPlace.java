package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** What the broker's information about a stream says of regions. Pure. */
public final class StreamPlace {
    private StreamPlace() {}

    /** Empty on a node that has neither a cluster nor a gateway. */
    public static Optional<String> region(JsonNode info) {
        return Optional.ofNullable(info.at("/cluster/name").textValue()).filter(name -> !name.isEmpty());
    }

    /** The other regions that have a stream of the same name, made while they were cut off. */
    public static List<String> namesakes(JsonNode info) {
        return info.path("conflicts")
                .valueStream()
                .filter(conflict -> "name".equals(conflict.path("kind").asText()))
                .map(conflict -> conflict.path("region").asText())
                .toList();
    }
}
