package io.penstock.controlplane.clients.broker;

import io.nats.client.Connection;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A connection that is closed by the last of its holders, so that replacing it ends no call that still waits for its answer. Who
 * makes it is the first holder. Thread-safe.
 */
final class SharedConnection implements AutoCloseable {
    private final Connection connection;
    private final AtomicInteger holders = new AtomicInteger(1);

    SharedConnection(Connection connection) {
        this.connection = connection;
    }

    Connection connection() {
        return connection;
    }

    /** For one more holder; only a holder may ask. */
    SharedConnection share() {
        holders.incrementAndGet();
        return this;
    }

    /** Once for each holder. */
    @Override
    public void close() {
        if (holders.decrementAndGet() > 0) {
            return;
        }
        try {
            connection.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
