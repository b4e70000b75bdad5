package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A stream's bytes as its account's limits count them.
 *
 * @param local what one replica stores
 * @param taken what one replica stores or reserves, whichever is more
 */
public record StreamSize(long local, long taken, long archived) {
    /** Reads the broker's info on a stream. */
    public static StreamSize of(JsonNode info) {
        JsonNode state = info.path("state");
        long local = state.path("local_bytes").asLong(state.path("bytes").asLong());
        return new StreamSize(
                local,
                Math.max(local, reserved(info.path("config"))),
                state.path("archived_bytes").asLong());
    }

    /** A stream that archives reserves nothing, whatever its {@code max_bytes}. */
    public static long reserved(JsonNode config) {
        return ArchiveSetting.anyIn(config) ? 0 : config.path("max_bytes").asLong();
    }
}
