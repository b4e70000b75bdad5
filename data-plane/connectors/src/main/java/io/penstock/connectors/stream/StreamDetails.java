package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.protocol.Subjects;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/**
 * What a connector knows about its stream.
 *
 * @param identity differs for a later stream of the same name
 * @param stored how many messages it has ever stored
 * @param held how many it still has
 * @param successor the promoted mirror that has replaced it, or null
 * @param transforms whether it stores messages under other subjects than they were published to
 */
public record StreamDetails(
        String name,
        String identity,
        boolean onDisk,
        long stored,
        long held,
        String successor,
        List<String> subjects,
        boolean transforms,
        boolean workQueue) {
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
                info.at("/superseded_by/stream").textValue(),
                info.at("/config/subjects").valueStream().map(JsonNode::asText).toList(),
                !info.at("/config/subject_transform").isEmpty(),
                info.at("/config/retention").asText().equals("workqueue"));
    }

    void requireSubject(String subject) {
        if (subjects.stream().noneMatch(pattern -> Subjects.matches(pattern, subject))) {
            throw ConnectorException.stall(
                    Cause.STREAM, "The stream " + name + " does not take the subject " + subject + ".");
        }
    }

    void requireNoSuccessor() {
        if (successor != null) {
            throw ConnectorException.stall(
                    Cause.STREAM,
                    "The promoted mirror " + successor + " has replaced the stream. Create a connector for it.");
        }
    }
}
