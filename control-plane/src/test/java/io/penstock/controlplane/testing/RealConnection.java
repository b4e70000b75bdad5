package io.penstock.controlplane.testing;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A connection to the real broker whose {@code close} throws no {@link InterruptedException}. */
public record RealConnection(Connection connection) implements AutoCloseable {
    /** @param patience how long to wait for the connection, and also for JetStream's answers */
    public static RealConnection open(String creds, Duration patience) throws IOException, InterruptedException {
        return new RealConnection(Nats.connect(new Options.Builder()
                .server(RealBrokerResource.nodeUrl())
                .authHandler(Nats.staticCredentials(creds.getBytes(StandardCharsets.UTF_8)))
                .noReconnect()
                .connectionTimeout(patience)
                .build()));
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
