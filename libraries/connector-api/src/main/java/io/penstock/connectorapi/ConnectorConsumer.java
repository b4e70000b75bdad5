package io.penstock.connectorapi;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;

/** The consumer that the control plane creates for an outbound connector. */
public final class ConnectorConsumer {
    public static final Duration ACK_WAIT = Duration.ofSeconds(30);

    /** The window of {@code kafka_out}, which needs large batches because each transaction has a fixed cost. */
    public static final int MAX_ACK_PENDING = 8_000;

    private ConnectorConsumer() {}

    /** The configuration for the JetStream API. Without {@code max_ack_pending}, the broker's default applies. */
    public static ObjectNode config(String connector, Definition definition) {
        ObjectNode config = JsonNodeFactory.instance
                .objectNode()
                .put("name", ConnectorNames.consumer(connector))
                .put("durable_name", ConnectorNames.consumer(connector))
                .put("description", "Managed by a connector")
                .put("deliver_policy", definition.start().wire())
                .put("ack_policy", "explicit")
                .put("replay_policy", "instant")
                .put("ack_wait", ACK_WAIT.toNanos())
                .put("max_deliver", -1);
        if (definition.type() == ConnectorType.KAFKA_OUT) {
            config.put("max_ack_pending", MAX_ACK_PENDING);
        } else if (definition.retriesEachMessage()) {
            // Messages that wait for a retry would fill any window. The account's memory on the nodes bounds them.
            config.put("max_ack_pending", -1);
        }
        if (!definition.filterSubjects().isEmpty()) {
            definition.filterSubjects().forEach(config.putArray("filter_subjects")::add);
        }
        if (definition.deadLetterSubject() != null) {
            config.putObject("metadata").put("penstock.dead_letter_subject", definition.deadLetterSubject());
        }
        return config;
    }
}
