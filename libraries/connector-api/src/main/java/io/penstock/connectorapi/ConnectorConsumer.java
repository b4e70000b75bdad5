package io.penstock.connectorapi;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;

/** The consumer that the control plane creates for an outbound connector. */
public final class ConnectorConsumer {
    public static final Duration ACK_WAIT = Duration.ofSeconds(30);

    private ConnectorConsumer() {}

    /** The configuration for the JetStream API. {@code max_ack_pending} is the broker's default, which fits the account's limit. */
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
        if (!definition.filterSubjects().isEmpty()) {
            definition.filterSubjects().forEach(config.putArray("filter_subjects")::add);
        }
        if (definition.deadLetterSubject() != null) {
            config.putObject("metadata").put("penstock.dead_letter_subject", definition.deadLetterSubject());
        }
        return config;
    }
}
