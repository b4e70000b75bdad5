package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Base64;

/**
 * A message as the broker gave it.
 *
 * @param seq 0 for a message that does not come from a stream
 * @param headers the whole header block; empty without one
 */
public record RawMessage(long seq, Instant time, String subject, byte[] headers, byte[] payload) {
    /** From the field {@code message} of an answer to {@code STREAM.MSG.GET}. */
    public static RawMessage of(JsonNode message) {
        return new RawMessage(
                message.path("seq").asLong(),
                OffsetDateTime.parse(message.path("time").asText()).toInstant(),
                message.path("subject").asText(),
                Base64.getDecoder().decode(message.path("hdrs").asText("")),
                Base64.getDecoder().decode(message.path("data").asText("")));
    }
}
