package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.UUID;

/**
 * What a connector knows about its stream.
 *
 * @param identity differs for a later stream of the same name
 * @param stored how many messages it has ever stored
 * @param held how many it still has
 * @param successor the promoted mirror that has replaced it, or null
 */
public record StreamDetails(String name, String identity, boolean onDisk, long stored, long held, String successor) {
    static StreamDetails fetch(BrokerClient broker, String name) throws InterruptedException {
        return of(name, broker.call("STREAM.INFO." + name, ""));
    }

    static StreamDetails of(String name, JsonNode info) {
        UUID digest = UUID.nameUUIDFromBytes(
                (name + " " + Instant.parse(info.path("created").asText())).getBytes(UTF_8));
        return new StreamDetails(
                name,
                HexFormat.of().toHexDigits(digest.getLeastSignificantBits()),
                info.at("/config/storage").asText().equals("file"),
                info.at("/state/last_seq").asLong(),
                info.at("/state/messages").asLong(),
                info.at("/superseded_by/stream").textValue());
    }

    void requireNoSuccessor() {
        if (successor != null) {
            throw ConnectorException.stall(
                    Cause.STREAM,
                    "The promoted mirror " + successor + " has replaced the stream. Create a connector for it.");
        }
    }
}
