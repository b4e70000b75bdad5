package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.HexFormat;
import java.util.UUID;

/**
 * What a connector knows about its stream.
 *
 * @param identity differs for a later stream of the same name
 */
public record StreamDetails(String name, String identity, boolean onDisk) {
    static StreamDetails fetch(BrokerClient broker, String name) throws InterruptedException {
        JsonNode info = broker.call("STREAM.INFO." + name, "");
        UUID digest = UUID.nameUUIDFromBytes(
                (name + " " + Instant.parse(info.path("created").asText())).getBytes(UTF_8));
        return new StreamDetails(
                name,
                HexFormat.of().toHexDigits(digest.getLeastSignificantBits()),
                info.at("/config/storage").asText().equals("file"));
    }
}
