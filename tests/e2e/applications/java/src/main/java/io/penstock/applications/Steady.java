package io.penstock.applications;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Publishes until its connection is closed for good. For each acknowledgement it prints how often it has reconnected. */
public final class Steady {
    private Steady() {}

    public static void main(String[] args) throws Exception {
        Options.Builder options = Options.builder().server(System.getenv("NATS_URL"));
        String token = System.getenv("NATS_TOKEN_FILE");
        if (token == null) {
            AuthHandler credentials = Nats.credentials(System.getenv("NATS_CREDS"));
            // The first signature is slow, and must not count against the login's timeout.
            credentials.sign(new byte[1]);
            options.authHandler(credentials);
        } else {
            options.tokenSupplier(() -> read(token));
        }
        Connection connection = Nats.connect(options.build());
        while (connection.getStatus() != Connection.Status.CLOSED) {
            try {
                connection.jetStream().publish("orders", new byte[0]);
                System.out.println(connection.getStatistics().getReconnects());
            } catch (IOException e) {
                System.err.println(e);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private static char[] read(String file) {
        try {
            return Files.readString(Path.of(file)).toCharArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
