package io.penstock.localstack;

import static io.penstock.localstack.TestingStack.PATIENCE;
import static io.penstock.localstack.TestingStack.call;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.process.Probe;
import io.penstock.localstack.process.ProcessSpec;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Replicas of the previous release, whose built checkout {@code penstock.previous} names, beside those of this one. */
@Tag("deploy")
class MixedReleasesTest {
    private static final List<String> ORDER = List.of("account-service", "control-plane", "billing");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private JsonNode tenant;
    private int streams;

    @Test
    void thePreviousReleaseServesAndRestartsOnTheMigratedDatabases() throws Exception {
        String previous = System.getProperty("penstock.previous");
        assertThat(previous).as("-Dpenstock.previous").isNotNull();
        tenant = TestingStack.unpackRelease(TestingStack.PREVIOUS_RELEASE, folder);
        try (TestingStack running = new TestingStack(folder)) {
            Stack stack = running.stack;
            Stack old = new Stack(Path.of(previous), stack.home(), stack.ports(), stack.secrets());
            int oldApi = stack.ports().console();
            running.loadRelease(folder);
            running.start(stack.service("node-a"));
            running.start(ORDER.stream().map(old::service).toArray(Service[]::new));
            use(oldApi, oldApi);

            Ports free = Ports.random(1, 1);
            Map<String, Integer> ports = Map.of(
                    "account-service",
                    free.accountService(),
                    "control-plane",
                    free.console(),
                    "billing",
                    free.billing());
            for (String name : ORDER) {
                running.start(replica(stack.service(name), ports.get(name), free.accountService()));
                use(oldApi, oldApi);
            }
            use(free.console(), oldApi);
            use(oldApi, free.console());

            ORDER.forEach(running::stop);
            running.start(ORDER.stream()
                    .map(old::service)
                    .map(MixedReleasesTest::tolerant)
                    .toArray(Service[]::new));
            use(oldApi, free.console());
        }
    }

    /** Six services share the machine, so a start may wait long for a connection. */
    private static Service tolerant(Service service) {
        return new TestingStack.Variant(
                service.name(),
                service,
                spec -> {
                    Map<String, String> variables = new HashMap<>(spec.environment());
                    variables.put("QUARKUS_DATASOURCE_JDBC_ACQUISITION_TIMEOUT", "60s");
                    return new ProcessSpec(spec.command(), spec.folder(), variables);
                },
                service::ready);
    }

    private static Service replica(Service service, int port, int accountService) {
        return new TestingStack.Variant(
                service.name() + "-new",
                service,
                spec -> {
                    Map<String, String> variables = new HashMap<>(spec.environment());
                    variables.put("QUARKUS_HTTP_PORT", Integer.toString(port));
                    variables.replace("PENSTOCK_ACCOUNT_SERVICE_URL", "http://127.0.0.1:" + accountService);
                    variables.remove("PENSTOCK_METRICS_PORT");
                    return new ProcessSpec(spec.command(), spec.folder(), variables);
                },
                () -> Probe.answers("http://127.0.0.1:" + port + "/q/health/ready"));
    }

    /** Changes something in each service through one control plane, and reads it through another. */
    private void use(int writer, int reader) throws Exception {
        String account = "/v1/accounts/" + tenant.path("account").asText();
        String name = "MIXED_" + ++streams;
        call(post(writer, account + "/streams", "{\"name\":\"" + name + "\",\"max_bytes\":1048576}"));
        assertThat(call(request(reader, account + "/streams/" + name))
                        .path("name")
                        .asText())
                .isEqualTo(name);

        JsonNode issued = call(post(writer, "/v1/users/" + tenant.path("user").asText() + "/actions/issue", "{}"));
        assertThat(issued.path("creds").asText()).contains("BEGIN NATS USER JWT");

        String organization = "/v1/orgs/" + tenant.path("organization").asText();
        assertThat(call(request(reader, organization + "/subscription"))
                        .at("/plan/key")
                        .asText())
                .isEqualTo("unlimited");
        assertThat(call(request(reader, organization + "/audit-events")).toString())
                .contains(name);
    }

    private HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                .timeout(PATIENCE)
                .header("Authorization", "Bearer " + tenant.path("token").asText());
    }

    private HttpRequest.Builder post(int port, String path, String body) {
        return request(port, path)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }
}
