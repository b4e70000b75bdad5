package io.penstock.connectors.spi;

import io.penstock.support.job.Backoff;
import java.time.Duration;

/** One type of connector. Implementations keep no state between calls, and each call has its own platform thread. */
public interface Connector {
    Backoff RETRY_PAUSES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60));

    /**
     * Connects and copies messages until {@link ConnectorContext#stop()} is requested, then closes what it opened. After an
     * exception the runner pauses and calls again with a new context. A {@link ConnectorException} names the cause for the
     * tenant; any other exception is treated as an outage.
     */
    void run(ConnectorContext context) throws Exception;

    /** Checks the external system without copying messages. Returns if all is well. */
    void test(Remote remote) throws Exception;
}
