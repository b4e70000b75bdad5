package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.problem.ProblemException;

/** Settings that the control plane keeps in a stream's metadata for the broker to enforce. The API hides their keys. Pure. */
public enum MetadataFlag {
    /** The broker refuses to delete the stream. */
    DELETION_PROTECTION("penstock.deletion_protection", "deletion_protection"),
    /** The broker does not raise the stream's one replica to the project's minimum. */
    SINGLE_REPLICA("penstock.single_replica", "num_replicas"),
    /** The broker hides the stream from clients. No field of the API sets it. */
    DELETED("penstock.deleted", null);

    /** The broker's own note on a promoted mirror, which the API hides too. */
    public static final String PROMOTION_KEY = "penstock.promotion";

    private final String key;
    private final String apiField;

    MetadataFlag(String key, String apiField) {
        this.key = key;
        this.apiField = apiField;
    }

    public String key() {
        return key;
    }

    public boolean isSet(JsonNode config) {
        return "true".equals(config.path("metadata").path(key).asText());
    }

    /** A copy of the configuration with the flag set or removed. */
    public ObjectNode set(JsonNode config, boolean value) {
        ObjectNode out = config.deepCopy();
        if (value) {
            out.withObjectProperty("metadata").put(key, "true");
        } else {
            remove(out, key);
        }
        return out;
    }

    static void remove(ObjectNode config, String key) {
        if (config.get("metadata") instanceof ObjectNode metadata
                && metadata.remove(key) != null
                && metadata.isEmpty()) {
            config.remove("metadata");
        }
    }

    /** The configuration as the API shows it. */
    public static ObjectNode hidden(JsonNode config) {
        ObjectNode out = SINGLE_REPLICA.set(DELETION_PROTECTION.set(config, false), false);
        remove(out, DELETED.key);
        FailoverMetadata.INTERNAL.forEach(key -> remove(out, key));
        return out;
    }

    /** Refuses a request body that names one of the keys. */
    public static void refuseIn(JsonNode body) {
        for (MetadataFlag flag : values()) {
            refuseKey(body, flag.key, flag.apiField);
        }
    }

    static void refuseKey(JsonNode body, String key, String apiField) {
        if (body.path("metadata").has(key)) {
            throw ProblemException.invalid(
                    "metadata",
                    "reserved",
                    "the key " + key + " is reserved" + (apiField == null ? "" : "; set " + apiField + " instead"));
        }
    }
}
