package io.penstock.billing.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import org.eclipse.microprofile.config.ConfigProvider;

/** Calls the internal API over HTTP with signed statements. Paths are below {@code /internal/v1}. */
public final class TestingControlPlane {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    private final URI base;
    private final String principal;

    public record Answer(int status, HttpHeaders headers, byte[] body) {
        public String text() {
            return new String(body, UTF_8);
        }

        public JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (IOException notJson) {
                throw new UncheckedIOException(notJson);
            }
        }

        /** Asserts the status and returns the body. */
        public JsonNode expect(int expected) {
            assertThat(status).as(text()).isEqualTo(expected);
            return json();
        }
    }

    public TestingControlPlane(URI base, String principal) {
        this.base = base;
        this.principal = principal;
    }

    public TestingControlPlane as(String otherPrincipal) {
        return new TestingControlPlane(base, otherPrincipal);
    }

    public Answer get(String path) {
        return call("GET", path, "");
    }

    public Answer put(String path, String body, String... headers) {
        return call("PUT", path, body, headers);
    }

    public Answer post(String path, String body, String... headers) {
        return call("POST", path, body, headers);
    }

    public Answer delete(String path) {
        return call("DELETE", path, "");
    }

    /** {@code headers} are names and values in turn. */
    public Answer call(String method, String path, String body, String... headers) {
        URI uri = base.resolve("/internal/v1" + path);
        byte[] bytes = body.getBytes(UTF_8);
        String key = "penstock.statement.secret";
        StatementSecret secret =
                StatementSecret.parse(key, ConfigProvider.getConfig().getValue(key, String.class));
        String statement = new StatementSigner("control-plane", secret)
                .sign(new Statement(principal, "test", "req_test"), method, uri.getRawPath(), bytes, Instant.now());
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(bytes))
                .header("Content-Type", "application/json")
                .header(StatementSigner.HEADER, statement);
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        try {
            HttpResponse<byte[]> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            return new Answer(response.statusCode(), response.headers(), response.body());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
