package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.broker.ConfigCodec.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The codecs of stream, consumer and bucket configurations. Their fields come from the API document. */
public final class Configs {
    public static final ConfigCodec STREAM;
    public static final ConfigCodec CONSUMER;
    public static final ConfigCodec KV_BUCKET;
    public static final ConfigCodec OBJECT_BUCKET;
    public static final ManagedFields STREAM_MANAGED;
    public static final ManagedFields CONSUMER_MANAGED;
    public static final ManagedFields KV_MANAGED;
    public static final ManagedFields OBJECT_MANAGED;

    static {
        JsonNode document = readDocument();
        STREAM = new ConfigCodec(settings(document, "StreamCreate"));
        KV_BUCKET = new ConfigCodec(settings(document, "KvBucketCreate"));
        OBJECT_BUCKET = new ConfigCodec(settings(document, "ObjectBucketCreate"));
        Map<String, Kind> consumer = settings(document, "ConsumerCreate");
        consumer.put("durable_name", new Kind.Text(List.of()));
        CONSUMER = new ConfigCodec(consumer);
        STREAM_MANAGED = managed(document, "StreamCreate", Map.of());
        CONSUMER_MANAGED = managed(document, "ConsumerCreate", Map.of());
        KV_MANAGED = managed(
                document,
                "KvBucketCreate",
                Map.of(
                        "ttl",
                        "max_age",
                        "history",
                        "max_msgs_per_subject",
                        "max_value_size",
                        "max_msg_size",
                        "limit_marker_ttl",
                        "subject_delete_marker_ttl"));
        OBJECT_MANAGED = managed(document, "ObjectBucketCreate", Map.of("ttl", "max_age"));
    }

    private Configs() {}

    static JsonNode readDocument() {
        try (InputStream in = Configs.class.getResourceAsStream("/openapi/openapi.json")) {
            return new ObjectMapper().readTree(in);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** A declaration cannot change a fixed field, a pause or the deletion protection, so those are never managed. */
    private static ManagedFields managed(JsonNode document, String schema, Map<String, String> brokerNames) {
        return new ManagedFields(
                document.requiredAt("/components/schemas/" + schema + "/properties")
                        .propertyStream()
                        .filter(field -> !"never"
                                .equals(field.getValue().path("x-change").asText()))
                        .map(Map.Entry::getKey)
                        .filter(name -> !List.of(ManagedFields.FIELD, "pause_until", "deletion_protection")
                                .contains(name))
                        .collect(Collectors.toSet()),
                brokerNames);
    }

    private static Map<String, Kind> settings(JsonNode document, String schema) {
        Map<String, Kind> fields = fields(document, document.requiredAt("/components/schemas/" + schema));
        // The broker keeps this flag in the metadata, so callers take it out of the body first.
        fields.remove("deletion_protection");
        return fields;
    }

    private static Map<String, Kind> fields(JsonNode document, JsonNode schema) {
        Map<String, Kind> fields = new HashMap<>();
        schema.required("properties").forEachEntry((name, property) -> fields.put(name, kind(document, property)));
        return fields;
    }

    private static Kind kind(JsonNode document, JsonNode schema) {
        if (schema.has("$ref")) {
            return kind(
                    document, document.requiredAt(schema.get("$ref").asText().substring(1)));
        }
        return switch (schema.path("type").asText()) {
            case "boolean" -> new Kind.Flag();
            case "integer" ->
                new Kind.Whole(schema.path(schema.has("minimum") ? "minimum" : "x-minimum")
                        .asLong());
            case "string" -> textKind(schema);
            case "array" -> new Kind.Many(kind(document, schema.required("items")));
            case "object" ->
                schema.has("properties")
                        ? new Kind.Group(new ConfigCodec(fields(document, schema)))
                        : new Kind.TextMap();
            default -> throw new IllegalStateException("a configuration field has an unsupported type: " + schema);
        };
    }

    private static Kind textKind(JsonNode schema) {
        return switch (schema.path("format").asText()) {
            case "duration-go" -> new Kind.Span();
            case "uint64" -> new Kind.Sequence();
            case "date-time" -> new Kind.Time();
            default ->
                new Kind.Text(
                        schema.path("enum").valueStream().map(JsonNode::asText).toList());
        };
    }
}
