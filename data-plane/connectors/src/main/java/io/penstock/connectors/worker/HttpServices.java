package io.penstock.connectors.worker;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.TestRequest;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Calls the services with signed statements. Thread-safe. */
final class HttpServices implements Services {
    static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final String worker;
    private final Settings settings;
    private final HttpClient client;

    HttpServices(String worker, Settings settings) {
        this.worker = worker;
        this.settings = settings;
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(settings.runner().tls().sslContext())
                .build();
    }

    @Override
    public CompletableFuture<Heartbeat.Reply> heartbeat(Heartbeat heartbeat) {
        return post(
                settings.controlPlane().resolve(Heartbeat.path(worker)),
                settings.heartbeatSecret(),
                "connector.heartbeat",
                heartbeat,
                Heartbeat.Reply.class);
    }

    @Override
    public CompletableFuture<Grant> grant(Assignment assignment) {
        return grant(assignment.id(), Grant.Request.of(worker, assignment));
    }

    @Override
    public CompletableFuture<Grant> grant(TestRequest test) {
        return grant(test.connector(), Grant.Request.of(worker, test));
    }

    private CompletableFuture<Grant> grant(String connector, Grant.Request request) {
        return post(
                settings.accountService().resolve(Grant.path(connector)),
                settings.grantSecret(),
                "connector.grant",
                request,
                Grant.class);
    }

    private <T> CompletableFuture<T> post(
            URI url, StatementSecret secret, String action, Object content, Class<T> answer) {
        byte[] body;
        try {
            body = ConnectorJson.MAPPER.writeValueAsBytes(content);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        String statement = new StatementSigner(ConnectorNames.ISSUER, secret)
                .sign(
                        new Statement(worker, action, UUID.randomUUID().toString()),
                        "POST",
                        url.getRawPath(),
                        body,
                        Instant.now());
        HttpRequest request = HttpRequest.newBuilder(url)
                .timeout(TIMEOUT)
                .header(StatementSigner.HEADER, statement)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        // The request's own time-out does not cover the response body.
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
                .thenApply(response -> read(response, answer))
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static <T> T read(HttpResponse<byte[]> response, Class<T> type) {
        String problem;
        try {
            if (response.statusCode() == 200) {
                return ConnectorJson.MAPPER.readValue(response.body(), type);
            }
            problem =
                    ConnectorJson.MAPPER.readTree(response.body()).path("code").asText();
        } catch (IOException _) {
            // The parser's message may quote a secret.
            problem = "with an unreadable body";
        }
        throw new CompletionException(
                new IOException(response.uri().getAuthority() + " answered " + response.statusCode() + " " + problem));
    }
}
