package io.penstock.connectors.spi;

import io.nats.client.Connection;
import io.penstock.connectorapi.Definition;
import java.time.Instant;

/**
 * What one call of {@link Connector#run} works with.
 *
 * @param resets how often the tenant has reset the connector
 * @param since when the connector was created or last reset
 * @param nats opened for this call and closed by the runner; it reconnects by itself and reads through {@code RawHeadersPort}
 */
public record ConnectorContext(
        String id, int resets, Instant since, Remote remote, Connection nats, Progress progress, StopSignal stop) {
    public Definition definition() {
        return remote.definition();
    }
}
