package io.penstock.support.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Marks a republishing stream until the streams that store its messages are restored too. Its leader then keeps what those
 * lacked at the backup. A stream that gets messages without any client is also suspended. Pure.
 */
public final class RestorePause {
    private static final String SUSPENDED = "penstock.suspended";
    private static final String MARK = "penstock.awaits_restore";

    /** The mark's value if the suspension is part of the pause. */
    private static final String WITH_SUSPENSION = "suspended";

    private RestorePause() {}

    public static void apply(ObjectNode config) {
        if (!config.hasNonNull("republish") || config.path("sealed").asBoolean() || isPaused(config)) {
            return;
        }
        ObjectNode metadata = config.withObjectProperty("metadata").put(MARK, "true");
        boolean writesItself = config.path("allow_msg_schedules").asBoolean()
                || config.hasNonNull("mirror")
                || !config.path("sources").isEmpty();
        if (writesItself && !metadata.path(SUSPENDED).asText().equalsIgnoreCase("true")) {
            metadata.put(SUSPENDED, "true").put(MARK, WITH_SUSPENSION);
        }
    }

    /** A sealed stream may have kept a mark, which no update can remove. */
    public static boolean isPaused(JsonNode config) {
        return config.path("metadata").has(MARK) && !config.path("sealed").asBoolean();
    }

    /** A stream that was moved to the trash meanwhile stays suspended. */
    public static ObjectNode resumed(JsonNode config) {
        ObjectNode resumed = config.deepCopy();
        ObjectNode metadata = resumed.withObjectProperty("metadata");
        if (metadata.path(MARK).asText().equals(WITH_SUSPENSION) && !metadata.has("penstock.deleted")) {
            metadata.remove(SUSPENDED);
        }
        metadata.remove(MARK);
        return resumed;
    }
}
