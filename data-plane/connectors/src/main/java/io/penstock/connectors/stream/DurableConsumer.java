package io.penstock.connectors.stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayList;
import java.util.List;

/** Inspects the pull consumer that the control plane created for an outbound connector. Thread-safe. */
final class DurableConsumer {
    private static final int MAX_PAGE_ENTRIES = 1_000;

    private static final String DEAD_LETTER_SUBJECT = "penstock.dead_letter_subject";

    private final BrokerClient broker;
    private final ConnectorContext context;
    private final String path;

    /** An unacknowledged message; {@code due} if no reader has it, so that a pull gets it now or after a nak's delay. */
    record Pending(long sequence, boolean redriven, boolean due) {}

    DurableConsumer(BrokerClient broker, ConnectorContext context) {
        this.broker = broker;
        this.context = context;
        this.path = context.definition().stream() + "." + ConnectorNames.consumer(context.id());
    }

    /** Returns the consumer's info. Stalls if the consumer is gone, or was changed in a way that would lose messages. */
    JsonNode info() throws InterruptedException {
        JsonNode info = broker.tryCall("CONSUMER.INFO." + path, "");
        String subject = "The consumer " + ConnectorNames.consumer(context.id());
        if (info.at("/error/err_code").asInt() == JsError.CONSUMER_NOT_FOUND.code()) {
            throw ConnectorException.stall(
                    Cause.STREAM, subject + " was deleted. Reset the connector to create it again.");
        }
        String required = unmetRequirement(BrokerClient.requireSuccess(info).path("config"));
        if (required != null) {
            throw ConnectorException.stall(
                    Cause.STREAM,
                    subject + " was changed: it must have " + required
                            + ". Pause and resume the connector, or else reset it.");
        }
        return info;
    }

    /** How many more messages a reader can take before it acknowledges any. */
    static long room(JsonNode info) {
        long limit = info.at("/config/max_ack_pending").asLong();
        return Math.min(limit > 0 ? limit : Long.MAX_VALUE, ConnectorConsumer.MAX_ACK_PENDING)
                - info.path("num_ack_pending").asLong();
    }

    /** The unacknowledged messages, without waiting dead letters. */
    List<Pending> pending() throws InterruptedException {
        List<Pending> pending = new ArrayList<>();
        String after = "0";
        for (int read = 0; after != null && read < ConnectorConsumer.MAX_ACK_PENDING; read += MAX_PAGE_ENTRIES) {
            JsonNode page = status(after, MAX_PAGE_ENTRIES);
            after = page.path("next").textValue();
            for (JsonNode entry : page.path("pending")) {
                String state = entry.path("state").asText();
                boolean due = state.equals("awaiting_redelivery");
                if (due || state.equals("in_flight")) {
                    pending.add(new Pending(
                            entry.path("stream_seq").asLong(),
                            entry.path("redriven").asBoolean(),
                            due));
                }
            }
        }
        return pending;
    }

    /** Returns whether dead letters wait to be stored, and throws if their stream refuses them. */
    boolean checkDeadLetters() throws InterruptedException {
        JsonNode status = status("0", 0);
        if (status.path("stall_reason").asText().equals("dead_letter_refused")) {
            throw ConnectorException.stall(
                    Cause.STREAM,
                    "Dead letters cannot be stored: "
                            + status.at("/dead_letters/error")
                                    .asText(status.path("stall_detail").asText()));
        }
        return status.at("/dead_letters/waiting").asLong() > 0;
    }

    /**
     * Asks for a message that another reader was given. The broker ignores this in accounts where it checks the time in ack
     * subjects, such as those with leaf nodes. The message then comes after {@code ack_wait}.
     */
    void requestRedelivery(long sequence) {
        broker.send("$JS.ACK." + path + ".1." + sequence + ".1.0.0", "-NAK");
    }

    String pullSubject() {
        return "$JS.API.CONSUMER.MSG.NEXT." + path;
    }

    private JsonNode status(String after, int limit) throws InterruptedException {
        return broker.call("CONSUMER.STATUS." + path, "{\"after\":\"" + after + "\",\"limit\":" + limit + "}");
    }

    private String unmetRequirement(JsonNode config) {
        if (!config.path("ack_policy").asText().equals("explicit")) {
            return "the ack policy explicit";
        }
        if (config.path("headers_only").asBoolean()) {
            return "headers_only off";
        }
        if (config.path("max_deliver").asLong() > 0) {
            return "no max_deliver";
        }
        boolean terminates = context.definition().onError() == Definition.OnError.DEAD_LETTER;
        return terminates
                        && config.path("metadata")
                                .path(DEAD_LETTER_SUBJECT)
                                .asText()
                                .isEmpty()
                ? "a dead-letter subject"
                : null;
    }
}
