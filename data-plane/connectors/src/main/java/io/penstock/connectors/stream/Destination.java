package io.penstock.connectors.stream;

import java.time.Duration;
import java.util.List;

/** An external system that gets messages at least once. Its methods throw {@link ConnectorException}. */
public interface Destination {
    /** Connects unless the system is known to be reachable. Called before every pull and every retry. */
    void connect() throws InterruptedException;

    Place place();

    /** Sends the messages, or some of them, and acknowledges or rejects each that gets an answer. */
    void send(List<OutboundMessage> messages, StreamReader reader) throws InterruptedException;

    /** The pause that the system asked for with its last failure. */
    default Duration retryAfter() {
        return Duration.ZERO;
    }
}
