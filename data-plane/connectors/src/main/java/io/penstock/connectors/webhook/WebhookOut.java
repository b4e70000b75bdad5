package io.penstock.connectors.webhook;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.StreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;

/** Posts each message of the stream to an HTTP endpoint at least once. */
public final class WebhookOut implements Connector {
    @Override
    public void run(ConnectorContext context) throws InterruptedException {
        try (Endpoint endpoint = new Endpoint(context.remote());
                StreamReader reader = StreamReader.open(context)) {
            new WebhookSender(context, endpoint, reader).run();
        }
    }

    /**
     * Posts an empty, signed request. After a 400 it tries an empty JSON object, since receivers give that answer both
     * to a wrong signature and to a body that they cannot parse.
     */
    @Override
    public void test(Remote remote) throws InterruptedException {
        try (Endpoint endpoint = new Endpoint(remote)) {
            endpoint.locate();
            Answer answer = postTest(endpoint, RequestHeaders.defaultContentType(remote.definition()), "");
            if (answer.status() == 400) {
                answer = postTest(endpoint, Header.of(Header.CONTENT_TYPE, "application/json"), "{}");
            }
            if (answer.status() == 400) {
                throw ConnectorException.stall(
                        Cause.LOGIN,
                        "The endpoint answered 400, as many do to a wrong signature. Check the signing secret. If it is"
                                + " right, have the endpoint answer 2xx to a signed request with Penstock-Test: true.");
            }
            if (!answer.isSuccess() && !answer.rejectsMessage()) {
                throw answer.failure();
            }
        } catch (ExecutionException e) {
            throw Endpoint.explain(e);
        }
    }

    private static Answer postTest(Endpoint endpoint, Header contentType, String body)
            throws InterruptedException, ExecutionException {
        List<Header> headers = List.of(Header.of("Penstock-Test", "true"), contentType);
        return endpoint.post(
                        "test-" + UUID.randomUUID(), headers, body.getBytes(StandardCharsets.UTF_8), Endpoint.MAX_WAIT)
                .get();
    }
}
