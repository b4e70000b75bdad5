package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.protocol.jetstream.ServerNotes;
import io.penstock.support.problem.ProblemException;
import java.util.List;

/** Turns a description of a stream into the body that creates one: our own answer, or the JSON of the nats CLI. Pure. */
final class StreamDocuments {
    /** Any of these marks a body as our own answer. */
    private static final List<String> OF_AN_ANSWER = List.of("account_id", "state", "created_at", "etag");

    private static final List<String> ALSO_READ_ONLY =
            List.of("cluster", "status", "region", "conflicts", "superseded_by", "former_names", "failover");

    private static final List<String> DURATIONS = List.of(
            "/max_age", "/duplicate_window", "/subject_delete_marker_ttl", "/consumer_limits/inactive_threshold");

    private static final long NANOS_A_SECOND = 1_000_000_000;

    private StreamDocuments() {}

    /** Any other body is returned as it is. */
    static ObjectNode settings(ObjectNode body) {
        if (body.get("config") instanceof ObjectNode config) {
            for (String field : List.of("name", "subjects")) {
                if (body.has(field)) {
                    throw ProblemException.invalid(
                            field, "beside `config` it would have no effect; set config." + field);
                }
            }
            return fromBroker(config, true);
        }
        if (OF_AN_ANSWER.stream().anyMatch(body::has)) {
            return withoutServerNotes(body.deepCopy().remove(OF_AN_ANSWER).remove(ALSO_READ_ONLY));
        }
        boolean nanoseconds = DURATIONS.stream().anyMatch(path -> body.at(path).isNumber());
        JsonNode metadata = body.path("metadata");
        // The broker's lists have only the second key.
        return nanoseconds
                ? fromBroker(body, metadata.has("_nats.level") || metadata.has(ServerNotes.REQUIRED_LEVEL))
                : body;
    }

    /** A person may have meant seconds or milliseconds, so only a server's own durations may have parts of a second. */
    private static ObjectNode fromBroker(ObjectNode config, boolean writtenByServer) {
        for (String path : DURATIONS) {
            JsonNode span = config.at(path);
            boolean whole = span.isIntegralNumber() && span.canConvertToLong() && span.asLong() >= 0;
            if (span.isNumber() && !(whole && (writtenByServer || span.asLong() % NANOS_A_SECOND == 0))) {
                throw ProblemException.invalid(
                        path.substring(1).replace('/', '.'),
                        "a duration such as \"90s\" or \"72h\", or whole seconds in nanoseconds as the nats CLI writes them");
            }
        }
        ObjectNode out = withoutServerNotes(Views.streamConfig(config));
        if (config.has("managed_fields")) {
            out.set("managed_fields", config.get("managed_fields"));
        } else if (out.path("managed_fields").isEmpty()) {
            out.remove("managed_fields");
        }
        if (MetadataFlag.DELETION_PROTECTION.isSet(config) && !config.has("deletion_protection")) {
            out.put("deletion_protection", true);
        }
        return out;
    }

    /** The server writes these keys anew. */
    private static ObjectNode withoutServerNotes(ObjectNode config) {
        if (config.get("metadata") instanceof ObjectNode metadata) {
            // A mirror that has only inherited the setting is a backup, and so is its copy.
            if (metadata.has(ServerNotes.REQUIRED_LEVEL) && !metadata.has(ServerNotes.MIRROR_FOLLOWS)) {
                config.remove("mirror_direct");
            }
            metadata.properties().removeIf(entry -> entry.getKey().startsWith("_nats."));
            if (metadata.isEmpty()) {
                config.remove("metadata");
            }
        }
        return config;
    }
}
