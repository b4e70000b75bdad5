package io.penstock.connectors.webhook;

import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.OutboundLoop;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;

/** Posts each message of the stream to an HTTP endpoint at least once. */
public final class WebhookOut implements Connector {
    private static final int BATCH_PER_CONNECTION = 16;

    @Override
    public void run(ConnectorContext context) throws InterruptedException {
        try (Endpoint endpoint = new Endpoint(context.remote())) {
            OutboundLoop.run(
                    context,
                    new WebhookSender(context, endpoint),
                    BATCH_PER_CONNECTION * context.definition().webhook().concurrency());
        }
    }

    /** Posts an empty, signed request. An endpoint that only objects to the body passes. */
    @Override
    public void test(Remote remote) throws InterruptedException {
        try (Endpoint endpoint = new Endpoint(remote)) {
            endpoint.locate();
            Answer answer = endpoint.post(
                            "test-" + UUID.randomUUID(), List.of(Header.of("Penstock-Test", "true")), new byte[0])
                    .get();
            if (!answer.isSuccess() && !answer.rejectsMessage()) {
                throw answer.failure();
            }
        } catch (ExecutionException e) {
            throw Endpoint.explain(e);
        }
    }
}
