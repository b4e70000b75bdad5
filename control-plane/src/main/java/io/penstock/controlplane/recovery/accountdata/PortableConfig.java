package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.protocol.jetstream.ServerNotes;
import java.util.List;
import java.util.stream.Stream;

/** Reads and cleans the configuration of a stream that changes its account. Pure. */
final class PortableConfig {
    private static final List<String> MARKS =
            List.of(FailoverMetadata.ENABLED, StreamInfo.RESTORED_FROM, "penstock.deleted");

    private PortableConfig() {}

    /** A copy without the metadata that the service keeps about this very stream. */
    static ObjectNode of(JsonNode config, String name) {
        ObjectNode out = config.<ObjectNode>deepCopy().put("name", name);
        ObjectNode metadata = out.get("metadata") instanceof ObjectNode given ? given : out.putObject("metadata");
        metadata.properties().removeIf(entry -> ServerNotes.isWrittenAnew(entry.getKey()));
        metadata.remove(FailoverMetadata.INTERNAL).remove(MARKS);
        return out;
    }

    /** The mirror and the sources that lie in the stream's own account. */
    static Stream<ObjectNode> localOrigins(JsonNode config) {
        return origins(config).filter(origin -> !isExternal(origin));
    }

    static Stream<ObjectNode> externalOrigins(JsonNode config) {
        return origins(config).filter(PortableConfig::isExternal);
    }

    private static Stream<ObjectNode> origins(JsonNode config) {
        return Stream.concat(
                        Stream.of(config.path("mirror")), config.path("sources").valueStream())
                .filter(JsonNode::isObject)
                .map(ObjectNode.class::cast);
    }

    private static boolean isExternal(JsonNode origin) {
        return !origin.at("/external/api").asText().isEmpty();
    }
}
