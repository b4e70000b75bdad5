package io.penstock.jetstream.config;

import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;

/** Keys of a stream's metadata that switch behaviour of this server on or off. */
public enum MetadataFlag {
    /** The stream may have fewer replicas than its account's minimum. */
    SINGLE_REPLICA("penstock.single_replica"),
    /** Only the stream's leader answers direct gets. */
    LEADER_READS("penstock.leader_reads"),
    /** The mirror copies its origin's consumers, and takes over its name when it is promoted. */
    FAILOVER(Failover.KEY),
    /** An unplanned promotion of the mirror skips as many sequences as it may. */
    LONG_GAP("penstock.long_gap"),
    /** The schedules that the stream has mirrored from another account or domain may fire. */
    RESUME_SCHEDULES("penstock.resume_schedules"),
    /** Clients cannot delete the stream. */
    DELETION_PROTECTION("penstock.deletion_protection"),
    /** The stream copies nothing from its origins, and its schedules do not fire. */
    SUSPENDED("penstock.suspended"),
    /** The control plane has deleted the stream, and keeps it for a restore. */
    DELETED("penstock.deleted");

    private final String key;

    MetadataFlag(String key) {
        this.key = key;
    }

    public String key() {
        return key;
    }

    public boolean isSet(StreamConfig config) {
        return "true".equalsIgnoreCase(config.metadata().get(key));
    }

    public StreamConfig turnOn(StreamConfig config) {
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.put(key, "true");
        return config.toBuilder().metadata(metadata).build();
    }

    /** Refuses a flag that is neither true nor false, so that a typing error does not pass for "off". */
    public static void check(StreamConfig config) {
        for (MetadataFlag flag : values()) {
            String value = config.metadata().get(flag.key);
            if (value != null && !flag.isSet(config) && !"false".equalsIgnoreCase(value)) {
                throw JsError.STREAM_INVALID_CONFIG.raise(
                        "stream metadata " + flag.key + " must be \"true\" or \"false\"");
            }
        }
    }

    /** {@code asked} with the value that {@code existing} has for this flag, unless it has one of its own. */
    public StreamConfig inherit(StreamConfig existing, StreamConfig asked) {
        return inherit(key, existing, asked);
    }

    /** The same for any key of the metadata. */
    public static StreamConfig inherit(String key, StreamConfig existing, StreamConfig asked) {
        String value = existing.metadata().get(key);
        if (value == null || asked.metadata().containsKey(key)) {
            return asked;
        }
        Map<String, String> metadata = new HashMap<>(asked.metadata());
        metadata.put(key, value);
        return asked.toBuilder().metadata(metadata).build();
    }
}
