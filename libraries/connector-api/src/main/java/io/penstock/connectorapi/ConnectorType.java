package io.penstock.connectorapi;

/** The outside system of a connector, and the direction of its messages. */
public enum ConnectorType implements WireName {
    KAFKA_IN,
    KAFKA_OUT,
    RABBITMQ_IN,
    RABBITMQ_OUT,
    WEBHOOK_OUT;

    /** Whether messages go into the stream. */
    public boolean inbound() {
        return this == KAFKA_IN || this == RABBITMQ_IN;
    }
}
