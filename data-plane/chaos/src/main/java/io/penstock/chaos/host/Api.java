package io.penstock.chaos.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Requests to JetStream, with the answers as they are. */
public final class Api {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Api() {}

    /**
     * The answer, a missing node when none came.
     *
     * @param subject what follows {@code $JS.API.}
     */
    public static JsonNode ask(Connection connection, String subject, String body, Duration patience) {
        return request(connection, "$JS.API." + subject, body, patience);
    }

    /** As {@link #ask}, to any subject. */
    public static JsonNode request(Connection connection, String subject, String body, Duration patience) {
        try {
            Message answer = connection.request(subject, body.getBytes(StandardCharsets.UTF_8), patience);
            return answer == null ? MissingNode.getInstance() : parse(text(answer));
        } catch (IllegalStateException e) {
            return MissingNode.getInstance();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return MissingNode.getInstance();
        }
    }

    /** As {@link #ask}, for what has to succeed. */
    public static JsonNode require(Connection connection, String subject, String body) throws IOException {
        JsonNode answer = ask(connection, subject, body, Duration.ofSeconds(10));
        if (answer.isMissingNode() || answer.has("error")) {
            throw new IOException(subject + ": " + (answer.isMissingNode() ? "no answer" : answer.get("error")));
        }
        return answer;
    }

    /** A missing node for what is no JSON. */
    public static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    public static String text(Message message) {
        return message.getData() == null ? "" : new String(message.getData(), StandardCharsets.UTF_8);
    }
}
