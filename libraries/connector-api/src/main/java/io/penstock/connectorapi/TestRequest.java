package io.penstock.connectorapi;

import java.time.Duration;

/**
 * Asks a worker to try a connector's destination. It is sent once.
 *
 * @param number counts the connector's tests
 */
public record TestRequest(String connector, String account, long number, Definition definition) {
    /** The time within which a worker answers, including the start of a runner. */
    public static final Duration MAX_DURATION = Duration.ofSeconds(35);
}
