package io.penstock.localstack;

import static io.penstock.localstack.TestingStack.FIXTURES;
import static io.penstock.localstack.TestingStack.JSON;
import static io.penstock.localstack.TestingStack.PATIENCE;
import static io.penstock.localstack.TestingStack.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** The tenant of a release's stack fixture, as a client of the present services. */
@SuppressWarnings("try") // Closing a jnats connection may throw InterruptedException.
final class TestingReleasedTenant {
    /** Fields that move without a tenant's change: with the clock, with a restart, or when the present version sends claims again. */
    private static final Set<String> TRANSIENT =
            Set.of("etag", "sync", "cluster", "checks", "last_used_at", "last_active", "_nats.ver", "_nats.level");

    private final String release;
    private final Stack stack;
    private final JsonNode tenant;

    TestingReleasedTenant(String release, Stack stack, JsonNode tenant) {
        this.release = release;
        this.stack = stack;
        this.tenant = tenant;
    }

    /** Repeats the release's recorded REST calls, and lists the fields that differ. */
    List<String> differences() throws Exception {
        List<String> lines = Files.readAllLines(FIXTURES.resolve(release).resolve("api.jsonl"));
        assertThat(lines).hasSizeGreaterThan(20);
        List<String> differences = new ArrayList<>();
        String leafUrl = "nats-leaf://localhost:"
                + stack.defaultRegion().nodes().getFirst().leaf();
        for (String line : lines) {
            JsonNode recorded = JSON.readTree(line.replaceAll("nats-leaf://localhost:\\d+", leafUrl));
            String path = recorded.path("path").asText();
            if (path.equals("/v1/principal") && TestingStack.RELEASES.indexOf(release) < 2) {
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
        return differences;
    }

    /** An account answers 200 with unknown usage until the control plane has connected to the node. */
    private JsonNode read(String path, JsonNode recorded) throws Exception {
        AtomicReference<JsonNode> answer = new AtomicReference<>();
        TestingStack.await("the usage of " + path, () -> {
            answer.set(
                    call(recorded.has("body") ? post(path, recorded.path("body").asText()) : request(path)));
            return !recorded.at("/answer/usage/connections").isNumber()
                    || answer.get().at("/usage/connections").isNumber();
        });
        return answer.get();
    }

    /** Writes to each database and to the node's store, kills every process, and reads old and new data. */
    void assertNewWritesSurviveAKill(TestingStack running) throws Exception {
        String organization = "/v1/orgs/" + tenant.path("organization").asText();
        String account = "/v1/accounts/" + tenant.path("account").asText();
        String project = create(organization + "/projects", "{\"name\":\"today\"}");
        String budget = create(organization + "/budgets", "{\"name\":\"today\",\"amount\":100000}");
        call(post(account + "/streams", "{\"name\":\"TODAY\",\"max_bytes\":1048576}"));
        JsonNode issued = issue("user");
        try (Connection client = connect(issued.path("creds").asText())) {
            assertThat(client.jetStream()
                            .publish("orders.new", "today".getBytes(UTF_8))
                            .getSeqno())
                    .isEqualTo(4);
        }

        running.kill();
        for (String service : List.of("postgres", "node-a", "account-service", "billing", "control-plane")) {
            running.start(stack.service(service));
        }

        for (String path :
                List.of("/v1/projects/" + project, organization + "/budgets/" + budget, account + "/streams/TODAY")) {
            assertThat(call(request(path)).path("name").asText()).isEqualToIgnoringCase("today");
        }
        assertThat(call(request("/v1/issuances/"
                                + issued.requiredAt("/issuance/id").asText()))
                        .path("state")
                        .asText())
                .isEqualTo("active");
        try (Connection client = connect(issued.path("creds").asText())) {
            assertThat(order(client, 3)).isEqualTo("order 3");
            assertThat(order(client, 4)).isEqualTo("today");
        }
    }

    private String create(String path, String body) throws IOException, InterruptedException {
        return call(post(path, body)).required("id").asText();
    }

    /** The payload of a message in ORDERS. */
    static String order(Connection client, int sequence) throws IOException, InterruptedException {
        byte[] body = ("{\"seq\":" + sequence + "}").getBytes(UTF_8);
        byte[] answer =
                client.request("$JS.API.STREAM.MSG.GET.ORDERS", body, PATIENCE).getData();
        return new String(JSON.readTree(answer).requiredAt("/message/data").binaryValue(), UTF_8);
    }

    /** @param user the field of the tenant's file that has the user's id */
    JsonNode issue(String user) throws IOException, InterruptedException {
        return call(post("/v1/users/" + tenant.path(user).asText() + "/actions/issue", "{}"));
    }

    /** Tries again, since on a busy machine the first signature can take longer than the node waits for it. */
    Connection connect(String creds) throws IOException, InterruptedException {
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

    HttpRequest.Builder post(String path, String body) {
        return request(path)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(stack.consoleUrl() + path))
                .timeout(PATIENCE)
                .header("Authorization", "Bearer " + tenant.path("token").asText());
    }
}
