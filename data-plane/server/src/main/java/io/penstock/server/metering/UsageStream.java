package io.penstock.server.metering;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.server.config.MeteringSettings;
import io.penstock.server.json.Nodes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Creates the usage stream, adjusts it to the configuration, and stores reports in it. */
final class UsageStream {
    static final String NAME = "USAGE";

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final long DEFAULT_BYTES = 1L << 30;

    /** By default the stream reserves at most this part of a node's file storage. */
    private static final int STORAGE_PART = 20;

    private static final int DEFAULT_REPLICAS = 3;

    /**
     * What the defaults depend on.
     *
     * @param nodes nodes with JetStream in the cluster
     * @param storageBytes this node's limit for files; negative for none
     */
    record Surroundings(int nodes, long storageBytes) {}

    private final Requests requests;

    UsageStream(Requests requests) {
        this.requests = requests;
    }

    /**
     * Creates the stream if it is missing, and applies the keys that are set. Without {@code replicas} the stream grows
     * with the cluster to three replicas, and never shrinks.
     */
    void prepare(MeteringSettings settings, Surroundings surroundings) throws StreamException {
        int usual = Math.clamp(surroundings.nodes(), 1, DEFAULT_REPLICAS);
        ObjectNode config = existing();
        if (config == null) {
            config = Nodes.object()
                    .put("name", NAME)
                    .put("description", "Usage reports of the nodes")
                    .put("storage", "file")
                    .put("retention", "workqueue")
                    .put("discard", "new")
                    .put("max_bytes", settings.maxBytes() > 0 ? settings.maxBytes() : defaultBytes(surroundings))
                    .put("num_replicas", settings.replicas() > 0 ? settings.replicas() : usual);
            config.putArray("subjects").add("usage.>");
            create(config);
            return;
        }
        long hasBytes = config.path("max_bytes").asLong();
        int hasReplicas = config.path("num_replicas").asInt();
        // A lower limit would remove reports that billing has not read.
        long bytes = Math.max(hasBytes, settings.maxBytes());
        int replicas = settings.replicas() > 0 ? settings.replicas() : Math.max(hasReplicas, usual);
        if ((settings.maxBytes() > 0 && bytes != hasBytes) || replicas != hasReplicas) {
            api("UPDATE", config.put("max_bytes", bytes).put("num_replicas", replicas));
        }
    }

    private static long defaultBytes(Surroundings surroundings) {
        return surroundings.storageBytes() < 0
                ? DEFAULT_BYTES
                : Math.clamp(surroundings.storageBytes() / STORAGE_PART, MeteringSettings.LEAST_BYTES, DEFAULT_BYTES);
    }

    private ObjectNode existing() throws StreamException {
        try {
            return api("INFO", Nodes.object()).withObjectProperty("config");
        } catch (StreamException e) {
            if (e.code() == JsError.STREAM_NOT_FOUND.code()) {
                return null;
            }
            throw e;
        }
    }

    private void create(ObjectNode config) throws StreamException {
        try {
            api("CREATE", config);
        } catch (StreamException e) {
            // Another node may have been first, with other defaults.
            if (e.code() != JsError.STREAM_NAME_EXIST.code()) {
                throw e;
            }
        }
    }

    private JsonNode api(String verb, ObjectNode body) throws StreamException {
        byte[] payload = body.toString().getBytes(StandardCharsets.UTF_8);
        return requests.ask("$JS.API.STREAM." + verb + "." + NAME, new byte[0], payload, TIMEOUT);
    }

    /** Returns when the stream has acknowledged the report. */
    void store(UsageReport report, Duration timeout) throws StreamException {
        JsonNode ack = requests.ask(report.subject(), report.headers(), report.payload(), timeout);
        if (!ack.path("stream").asText().equals(NAME)) {
            throw new StreamException("the answer to " + report.subject() + " is no acknowledgement of " + NAME);
        }
    }
}
