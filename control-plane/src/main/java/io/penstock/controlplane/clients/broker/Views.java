package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.support.web.ApiJson;
import io.penstock.support.web.Etags;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Shows what the broker says of streams and consumers in the API's form. Pure. */
public final class Views {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /** The broker writes year 1 where there is no time. */
    private static final Instant NO_TIME = Instant.parse("1970-01-01T00:00:00Z");

    /** How far the broker's clock may be behind ours. */
    private static final Duration SKEW = Duration.ofSeconds(5);

    private Views() {}

    /** Whether the broker made it after a call began; false without one. */
    public static boolean madeSince(JsonNode created, Optional<Instant> began) {
        JsonNode made = time(created);
        return began.isPresent()
                && made.isTextual()
                && !Instant.parse(made.asText()).isBefore(began.get().minus(SKEW));
    }

    public static ObjectNode stream(String accountId, StreamInfo info, boolean deletionProtection) {
        ObjectNode config = streamConfig(info.config());
        ObjectNode out = NODES.objectNode();
        out.put("account_id", accountId);
        out.set("name", config.path("name"));
        out.setAll(config);
        absent(out, "subjects", NODES.arrayNode());
        absent(out, "duplicate_window", TextNode.valueOf("0s"));
        absent(out, "max_age", TextNode.valueOf("0s"));
        out.set("state", streamState(info.state()));
        out.set("created_at", time(info.created()));
        out.set("cluster", cluster(info.cluster()));
        out.put("region", info.region().orElse(null));
        if (info.json().hasNonNull("conflicts")) {
            out.set("conflicts", info.json().get("conflicts"));
        }
        if (info.json().hasNonNull("superseded_by")) {
            out.set("superseded_by", info.json().get("superseded_by"));
        }
        if (!info.formerNames().isEmpty()) {
            info.formerNames().forEach(out.putArray("former_names")::add);
        }
        if (info.json().get("failover") instanceof ObjectNode copying) {
            ObjectNode shown = out.putObject("failover");
            shown.put("consumers", copying.path("consumers").asInt());
            shown.set("copied_at", time(copying.path("copied_at")));
            shown.put(
                    "age_seconds",
                    info.failoverAge().map(age -> age.toMillis() / 1000.0).orElse(null));
            shown.put("exact", copying.path("takes_cuts").asBoolean());
            shown.put("error", info.failoverError().orElse(null));
            copying.path("failed").forEach(shown.putArray("failed")::add);
        }
        out.put("deletion_protection", deletionProtection);
        out.put("etag", etag(info, deletionProtection));
        return out;
    }

    public static ObjectNode streamConfig(JsonNode config) {
        return Configs.STREAM.toApi(
                ArchiveSetting.asFields(MetadataFlag.hidden(Configs.STREAM_MANAGED.asField(config))));
    }

    public static ObjectNode consumer(String accountId, ConsumerInfo info) {
        JsonNode json = info.json();
        ObjectNode out = NODES.objectNode();
        out.put("account_id", accountId);
        out.set("stream_name", json.path("stream_name"));
        out.set("name", json.path("name"));
        ObjectNode shown = consumerConfig(info.config());
        shown.remove("name");
        out.setAll(shown);
        absent(out, "durable_name", NODES.nullNode());
        out.put("type", info.config().hasNonNull("deliver_subject") ? "push" : "pull");
        out.set("created_at", time(info.created()));
        out.set("delivered", pair(json.path("delivered")));
        out.set("ack_floor", pair(json.path("ack_floor")));
        out.put("num_pending", json.path("num_pending").asText("0"));
        out.put("num_ack_pending", info.numAckPending());
        out.put("num_redelivered", info.numRedelivered());
        out.put("num_waiting", info.numWaiting());
        out.put("paused", info.isPaused());
        out.set(
                "pause_remaining",
                json.hasNonNull("pause_remaining")
                        ? TextNode.valueOf(
                                Durations.format(json.get("pause_remaining").asLong()))
                        : NODES.nullNode());
        out.put("push_bound", info.isPushBound());
        if (json.path("standby").asBoolean()) {
            out.put("standby", true);
        }
        out.putArray("priority_groups_state")
                .addAll(json.path("priority_groups")
                        .valueStream()
                        .map(StatusViews::priorityGroup)
                        .toList());
        out.set("cluster", cluster(json.get("cluster")));
        out.put("etag", etag(info));
        return out;
    }

    public static ObjectNode consumerConfig(JsonNode config) {
        return Configs.CONSUMER.toApi(ConsumerMetadata.asFields(Configs.CONSUMER_MANAGED.asField(config)));
    }

    /** Of a stream with our own setting. */
    public static String etag(StreamInfo info, boolean deletionProtection) {
        String content = info.created().asText() + sorted(MetadataFlag.hidden(info.config()));
        return Etags.ofContent(deletionProtection ? content + " protected" : content);
    }

    /** Of the configuration and the birth, not of the messages: a stream that fills has not changed. */
    public static String etag(ConsumerInfo info) {
        return Etags.ofContent(info.created().asText() + sorted(info.config()));
    }

    /** Fields that differ between two configurations in the API's form. */
    public static ArrayNode changes(JsonNode before, JsonNode after) {
        ArrayNode out = NODES.arrayNode();
        TreeMap<String, JsonNode> fields = new TreeMap<>();
        before.properties().forEach(entry -> fields.put(entry.getKey(), entry.getValue()));
        after.properties().forEach(entry -> fields.put(entry.getKey(), entry.getValue()));
        // Every changed field becomes managed, so only a release is a change of its own.
        if (!ManagedFields.releases(before, after)) {
            fields.remove(ManagedFields.FIELD);
        }
        for (String field : fields.keySet()) {
            if (!Objects.equals(before.get(field), after.get(field))) {
                ObjectNode change = out.addObject();
                change.put("field", field);
                change.set("from", Objects.requireNonNullElse(before.get(field), NullNode.instance));
                change.set("to", Objects.requireNonNullElse(after.get(field), NullNode.instance));
            }
        }
        return out;
    }

    public static ObjectNode streamState(JsonNode state) {
        ObjectNode out = NODES.objectNode();
        out.put("messages", state.path("messages").asText("0"));
        out.put("bytes", state.path("bytes").asLong());
        if (state.has("local_bytes") || state.has("archived_bytes")) {
            out.put("local_bytes", state.path("local_bytes").asLong());
            out.put("archived_bytes", state.path("archived_bytes").asLong());
        }
        out.put("first_seq", state.path("first_seq").asText("0"));
        out.put("last_seq", state.path("last_seq").asText("0"));
        out.set("first_time", time(state.path("first_ts")));
        out.set("last_time", time(state.path("last_ts")));
        out.put("num_subjects", state.path("num_subjects").asLong());
        out.put("num_deleted", state.path("num_deleted").asLong());
        out.put("consumer_count", state.path("consumer_count").asLong());
        return out;
    }

    /** Null when there is none. */
    public static JsonNode time(JsonNode broker) {
        try {
            Instant time = OffsetDateTime.parse(broker.asText()).toInstant();
            return time.isBefore(NO_TIME) ? NODES.nullNode() : TextNode.valueOf(ApiJson.format(time));
        } catch (DateTimeParseException notATime) {
            return NODES.nullNode();
        }
    }

    private static ObjectNode pair(JsonNode pair) {
        ObjectNode out = NODES.objectNode();
        out.put("consumer_seq", pair.path("consumer_seq").asText("0"));
        out.put("stream_seq", pair.path("stream_seq").asText("0"));
        out.set("last_active", time(pair.path("last_active")));
        return out;
    }

    /** Null for a single node. */
    public static JsonNode cluster(JsonNode cluster) {
        if (cluster == null || !cluster.isObject()) {
            return NODES.nullNode();
        }
        ObjectNode out = NODES.objectNode();
        for (String field : new String[] {"name", "leader", "raft_group"}) {
            out.set(field, cluster.hasNonNull(field) ? cluster.get(field) : NODES.nullNode());
        }
        if (cluster.at("/desired/origin").has("replicas")) {
            out.set("scaling_from", cluster.at("/desired/origin/replicas"));
        }
        ArrayNode replicas = out.putArray("replicas");
        for (JsonNode peer : cluster.path("replicas")) {
            ObjectNode shown = replicas.addObject();
            shown.set("name", peer.path("name"));
            shown.put("current", peer.path("current").asBoolean());
            shown.put("offline", peer.path("offline").asBoolean());
            shown.put("active", Durations.format(peer.path("active").asLong()));
            shown.put("lag", peer.path("lag").asText("0"));
            if (peer.has("snapshot_percent")) {
                shown.set("snapshot_percent", peer.get("snapshot_percent"));
            }
        }
        return out;
    }

    private static void absent(ObjectNode out, String field, JsonNode value) {
        if (!out.hasNonNull(field)) {
            out.set(field, value);
        }
    }

    private static String sorted(JsonNode node) {
        if (node.isObject()) {
            TreeMap<String, String> fields = new TreeMap<>();
            node.properties().forEach(entry -> fields.put(entry.getKey(), sorted(entry.getValue())));
            return fields.toString();
        }
        return node.toString();
    }
}
