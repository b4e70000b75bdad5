package io.penstock.localstack;

import static io.penstock.localstack.TestingStack.JSON;
import static io.penstock.localstack.TestingStack.PATIENCE;
import static io.penstock.localstack.TestingStack.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Starts the present programs on the databases, key files, resolver folder and store that a release wrote:
 * docs/internals/release-fixtures.md. API tokens need no identity provider, so none is started.
 */
@Tag("e2e")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("try") // Closing a jnats connection may throw InterruptedException.
@ParameterizedClass
@FieldSource("io.penstock.localstack.TestingStack#RELEASES")
class ReleasedStackTest {
    @TempDir
    private static Path homes;

    private static Path folder;
    private static TestingStack running;
    private static Stack stack;
    private static JsonNode tenant;
    private static TestingReleasedTenant api;

    @Parameter
    private String release;

    @BeforeParameterizedClassInvocation
    static void start(String release) throws Exception {
        folder = Files.createDirectory(homes.resolve(release));
        tenant = TestingStack.unpackRelease(release, folder);
        running = new TestingStack(folder);
        stack = running.stack;
        api = new TestingReleasedTenant(release, stack, tenant);
        running.loadRelease(folder);
        // The node comes first, so that it has only its resolver folder to know the accounts from.
        for (String service : List.of("node-a", "account-service", "billing", "control-plane")) {
            running.start(stack.service(service));
        }
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        running.close();
    }

    @Test
    @Order(1) // Before a credential is issued, which changes the user.
    void theApiShowsEveryObjectAsTheReleaseDid() throws Exception {
        assertThat(api.differences()).isEmpty();
    }

    @Test
    void anExistingProjectKeepsOneReplicaAsItsMinimum() throws Exception {
        JsonNode account =
                call(api.request("/v1/accounts/" + tenant.path("account").asText()));
        JsonNode project =
                call(api.request("/v1/projects/" + account.path("project_id").asText()));
        assertThat(project.path("min_replicas").asInt()).isEqualTo(1);
    }

    @Test
    void anExistingOrganisationIsOnAPlanWithoutLimitsOrFee() throws Exception {
        JsonNode plan = call(api.request(
                        "/v1/orgs/" + tenant.path("organization").asText() + "/subscription"))
                .path("plan");
        assertThat(plan.path("key").asText()).isEqualTo("unlimited");
        assertThat(plan.path("price").asText()).isEqualTo("0");
        assertThat(plan.path("limits")).isNotEmpty().allMatch(limit -> limit.asLong() == -1);
    }

    @Test
    void theStoredKeySignsACredentialThatReadsTheStoredMessages() throws Exception {
        String creds = api.issue("user").path("creds").asText();
        // The release's own credential expires, so it is not used. The same signer shows that it would still be
        // trusted.
        assertThat(issuer(creds))
                .startsWith("A")
                .isEqualTo(issuer(Files.readString(folder.resolve("test-only.creds"))));
        try (Connection client = api.connect(creds)) {
            assertThat(TestingReleasedTenant.order(client, 3)).isEqualTo("order 3");
        }
    }

    @Test
    void aBoundSchemaRefusesOnlyABadMessage() throws Exception {
        if (!hasConnectorsSchemasAndMqtt()) {
            return;
        }
        try (Connection client = api.connect(api.issue("user").path("creds").asText())) {
            assertThat(publishTrip(client, "{}").at("/error/err_code").asInt()).isEqualTo(19001);
            assertThat(publishTrip(client, "{\"id\":9}").path("seq").asInt()).isEqualTo(9);
        }
    }

    private static JsonNode publishTrip(Connection client, String payload) throws Exception {
        return JSON.readTree(
                client.request("trips.new", payload.getBytes(UTF_8), PATIENCE).getData());
    }

    /** The address and the header are the connector's secrets in tests/releases/make/tenant.tf. */
    @Test
    void aConnectorSendsAnArchivedMessageWithItsStoredSecret() throws Exception {
        if (!hasConnectorsSchemasAndMqtt()) {
            return;
        }
        CompletableFuture<String> first = new CompletableFuture<>();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 18093), 0);
        webhook.createContext("/trips", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                exchange.sendResponseHeaders(204, -1);
                first.complete(exchange.getRequestHeaders().getFirst("Authorization") + " " + body);
            }
        });
        webhook.start();
        try {
            running.start(stack.service("connectors"));
            call(api.post(
                    "/v1/accounts/%s/connectors/%s/actions/resume"
                            .formatted(
                                    tenant.path("account").asText(),
                                    tenant.path("connector").asText()),
                    "{}"));

            assertThat(first).succeedsWithin(PATIENCE).asString().startsWith("Bearer test-only {\"id\":1,");
        } finally {
            running.stop("connectors");
            webhook.stop(0);
        }
    }

    /** The release's own password expires, so the device gets a new one. */
    @Test
    void aDeviceLogsInAndPublishesToItsTopic() throws Exception {
        if (!hasConnectorsSchemasAndMqtt()) {
            return;
        }
        String options = "mosquitto_pub -h 127.0.0.1 -p %d -V 5 -q 1 -r -t plant/press-7/new -m on -u press -P %s"
                .formatted(
                        stack.defaultRegion().nodes().getFirst().mqtt(),
                        api.issue("device").path("jwt").asText());
        Process device =
                new ProcessBuilder(options.split(" ")).redirectErrorStream(true).start();

        assertThat(device.getInputStream()).isEmpty();
        assertThat(device.waitFor()).isZero();
        assertThat(call(api.request("/v1/accounts/" + tenant.path("account").asText() + "/mqtt/retained"))
                        .findValuesAsText("topic"))
                .containsExactlyInAnyOrder("plant/press-7/state", "plant/press-7/new");
    }

    @Test
    void aTenantsKeySignsAUserWhoGetsTheStoredTemplate() throws Exception {
        if (!hasOwnIdentities()) {
            return;
        }
        try (Connection alice = api.connect(ownKeys().credentialsOf("alice"))) {
            assertPublishesOnlyAs("alice", alice);
        }
    }

    @Test
    void theReleasedSentinelLeadsToTheCallout() throws Exception {
        if (!hasOwnIdentities()) {
            return;
        }
        try (Connection service = api.connect(api.issue("callout").path("creds").asText())) {
            ownKeys().admitEveryoneAs("bob", service);
            try (Connection bob = api.connect(Files.readString(folder.resolve("sentinel.creds")))) {
                assertPublishesOnlyAs("bob", bob);
            }
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // A failure could leave the services down.
    void newWritesSurviveAKill() throws Exception {
        api.assertNewWritesSurviveAKill(running);
    }

    private static TestingTenantKeys ownKeys() throws IOException, InterruptedException {
        JsonNode account =
                call(api.request("/v1/accounts/" + tenant.path("account").asText()));
        return new TestingTenantKeys(folder, account.path("public_key").asText());
    }

    private static void assertPublishesOnlyAs(String id, Connection user) throws Exception {
        try (Connection application =
                api.connect(api.issue("user").path("creds").asText())) {
            Subscription notes = application.subscribe("users.*.notes");
            application.flush(PATIENCE);
            user.publish("users.other.notes", null);
            user.publish("users." + id + ".notes", null);
            assertThat(notes.nextMessage(PATIENCE).getSubject()).isEqualTo("users." + id + ".notes");
        }
    }

    private boolean hasOwnIdentities() {
        return TestingStack.RELEASES.indexOf(release) >= 3;
    }

    private boolean hasConnectorsSchemasAndMqtt() {
        return TestingStack.RELEASES.indexOf(release) >= 2;
    }

    private static String issuer(String creds) throws IOException {
        String jwt =
                creds.lines().filter(line -> line.startsWith("ey")).findFirst().orElseThrow();
        return JSON.readTree(Base64.getUrlDecoder().decode(jwt.split("\\.", -1)[1]))
                .path("iss")
                .asText();
    }
}
