package io.penstock.controlplane.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

/** Makes a connector worker's signed calls, and runs nothing. */
public record TestingWorker(URI controlPlane, String id, int maxRunners) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    public List<Assignment> beat(Report... reports) {
        return send(new Heartbeat(null, maxRunners, false, List.of(reports), List.of()))
                .assignments();
    }

    public List<TestRequest> tests(TestResult... results) {
        return send(new Heartbeat(null, maxRunners, false, List.of(), List.of(results)))
                .tests();
    }

    public void leave() {
        send(new Heartbeat(null, maxRunners, true, List.of(), List.of()));
    }

    private Heartbeat.Reply send(Heartbeat heartbeat) {
        return read(
                call(signed(
                        controlPlane.resolve(Heartbeat.path(id)),
                        ConnectorNames.ISSUER,
                        QuickProfile.SECRET,
                        heartbeat)),
                Heartbeat.Reply.class);
    }

    public static HttpRequest signed(URI uri, String issuer, String secret, Object body) {
        byte[] bytes = ConnectorJson.MAPPER.valueToTree(body).toString().getBytes(StandardCharsets.UTF_8);
        String statement = new StatementSigner(issuer, StatementSecret.parse("secret", secret))
                .sign(new Statement("worker", "test", "req"), "POST", uri.getRawPath(), bytes, Instant.now());
        return HttpRequest.newBuilder(uri)
                .header("Content-Type", "application/json")
                .header(StatementSigner.HEADER, statement)
                .POST(HttpRequest.BodyPublishers.ofByteArray(bytes))
                .build();
    }

    public static HttpResponse<String> call(HttpRequest request) {
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    public static <T> T read(HttpResponse<String> answer, Class<T> type) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        try {
            return ConnectorJson.MAPPER.readValue(answer.body(), type);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
