package io.penstock.jetstream.state.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.ServerNotes;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;

/**
 * The number of replicas that a NATS client last asked for, which clients read back even if the stream has more. A tool that
 * compares the two would otherwise replace the stream. It is kept in the metadata, and a promoted standby takes it over.
 *
 * <p>Releases up to 0.6.0 showed the real number and their tools were set to match it, so their streams have no such record.
 */
public final class ShownReplicas {
    public static final String KEY = ServerNotes.SHOWN_REPLICAS;
    public static final int NONE = 0;

    private ShownReplicas() {}

    public static int of(StreamConfig config) {
        return parse(config.metadata().get(KEY));
    }

    private static int parse(String value) {
        return value == null || value.length() != 1 ? NONE : Math.max(NONE, Character.digit(value.charAt(0), 10));
    }

    public static StreamConfig set(StreamConfig config, int shown) {
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(KEY, (_, _) -> shown == NONE ? null : Integer.toString(shown));
        return config.toBuilder().metadata(metadata).build();
    }

    /** Changes a stream's info into what a client sees. It never shows more replicas than there are. */
    public static void showTo(JsonNode info) {
        if (info.get("config") instanceof ObjectNode config && config.get("metadata") instanceof ObjectNode metadata) {
            JsonNode value = metadata.remove(KEY);
            int shown = value == null ? NONE : parse(value.asText());
            if (shown != NONE && shown < config.path("num_replicas").asInt()) {
                config.put("num_replicas", shown);
            }
        }
    }
}
