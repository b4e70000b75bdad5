package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.web.Durations;
import java.util.List;
import java.util.function.UnaryOperator;

/** Shows the broker's status of a stream or consumer in the API's form. Pure. */
public final class StatusViews {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private StatusViews() {}

    static ObjectNode stream(JsonNode status) {
        ObjectNode out = counts(status, "discarded", "refused_without_reply");
        out.set("counted_since", Views.time(status.path("counted_since")));
        out.set("schedules", ifPresent(status.path("schedules"), StatusViews::schedules));
        out.set("mirror", ifPresent(status.path("mirror"), StatusViews::source));
        out.putArray("sources")
                .addAll(status.path("sources")
                        .valueStream()
                        .map(StatusViews::source)
                        .toList());
        return out;
    }

    private static ObjectNode schedules(JsonNode schedules) {
        ObjectNode out = counts(schedules, "count", "failed");
        out.put("error", errorText(schedules));
        return out.set("next_at", Views.time(schedules.path("next")));
    }

    /** The broker gives an error as a sentence or as an API error. */
    private static String errorText(JsonNode status) {
        JsonNode error = status.path("error");
        return (error.isObject() ? error.path("description") : error).textValue();
    }

    private static ObjectNode source(JsonNode source) {
        ObjectNode out = texts(counts(source, "lag"), source, "name", "filter_subject", "state", "stall_reason");
        out.put("error", errorText(source));
        out.set("external", ifPresent(source.path("external"), JsonNode::deepCopy));
        out.put("lag_time", Durations.format(source.path("lag_time").asLong()));
        return out.put("last_seq", source.path("last_sequence").asText("0"));
    }

    public static ObjectNode consumer(JsonNode status) {
        ObjectNode out =
                texts(counts(status, "acks", "naks", "terms", "redeliveries"), status, "stall_reason", "stall_detail");
        out.set("counted_since", Views.time(status.path("counted_since")));
        JsonNode latency = status.path("ack_latency");
        ObjectNode shown = counts(latency, "count");
        for (String field : List.of("p50", "p99", "max")) {
            shown.put(field, Durations.format(latency.path(field).asLong()));
        }
        out.set("ack_latency", shown);
        out.putArray("keys")
                .addAll(status.path("keys").valueStream().map(StatusViews::key).toList());
        out.set("dead_letters", ifPresent(status.path("dead_letters"), StatusViews::deadLetters));
        return out.set("redrive", ifPresent(status.path("redrive"), StatusViews::redrive));
    }

    private static ObjectNode key(JsonNode key) {
        ObjectNode out =
                JsonNodeFactory.instance.objectNode().put("key", key.path("key").asText());
        List.of("waiting", "running", "retrying")
                .forEach(field -> out.put(field, key.path(field).asLong()));
        return out;
    }

    private static ObjectNode deadLetters(JsonNode letters) {
        return texts(counts(letters, "stored", "removed"), letters, "error")
                .put("waiting", letters.path("waiting").asLong());
    }

    public static ObjectNode redrive(JsonNode redrive) {
        ObjectNode out = texts(counts(redrive, "total", "done", "skipped"), redrive, "state", "subject", "error");
        out.set("rate", redrive.path("rate").asLong() > 0 ? redrive.get("rate") : null);
        return out.set("started_at", Views.time(redrive.path("started_at")));
    }

    public static ObjectNode pending(JsonNode message) {
        ObjectNode out = texts(counts(message, "stream_seq", "consumer_seq"), message, "subject", "state");
        out.put("deliveries", message.path("deliveries").asLong());
        return out.set("delivered_at", Views.time(message.path("delivered_at")));
    }

    static ObjectNode priorityGroup(JsonNode group) {
        return texts(NODES.objectNode(), group, "group", "pinned_client_id")
                .set("pinned_at", Views.time(group.path("pinned_ts")));
    }

    /** The API writes 64-bit counts as strings. */
    private static ObjectNode counts(JsonNode from, String... fields) {
        ObjectNode out = NODES.objectNode();
        for (String field : fields) {
            out.put(field, from.path(field).asText("0"));
        }
        return out;
    }

    /** Copies texts; an empty one becomes null. */
    private static ObjectNode texts(ObjectNode out, JsonNode from, String... fields) {
        for (String field : fields) {
            String text = from.path(field).asText("");
            out.put(field, text.isEmpty() ? null : text);
        }
        return out;
    }

    private static JsonNode ifPresent(JsonNode object, UnaryOperator<JsonNode> view) {
        return object.isObject() ? view.apply(object) : NODES.nullNode();
    }
}
