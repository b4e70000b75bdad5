package io.penstock.localstack;

import static io.penstock.localstack.TestingStack.FIXTURES;
import static io.penstock.localstack.TestingStack.JSON;
import static io.penstock.localstack.TestingStack.PATIENCE;
import static io.penstock.localstack.TestingStack.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.sun.net.httpserver.HttpServer;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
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
    /** Fields that move without a tenant's change: with the clock, with a restart, or when the present version sends claims again. */
    private static final Set<String> TRANSIENT =
            Set.of("etag", "sync", "cluster", "checks", "last_used_at", "last_active", "_nats.ver", "_nats.level");

    @TempDir
    private static Path homes;

    private static Path folder;
    private static TestingStack running;
    private static Stack stack;
    private static JsonNode tenant;

    @Parameter
    private String release;

    @BeforeParameterizedClassInvocation
    static void start(String release) throws Exception {
        folder = Files.createDirectory(homes.resolve(release));
        tenant = TestingStack.unpackRelease(release, folder);
        running = new TestingStack(folder);
        stack = running.stack;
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
        List<String> lines = Files.readAllLines(FIXTURES.resolve(release).resolve("api.jsonl"));
        assertThat(lines).hasSizeGreaterThan(20);
        List<String> differences = new ArrayList<>();
        String leafUrl = "nats-leaf://localhost:"
                + stack.defaultRegion().nodes().getFirst().leaf();
        for (String line : lines) {
            JsonNode recorded = JSON.readTree(line.replaceAll("nats-leaf://localhost:\\d+", leafUrl));
            String path = recorded.path("path").asText();
            if (path.equals("/v1/principal") && !hasConnectorsSchemasAndMqtt()) {
                // An owner's token with the scope * holds every permission, also those added since.
                ArrayNode permissions = (ArrayNode) recorded.at("/answer/organizations/0/permissions");
                if (release.equals(TestingStack.FIRST_RELEASE)) {
                    permissions.add("billing:read").add("billing:write");
                }
                permissions
                        .add("connectors:read")
                        .add("connectors:write")
                        .add("schemas:read")
                        .add("schemas:write");
            }
            compare(path, recorded.path("answer"), read(path, recorded), differences);
        }
        assertThat(differences).as("%s", differences).isEmpty();
    }

    /** An account answers 200 with unknown usage until the control plane has connected to the node. */
    private static JsonNode read(String path, JsonNode recorded) throws Exception {
        AtomicReference<JsonNode> answer = new AtomicReference<>();
        TestingStack.await("the usage of " + path, () -> {
            answer.set(
                    call(recorded.has("body") ? post(path, recorded.path("body").asText()) : request(path)));
            return !recorded.at("/answer/usage/connections").isNumber()
                    || answer.get().at("/usage/connections").isNumber();
        });
        return answer.get();
    }

    @Test
    void anExistingProjectKeepsOneReplicaAsItsMinimum() throws Exception {
        JsonNode account = call(request("/v1/accounts/" + tenant.path("account").asText()));
        JsonNode project =
                call(request("/v1/projects/" + account.path("project_id").asText()));
        assertThat(project.path("min_replicas").asInt()).isEqualTo(1);
    }

    @Test
    void anExistingOrganisationIsOnAPlanWithoutLimitsOrFee() throws Exception {
        JsonNode plan = call(request("/v1/orgs/" + tenant.path("organization").asText() + "/subscription"))
                .path("plan");
        assertThat(plan.path("key").asText()).isEqualTo("unlimited");
        assertThat(plan.path("price").asText()).isEqualTo("0");
        assertThat(plan.path("limits")).isNotEmpty().allMatch(limit -> limit.asLong() == -1);
    }

    @Test
    void theStoredKeySignsACredentialThatReadsTheStoredMessages() throws Exception {
        String creds = issue("user").path("creds").asText();
        // The release's own credential expires, so it is not used. The same signer shows that it would still be
        // trusted.
        assertThat(issuer(creds))
                .startsWith("A")
                .isEqualTo(issuer(Files.readString(folder.resolve("test-only.creds"))));
        try (Connection client = connect(creds)) {
            byte[] answer = client.request("$JS.API.STREAM.MSG.GET.ORDERS", "{\"seq\":3}".getBytes(UTF_8), PATIENCE)
                    .getData();
            assertThat(JSON.readTree(answer).at("/message/data").binaryValue())
                    .asString(UTF_8)
                    .isEqualTo("order 3");
        }
    }

    @Test
    void aBoundSchemaRefusesOnlyABadMessage() throws Exception {
        if (!hasConnectorsSchemasAndMqtt()) {
            return;
        }
        try (Connection client = connect(issue("user").path("creds").asText())) {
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
            call(post(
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
                        issue("device").path("jwt").asText());
        Process device =
                new ProcessBuilder(options.split(" ")).redirectErrorStream(true).start();

        assertThat(device.getInputStream()).isEmpty();
        assertThat(device.waitFor()).isZero();
        assertThat(call(request("/v1/accounts/" + tenant.path("account").asText() + "/mqtt/retained"))
                        .findValuesAsText("topic"))
                .containsExactlyInAnyOrder("plant/press-7/state", "plant/press-7/new");
    }

    @Test
    void aTenantsKeySignsAUserWhoGetsTheStoredTemplate() throws Exception {
        if (!hasOwnIdentities()) {
            return;
        }
        try (Connection alice = connect(ownKeys().credentialsOf("alice"))) {
            assertPublishesOnlyAs("alice", alice);
        }
    }

    @Test
    void theReleasedSentinelLeadsToTheCallout() throws Exception {
        if (!hasOwnIdentities()) {
            return;
        }
        try (Connection service = connect(issue("callout").path("creds").asText())) {
            ownKeys().admitEveryoneAs("bob", service);
            try (Connection bob = connect(Files.readString(folder.resolve("sentinel.creds")))) {
                assertPublishesOnlyAs("bob", bob);
            }
        }
    }

    private static TestingTenantKeys ownKeys() throws IOException, InterruptedException {
        JsonNode account = call(request("/v1/accounts/" + tenant.path("account").asText()));
        return new TestingTenantKeys(folder, account.path("public_key").asText());
    }

    private static void assertPublishesOnlyAs(String id, Connection user) throws Exception {
        try (Connection application = connect(issue("user").path("creds").asText())) {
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

    /** @param user the field of the tenant's file that has the user's id */
    private static JsonNode issue(String user) throws IOException, InterruptedException {
        return call(post("/v1/users/" + tenant.path(user).asText() + "/actions/issue", "{}"));
    }

    /** Tries again, since on a busy machine the first signature can take longer than the node waits for it. */
    private static Connection connect(String creds) throws IOException, InterruptedException {
        Options options = Options.builder()
                .server(stack.defaultRegion().brokerUrls())
                .connectionTimeout(Duration.ofSeconds(10))
                .authHandler(Nats.staticCredentials(creds.getBytes(UTF_8)))
                .build();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return Nats.connect(options);
            } catch (IOException refused) {
                if (System.nanoTime() > deadline) {
                    throw refused;
                }
                LockSupport.parkNanos(200_000_000);
            }
        }
    }

    /** New fields are allowed. */
    private static void compare(String at, JsonNode old, JsonNode now, List<String> differences) {
        if (old.isObject() && now.isObject()) {
            old.properties().stream()
                    .filter(field -> !TRANSIENT.contains(field.getKey()) && !dependsOnTheDate(at, field.getKey()))
                    .forEach(field -> compare(
                            at + "/" + field.getKey(), field.getValue(), now.path(field.getKey()), differences));
        } else if (old.isArray() && now.isArray() && old.size() == now.size()) {
            for (int i = 0; i < old.size(); i++) {
                compare(at + "/" + i, old.get(i), now.get(i), differences);
            }
        } else if (!old.equals(now)) {
            differences.add(at + " was " + old + " and is " + now);
        }
    }

    private static boolean dependsOnTheDate(String at, String field) {
        boolean token = at.startsWith("/v1/tokens/") || at.equals("/v1/principal/token");
        boolean credential = at.startsWith("/v1/issuances/") || at.startsWith("/v1/mqtt-devices/");
        return (token && field.equals("expires_at")) || (credential && field.equals("state"));
    }

    private static String issuer(String creds) throws IOException {
        String jwt =
                creds.lines().filter(line -> line.startsWith("ey")).findFirst().orElseThrow();
        return JSON.readTree(Base64.getUrlDecoder().decode(jwt.split("\\.", -1)[1]))
                .path("iss")
                .asText();
    }

    private static HttpRequest.Builder post(String path, String body) {
        return request(path)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(stack.consoleUrl() + path))
                .timeout(PATIENCE)
                .header("Authorization", "Bearer " + tenant.path("token").asText());
    }
}
