package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.MetadataFlag;

/** The files of a folder that {@code nats backup restore stream} reads. Pure. */
public final class BackupDescription {
    public static final String FILE = "backup.json";
    public static final String ARCHIVE_FILE = "stream.arc.s2";

    private BackupDescription() {}

    /** The content of {@link #FILE}. */
    public static ObjectNode of(JsonNode streamConfig, long messages, long bytes, long consumers) {
        ObjectNode config = streamConfig.deepCopy();
        if ("memory".equals(config.path("storage").asText())) {
            // The CLI refuses to restore memory storage. On disk a small message takes up to twice the bytes.
            long limit = config.path("max_bytes").asLong();
            config.put("storage", "file").put("max_bytes", limit > 0 ? 2 * Math.min(limit, Long.MAX_VALUE / 2) : -1);
        }
        config.withObjectProperty("metadata").remove(MetadataFlag.PROMOTION_KEY);
        ObjectNode backup = JsonNodeFactory.instance.objectNode().set("config", config);
        backup.putObject("state").put("messages", messages).put("bytes", bytes).put("consumer_count", consumers);
        return backup;
    }
}
