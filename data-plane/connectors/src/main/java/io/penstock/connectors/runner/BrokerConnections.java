package io.penstock.connectors.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.egress.RawHeadersPort;
import io.penstock.support.nats.ClientCrypto;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Opens the connectors' NATS connections. Thread-safe. */
final class BrokerConnections {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(500);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

    private final List<String> urls;
    private final OutgoingTls tls;

    BrokerConnections(List<String> urls, OutgoingTls tls) {
        this.urls = urls;
        this.tls = tls;
    }

    /** Each reconnect asks {@code credentials} again, so a renewal needs no restart. */
    Connection open(String connector, Supplier<String> credentials) throws InterruptedException {
        LastError error = new LastError();
        ClientCrypto.load();
        Options options = tls.nats(new Options.Builder(), urls)
                // The nodes advertise their public addresses, which a worker may be unable to reach.
                .ignoreDiscoveredServers()
                .connectionName(ConnectorNames.consumer(connector))
                .inboxPrefix(ConnectorNames.inboxPrefix(connector))
                .authHandler(new LatestCredentials(credentials))
                .dataPortType(RawHeadersPort.class.getName())
                .supportUTF8Subjects()
                .connectionTimeout(CONNECT_TIMEOUT)
                .pingInterval(PING_INTERVAL)
                .maxReconnects(-1)
                .reconnectWait(RECONNECT_PAUSE)
                .reconnectBufferSize(0)
                .errorListener(error)
                .build();
        try {
            return Nats.connect(options);
        } catch (IOException e) {
            // The exception's text lists the nodes' internal addresses.
            throw unavailable(error.text).causedBy(e);
        }
    }

    /** @param error the broker's last protocol error; null or empty without one */
    static ConnectorException unavailable(String error) {
        return ConnectorException.retry(
                Cause.STREAM,
                "The connector has no connection to the Penstock broker"
                        + (error == null || error.isEmpty() ? "." : ": " + error));
    }

    private static final class LastError implements ErrorListener {
        private volatile String text;

        @Override
        public void errorOccurred(Connection connection, String error) {
            text = error;
        }
    }

    private record LatestCredentials(Supplier<String> file) implements AuthHandler {
        @Override
        public byte[] sign(byte[] nonce) {
            return current().sign(nonce);
        }

        @Override
        public char[] getID() {
            return current().getID();
        }

        @Override
        public char[] getJWT() {
            return current().getJWT();
        }

        private AuthHandler current() {
            return Nats.staticCredentials(file.get().getBytes(UTF_8));
        }
    }
}
