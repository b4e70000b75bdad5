package io.penstock.connectors.stream;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Copies a stream to a {@link Destination}. A failed batch is kept and retried, so an outage causes no further deliveries. */
public final class OutboundLoop {
    private static final Duration PULL_WAIT = Duration.ofSeconds(2);

    private OutboundLoop() {}

    public static void run(ConnectorContext context, Destination destination, int batchSize)
            throws InterruptedException {
        try (StreamReader reader = StreamReader.open(context)) {
            int failures = 0;
            while (!context.stop().isRequested()) {
                try {
                    destination.connect();
                    if (reader.unsettled().isEmpty()) {
                        reader.pull(batchSize, PULL_WAIT);
                    }
                    List<OutboundMessage> messages = reader.skipLoops(destination.place());
                    if (messages.isEmpty()) {
                        context.progress().running();
                    } else {
                        destination.send(messages, reader);
                    }
                    reader.awaitAcks();
                    failures = 0;
                } catch (ConnectorException failure) {
                    if (failure.category() == Cause.STREAM) {
                        throw failure;
                    }
                    reader.pause(
                            failure,
                            Collections.max(
                                    List.of(Connector.RETRY_PAUSES.pause(failures++), destination.retryAfter())));
                }
            }
        }
    }
}
