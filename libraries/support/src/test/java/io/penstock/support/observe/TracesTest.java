package io.penstock.support.observe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.context.Context;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TracesTest {
    private static final URI CALLED = URI.create("http://billing.test/internal/v1/orgs/org_1?token=hidden");

    private record TestingConfig(
            Optional<URI> endpoint, double ratio, Optional<List<String>> headers, Optional<Path> caFile)
            implements TracesConfig {}

    private static Traces traces(String endpoint, double ratio, String... headers) {
        return new Traces(
                new TestingConfig(
                        Optional.ofNullable(endpoint).map(URI::create),
                        ratio,
                        Optional.of(List.of(headers)),
                        Optional.empty()),
                "penstock-test",
                "1.0");
    }

    @Test
    void withoutAnEndpointNothingIsTracedOrPassedOn() {
        RequestTrace trace = new RequestTrace(traces(null, 1).tracer(), Context.root(), "GET");
        Map<String, String> headers = new HashMap<>();

        trace.call("usage.read", "GET", CALLED, headers::put).accept(200);

        assertThat(trace.traceId()).isEmpty();
        assertThat(headers).isEmpty();
    }

    @Test
    void sendsARequestAndItsUnansweredCallWithoutTheirAddresses() throws Exception {
        CompletableFuture<String> received = new CompletableFuture<>();
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/v1/traces", exchange -> {
            received.complete(exchange.getRequestHeaders().getFirst("Api-Key")
                    + new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        receiver.start();
        try {
            Traces traces = traces("http://127.0.0.1:" + receiver.getAddress().getPort(), 1, "Api-Key = a=b");
            RequestTrace trace = new RequestTrace(traces.tracer(), Context.root(), "GET");
            Map<String, String> headers = new HashMap<>();

            var _ = trace.call("usage.read", "GET", CALLED, headers::put);
            trace.end("/v1/orgs/{org}/usage", 503, "req_1");
            traces.flush();

            assertThat(headers.get("traceparent")).contains(trace.traceId().orElseThrow());
            assertThat(received.get(1, TimeUnit.MINUTES))
                    .startsWith("a=b")
                    .contains("penstock-test", "GET /v1/orgs/{org}/usage", "req_1", "usage.read", "no answer")
                    .doesNotContain("org_1", "hidden");
        } finally {
            receiver.stop(0);
        }
    }

    @Test
    void namesASettingThatCannotBeUsed() {
        assertThatThrownBy(() -> traces("collector.test:4318", 1)).hasMessageContaining("penstock.traces.endpoint");
        assertThatThrownBy(() -> traces(null, 10)).hasMessageContaining("penstock.traces.ratio");
        assertThatThrownBy(() -> traces("http://collector.test", 1, "hidden"))
                .hasMessageContaining("penstock.traces.headers")
                .hasMessageNotContaining("hidden");
    }
}
