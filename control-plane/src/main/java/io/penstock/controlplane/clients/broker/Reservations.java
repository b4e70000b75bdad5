package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The bytes that streams reserve with {@code max_bytes} and have not filled. An account's limit counts them beside the stored bytes,
 * but the broker's account info lacks them. Pure.
 */
public final class Reservations {
    private static final String UNUSED = "unused_reserved_";

    private Reservations() {}

    /** A copy of the account info with the figures added, also to each tier. Streams of unknown size add nothing. */
    public static JsonNode addTo(JsonNode accountInfo, List<StreamInfo> streams) {
        if (!(accountInfo.deepCopy() instanceof ObjectNode copy)) {
            return accountInfo;
        }
        for (StreamInfo stream : streams) {
            String field = UNUSED + (stream.inMemory() ? "memory" : "storage");
            double unused = stream.hasState() ? (double) (stream.takenBytes() - stream.localBytes()) : 0;
            // A tier's limit counts one replica, and a flat limit all of them.
            if (copy.at("/tiers/R" + stream.replicas()) instanceof ObjectNode tier) {
                add(tier, field, unused);
                add(copy, field, unused);
            } else {
                add(copy, field, unused * stream.replicas());
            }
        }
        return copy;
    }

    /** The cast saturates, where a sum of longs would overflow. */
    private static void add(ObjectNode usage, String field, double bytes) {
        usage.put(field, (long) (usage.path(field).asDouble() + bytes));
    }

    /**
     * Reads an account's or a tier's figure. Without {@link #addTo} it is a lower bound.
     *
     * @param medium {@code storage} or {@code memory}
     */
    public static long unused(JsonNode usage, String medium) {
        long beyondAllStored =
                usage.path("reserved_" + medium).asLong() - usage.path(medium).asLong();
        return Math.max(usage.path(UNUSED + medium).asLong(), beyondAllStored);
    }
}
