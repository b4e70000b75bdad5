package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.egress.RawHeaders;
import io.penstock.protocol.text.ExpectedStream;
import java.io.IOException;
import java.time.Duration;

/**
 * Requests and an inbox on a connection with raw headers, where the JetStream API of jnats does not work. One thread reads
 * the inbox; the other methods are thread-safe.
 */
final class BrokerClient implements AutoCloseable {
    static final Duration MAX_REPLY_WAIT = Duration.ofSeconds(10);
    static final int MAX_IN_FLIGHT_MESSAGES = 1_000;
    static final int MAX_IN_FLIGHT_BYTES = 8 << 20;

    private final Connection nats;
    private final String inbox;
    private String replySuffix = "";
    private Subscription subscription;

    BrokerClient(Connection nats) {
        this.nats = nats;
        this.inbox = nats.createInbox() + ".";
    }

    /** Calls the JetStream API and throws if it refuses. */
    JsonNode call(String api, String body) throws InterruptedException {
        return requireSuccess(tryCall(api, body));
    }

    JsonNode tryCall(String api, String body) throws InterruptedException {
        Message reply = request("$JS.API." + api, null, body.getBytes(UTF_8));
        if (!status(reply).isEmpty()) {
            throw unavailable();
        }
        return json(reply);
    }

    Message request(String subject, Headers headers, byte[] body) throws InterruptedException {
        try {
            Message reply = nats.request(subject, headers, body, MAX_REPLY_WAIT);
            if (reply == null) {
                throw unavailable();
            }
            return reply;
        } catch (IllegalStateException disconnected) {
            throw unavailable().causedBy(disconnected);
        }
    }

    void send(String subject, String body) {
        try {
            nats.publish(subject, body.getBytes(UTF_8));
        } catch (IllegalStateException disconnected) {
            throw unavailable().causedBy(disconnected);
        }
    }

    /** Makes other streams refuse the requests that are answered to the inbox. Call it before the first. */
    void expectStream(String name) {
        replySuffix = ExpectedStream.suffix(name);
    }

    /** Sends a request whose replies come to the inbox under {@code id}. */
    void send(String subject, long id, Headers headers, byte[] body) {
        try {
            if (subscription == null) {
                subscription = nats.subscribe(inbox + "*" + replySuffix);
            }
            nats.publish(subject, inbox + id + replySuffix, headers, body);
        } catch (IllegalStateException disconnected) {
            throw unavailable().causedBy(disconnected);
        }
    }

    /** The inbox's next message, or null if there is none by the deadline of {@link System#nanoTime}. */
    Message next(long deadline) throws InterruptedException {
        try {
            // In jnats a null timeout does not wait, and zero waits for ever.
            Message ready = subscription.nextMessage(null);
            long left = ready == null ? deadline - System.nanoTime() : 0;
            return left <= 0
                    ? ready
                    : subscription.nextMessage(Duration.ofNanos(left).plusMillis(1));
        } catch (IllegalStateException closed) {
            throw unavailable().causedBy(closed);
        }
    }

    long requestId(Message reply) {
        return Long.parseLong(
                reply.getSubject(), inbox.length(), reply.getSubject().length() - replySuffix.length(), 10);
    }

    long maxPayload() {
        return nats.getMaxPayload();
    }

    /** A reply's status, such as {@code 404 No Messages}; empty without one. */
    static String status(Message reply) {
        int length = RawHeaders.headerBytes(reply.getReplyTo());
        if (length == 0) {
            return "";
        }
        String block = new String(reply.getData(), 0, length, UTF_8);
        return block.substring("NATS/1.0".length(), block.indexOf('\r')).strip();
    }

    /** A reply's body; a missing node unless it is JSON. */
    static JsonNode json(Message reply) {
        int start = RawHeaders.headerBytes(reply.getReplyTo());
        try {
            return ConnectorJson.MAPPER.readTree(reply.getData(), start, reply.getData().length - start);
        } catch (IOException notJson) {
            return ConnectorJson.MAPPER.missingNode();
        }
    }

    static JsonNode requireSuccess(JsonNode reply) {
        if (reply.has("error")) {
            throw refusal(reply.get("error"));
        }
        return reply;
    }

    static ConnectorException refusal(JsonNode error) {
        String reason = "The stream answered: " + error.path("description").asText() + ".";
        int status = error.path("code").asInt();
        return status >= 500 || status == 429
                ? ConnectorException.retry(Cause.STREAM, reason)
                : ConnectorException.stall(Cause.STREAM, reason);
    }

    static ConnectorException unavailable() {
        return ConnectorException.retry(Cause.STREAM, "The stream does not answer.");
    }

    @Override
    public void close() {
        try {
            if (subscription != null) {
                subscription.unsubscribe();
            }
        } catch (IllegalStateException closed) {
            // The subscription ended with the connection.
        }
    }
}
