package io.penstock.localstack;

import static io.penstock.localstack.TestingStack.PATIENCE;
import static io.penstock.localstack.TestingStack.call;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.process.Probe;
import io.penstock.localstack.process.ProcessSpec;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private static final int UNCOPIED = 2_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private JsonNode tenant;
    private String account;
    private int streams;

    @Test
    void thePreviousReleaseServesAndRestartsOnTheMigratedDatabases() throws Exception {
        String previous = System.getProperty("penstock.previous");
        assertThat(previous).as("-Dpenstock.previous").isNotNull();
        tenant = TestingStack.unpackRelease(TestingStack.PREVIOUS_RELEASE, folder);
        account = "/v1/accounts/" + tenant.path("account").asText();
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
            List<String> alerting = createAlerting(oldApi);
            List<JsonNode> before = read(oldApi, alerting);
            for (String name : ORDER) {
                running.start(replica(stack.service(name), ports.get(name), free.accountService()));
                use(oldApi, oldApi);
            }
            use(free.console(), oldApi);
            use(oldApi, free.console());
            assertThat(read(free.console(), alerting)).isEqualTo(before);
            shareRows(oldApi, free.console());
            shareRows(free.console(), oldApi);

            List<String> republications = List.of(republish(stack, oldApi), republish(stack, free.console()));
            ORDER.forEach(running::stop);
            for (String operation : republications) {
                assertPublishedOnce(free.console(), operation);
            }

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

    /** The two releases store accounts, channels, rules and findings in different forms, and must show them alike. */
    private void shareRows(int writer, int reader) throws Exception {
        List<String> paths = createAlerting(writer);
        assertThat(read(reader, paths)).isEqualTo(read(writer, paths));

        String project = call(request(writer, account)).path("project_id").asText();
        JsonNode made =
                call(post(writer, "/v1/projects/" + project + "/accounts", "{\"name\":\"mixed-" + writer + "\"}"));
        assertThat(call(request(reader, "/v1/accounts/" + made.path("id").asText()))
                        .path("limits"))
                .isEqualTo(made.path("limits"));

        call(post(writer, account + "/advisor/actions/check", "{}"));
        String finding = account + "/findings/"
                + call(request(writer, account + "/findings")).at("/data/0/id").asText();
        JsonNode dismissed = call(post(writer, finding + "/actions/dismiss", "{\"reason\":\"known\"}"));
        call(post(reader, account + "/advisor/actions/check", "{}"));
        assertThat(call(request(reader, finding)).required("dismissal")).isEqualTo(dismissed.required("dismissal"));
    }

    /** Returns the paths of a new channel and a new rule. The channel is disabled, so nothing is sent. */
    private List<String> createAlerting(int port) throws Exception {
        String name = "mixed-" + ++streams;
        String channels = "/v1/orgs/" + tenant.path("organization").asText() + "/notification-channels";
        JsonNode channel = call(post(port, channels, """
                {"name":"%s","type":"slack","slack_url":"http://127.0.0.2:18094/hook","enabled":false}""".formatted(name)));
        JsonNode rule = call(post(port, account + "/alert-rules", """
                {"name":"%s","findings":["no_byte_limit","retention_near","no_standby"]}""".formatted(name)));
        return List.of(
                channels + "/" + channel.path("id").asText(),
                "/v1/alert-rules/" + rule.path("id").asText());
    }

    private List<JsonNode> read(int port, List<String> paths) throws Exception {
        List<JsonNode> answers = new ArrayList<>();
        for (String path : paths) {
            answers.add(call(request(port, path)));
        }
        return answers;
    }

    /** Makes a stream with a side stream, begins to publish that again, and returns the operation's path. */
    @SuppressWarnings("try") // Closing a jnats connection may throw InterruptedException.
    private String republish(Stack stack, int port) throws Exception {
        String live = "LIVE_" + port;
        String subject = "mixed." + port;
        String creds = call(post(port, "/v1/users/" + tenant.path("user").asText() + "/actions/issue", "{}"))
                .path("creds")
                .asText();
        try (Connection client =
                new TestingReleasedTenant(TestingStack.PREVIOUS_RELEASE, stack, tenant).connect(creds)) {
            JetStreamManagement manager = client.jetStreamManagement();
            String name = "UNCOPIED_" + live + "_20260101000000";
            StreamConfiguration.Builder side =
                    StreamConfiguration.builder().name(name).maxBytes(1 << 20);
            manager.addStream(side.subjects(subject).build());
            for (int i = 0; i < UNCOPIED; i++) {
                client.jetStream().publish(subject, new byte[1]);
            }
            manager.updateStream(side.subjects("$PENSTOCK.uncopied." + name).build());
            manager.addStream(side.name(live).subjects(subject).build());
        }
        JsonNode begun = call(post(port, account + "/streams/" + live + "/actions/republish-uncopied", "{}"));
        return "/v1/operations/" + begun.at("/operation/id").asText();
    }

    private void assertPublishedOnce(int port, String operation) throws Exception {
        TestingStack.await(
                operation,
                () -> !call(request(port, operation)).path("state").asText().equals("waiting"));
        JsonNode ended = call(request(port, operation));
        assertThat(ended.path("state").asText()).as("%s", ended).isEqualTo("succeeded");
        assertThat(call(request(port, ended.path("target").asText()))
                        .at("/state/messages")
                        .asInt())
                .isEqualTo(UNCOPIED);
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
