package io.penstock.server.listener;

import static io.penstock.server.TestingIdentities.pair;
import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.IssuedPassword;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.PresetMarks;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.server.listener.TestingHttpClient.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Publish, fetch and ack by HTTP, in a cluster of three. Each test has an account of its own. */
@Tag("wire")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HttpRoutesWireTest {
    private static final String FETCH = "fetch/JOBS/worker";
    private static final String NOW = "{\"batch\":100,\"wait\":\"0s\"}";
    private static final int MAX_PAYLOAD = 1 << 20;
    private static final List<String> CONSUME = List.of(
            "$JS.API.CONSUMER.MSG.NEXT.JOBS.worker",
            "$JS.ACK.JOBS.worker.*.*.*.*.*",
            "$JS.ACK.*.*.JOBS.worker.*.*.*.*.>");
    private static final List<String> PRESET_INBOX = List.of(PresetMarks.SHARED_INBOX, PresetMarks.OWN_INBOXES);

    @AutoClose
    private static TestingProcessCluster nodes;

    private static TestingIdentities identities;

    @AutoClose
    private final TestingSites resources = new TestingSites(Path.of(""));

    private Tenant tenant;
    private String password;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, 3, identities, null);
        nodes.configure("""
                websocket { listen: "127.0.0.1:-1", no_tls: true, token_cookie: token, trusted_proxies: ["127.0.0.1/32"] }
                """);
        nodes.startAll();
    }

    @BeforeEach
    void makeTenant() throws Exception {
        tenant = new Tenant();
        password = tenant.password;
    }

    @Test
    void aJobIsSentOnceFetchedAndAcknowledged() throws Exception {
        TestingHttpClient client = client();
        String binary = "\0ÿ\r\nPUB jobs.smuggled 0\r\n\r\n";
        String[] headers = {
            "nats-msg-id: 7", "Traceparent: 00-a-b-01", "Penstock-Header-Kind: a", "Penstock-Header-Kind: b"
        };
        assertThat(client.post(password, "publish/jobs.%C3%A4", binary, headers).json())
                .hasToString("{\"stream\":\"JOBS\",\"seq\":\"1\",\"duplicate\":false}");
        assertThat(client.post(password, "publish/jobs.a", "", "NATS-MSG-ID: 7").text("/duplicate"))
                .isEqualTo("true");
        client.post(password, "publish/jobs.b", "text");

        Response fetched = client.post(password, FETCH, "{\"batch\":10}");
        assertThat(fetched.json().get("messages")).hasSize(2);
        assertThat(fetched.text("/messages/0/subject")).isEqualTo("jobs.ä");
        assertThat(Base64.getDecoder().decode(fetched.text("/messages/0/payload/data")))
                .isEqualTo(binary.getBytes(ISO_8859_1));
        assertThat(fetched.json().at("/messages/0/headers"))
                .hasToString("{\"Nats-Msg-Id\":[\"7\"],\"traceparent\":[\"00-a-b-01\"],\"Kind\":[\"a\",\"b\"]}");
        assertThat(fetched.json().at("/messages/1/payload")).hasToString("{\"encoding\":\"utf8\",\"data\":\"text\"}");
        assertThat(client.post(password, "acks", acks(fetched, "progress")).text("/confirmed"))
                .isEqualTo("2");
        assertThat(client.post(password, "acks", acks(fetched, "nak")).status()).isEqualTo(200);

        Response again = client.post(password, FETCH, "");
        assertThat(again.text("/messages/0/deliveries")).isEqualTo("2");
        assertThat(client.post(password, "acks", acks(again, "term")).status()).isEqualTo(200);
        Response last = client.post(password, FETCH, "");
        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(client.post(password, "acks", acks(last, "ack")).status())
                    .isEqualTo(200);
        }
        assertThat(tenant.api("STREAM.INFO.JOBS", "").at("/state/messages").asInt())
                .isZero();
        Response empty = client.post(password, FETCH, NOW);
        assertThat(empty.json()).hasToString("{\"messages\":[]}");
        assertThat(client.post(password, "acks", acks(empty, "ack")).text("/confirmed"))
                .isEqualTo("0");
    }

    @Test
    void aWaitingFetchEndsWithItsFirstJobAndAClosedOneTakesNone() throws Exception {
        try (TestingHttpClient gone = client()) {
            gone.send(TestingHttpClient.request(password, FETCH, ""));
            tenant.awaitWaiting(1);
        }
        tenant.awaitWaiting(0);
        TestingHttpClient worker = client().send(TestingHttpClient.request(password, FETCH, "{\"batch\":100}"));
        tenant.awaitWaiting(1);
        client().post(password, "publish/jobs.a", "1");
        assertThat(worker.read().text("/messages/0/deliveries")).isEqualTo("1");
        assertThat(worker.post(password, FETCH, "{\"wait\":\"50ms\"}").json().get("messages"))
                .isEmpty();
    }

    @Test
    void aFetchDoesNotWaitForTheAcksOfItsOwnJobs() throws Exception {
        tenant.api("CONSUMER.CREATE.JOBS.worker", """
                {"stream_name":"JOBS","config":{"durable_name":"worker","ack_policy":"explicit","max_ack_pending":1}}""");
        TestingHttpClient client = client();
        client.post(password, "publish/jobs.a", "1");
        client.post(password, "publish/jobs.a", "2");
        long began = System.nanoTime();
        Response first = client.post(password, FETCH, "{\"batch\":10}");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(15));
        assertThat(first.json().findValuesAsText("data")).containsExactly("1");
        assertThat(client.post(password, FETCH, NOW).json()).hasToString("{\"messages\":[]}");

        client.send(TestingHttpClient.request(password, FETCH, "{\"batch\":10}"));
        tenant.awaitWaiting(1);
        client().post(password, "acks", acks(first, "ack"));
        assertThat(client.read().json().findValuesAsText("data")).containsExactly("2");
    }

    @Test
    void aClientThatSendsItsBodySlowlyCanReadItsRefusal() throws Exception {
        String head = "POST /v1/publish/jobs.a HTTP/1.1\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n";
        TestingHttpClient unknown = client().send(head.formatted("wrong", 100));
        TestingHttpClient large = client().send(head.formatted(password, MAX_PAYLOAD + 1));
        TestingHttpClient worker = client();
        for (int piece = 0; piece < 10; piece++) {
            assertThat(worker.post(password, FETCH, "{\"wait\":\"100ms\"}").status())
                    .isEqualTo(200);
            unknown.send("x");
            large.send("x");
        }
        assertProblem(unknown.read(), 401, "unauthenticated");
        assertProblem(large.read(), 413, "payload_too_large");
    }

    @Test
    void aHeldJobStaysWithItsWorkerWhenTheConnectionCloses() throws Exception {
        client().post(password, "publish/jobs.a", "1");
        Response fetched;
        try (TestingHttpClient function = client()) {
            fetched = function.post(password, FETCH, "");
        }
        assertThat(client().post(password, FETCH, "{\"wait\":\"2s\"}").json().get("messages"))
                .isEmpty();
        assertThat(client().post(password, "acks", acks(fetched, "ack")).text("/confirmed"))
                .isEqualTo("1");
    }

    @Test
    void twoTenantsOnOneConnectionNeverMix() throws Exception {
        Tenant other = new Tenant();
        TestingHttpClient proxy = client();
        for (int i = 0; i < 10; i++) {
            assertThat(proxy.post(password, "publish/jobs.a", "ours").text("/seq"))
                    .isEqualTo("" + (i + 1));
            assertThat(proxy.post(other.password, "publish/jobs.a", "theirs").text("/seq"))
                    .isEqualTo("" + (i + 1));
        }
        JsonNode listed = nodes.node(0).json("connz?acc=" + other.account.publicKey());
        assertThat(listed.get("connections"))
                .filteredOn(one -> one.path("lang").asText().equals("http"))
                .singleElement()
                .satisfies(one -> assertThat(one.path("in_msgs").asInt()).isEqualTo(1));
        assertThat(nodes.node(0).json("connz?acc=" + tenant.account.publicKey()).findValuesAsText("lang"))
                .doesNotContain("http");
        Response ours = proxy.post(password, FETCH, NOW);
        assertThat(ours.json().findValuesAsText("data")).hasSize(10).containsOnly("ours");
        assertThat(proxy.post(other.password, FETCH, NOW).json().findValuesAsText("data"))
                .hasSize(10)
                .containsOnly("theirs");
        proxy.post(other.password, "acks", acks(ours, "ack"));
        assertThat(tenant.api("STREAM.INFO.JOBS", "").at("/state/messages").asInt())
                .isEqualTo(10);
    }

    @Test
    void everyRequestNeedsItsOwnAuthorization() throws Exception {
        String ofMqtt = tenant.issue(limits(List.of(), List.of(), List.of(), List.of("MQTT", "MQTT_WS")));
        for (String token : new String[] {null, "", IssuedPassword.generate(new SecureRandom()), ofMqtt}) {
            TestingHttpClient client = client();
            assertThat(client.post(password, FETCH, NOW).status()).isEqualTo(200);
            assertProblem(
                    client.post(token, "publish/jobs.a", "", "Cookie: token=" + password), 401, "unauthenticated");
            assertThat(client.ends()).isTrue();
        }
        String ofOffice = tenant.issue(limits(List.of(), List.of(), List.of("10.1.0.0/16"), List.of("WEBSOCKET")));
        TestingHttpClient proxy = client();
        assertThat(proxy.post(ofOffice, "publish/jobs.a", "", "X-Forwarded-For: 10.1.0.1")
                        .text("/seq"))
                .isEqualTo("1");
        assertProblem(proxy.post(ofOffice, "publish/jobs.a", "", "X-Forwarded-For: 10.2.0.1"), 401, "unauthenticated");
    }

    @Test
    void aRevokedPasswordEndsOpenConnectionsAndWaitingFetches() throws Exception {
        TestingHttpClient waiting = client().send(TestingHttpClient.request(password, FETCH, ""));
        tenant.awaitWaiting(1);
        TestingHttpClient busy = client();
        assertThat(busy.post(password, "publish/jobs", "").status()).isEqualTo(404);
        String request = TestingHttpClient.request(password, "publish/jobs.a", "late");
        busy.send(request.substring(0, request.length() - 1));
        push(tenant.claims().revocations(Map.of("*", now())).build());
        assertProblem(waiting.read(), 401, "unauthenticated");
        assertProblem(busy.read(), 401, "unauthenticated");
        assertProblem(client().post(password, "publish/jobs.a", ""), 401, "unauthenticated");
    }

    @Test
    void aReceiptPublishesNowhereElse() throws Exception {
        String real = "$JS.ACK.JOBS.worker.1.1.1.1.0";
        for (String receipt : List.of(
                "jobs.a",
                "$JS.API.STREAM.PURGE.JOBS",
                real + " x 0\\r\\n\\r\\nPUB jobs.a",
                real + " jobs.a",
                "$JS.ACK.>")) {
            String body = "{\"acks\":[{\"receipt\":\"" + receipt + "\"}]}";
            assertProblem(client().post(password, "acks", body), 422, "validation_failed");
        }
        for (String subject : List.of("$JS.API.STREAM.DELETE.JOBS", "jobs.a%20b", "jobs.a%0D%0APING", "jobs.*")) {
            assertProblem(client().post(password, "publish/" + subject, ""), 422, "validation_failed");
        }
        assertThat(tenant.api("STREAM.INFO.JOBS", "").at("/state/last_seq").asInt(-1))
                .isZero();
    }

    @Test
    void presetsWorkWithoutSetUpAndAllowNothingElse() throws Exception {
        for (List<String> inbox : List.of(PRESET_INBOX, List.of("_INBOX_alice.>", PresetMarks.OWN_INBOXES))) {
            String sender = tenant.issue(limits(List.of("jobs.mine"), inbox, List.of(), List.of()));
            String worker = tenant.issue(limits(CONSUME, inbox, List.of(), List.of()));
            assertThat(client().post(sender, "publish/jobs.mine", "1").status()).isEqualTo(200);
            assertProblem(client().post(sender, "publish/jobs.other", ""), 403, "permission_denied");
            assertProblem(client().post(sender, FETCH, ""), 403, "permission_denied");
            Response fetched = client().post(worker, FETCH, "{\"batch\":5}");
            assertThat(fetched.json().get("messages")).hasSize(1);
            assertProblem(client().post(sender, "acks", acks(fetched, "ack")), 403, "permission_denied");
            assertThat(client().post(worker, "acks", acks(fetched, "ack")).status())
                    .isEqualTo(200);
        }
        String deaf = tenant.issue(limits(List.of("jobs.>"), List.of("news"), List.of(), List.of()));
        assertProblem(client().post(deaf, "publish/jobs.a", ""), 403, "permission_denied");
        assertThat(tenant.api("STREAM.INFO.JOBS", "").at("/state/last_seq").asInt())
                .isEqualTo(2);
    }

    @Test
    void aUserWhoLearnsTheInboxReadsNoReply() throws Exception {
        String sender = tenant.issue(limits(List.of("jobs.>"), PRESET_INBOX, List.of(), List.of()));
        Connection neighbour = connect(0, tenant.issue(limits(List.of("x"), PRESET_INBOX, List.of(), List.of())));
        TestingHttpClient client = client();
        client.post(sender, "publish/jobs.a", "");
        String inbox = nodes.node(0)
                .json("connz?subs=1&acc=" + tenant.account.publicKey())
                .get("connections")
                .valueStream()
                .filter(one -> one.path("lang").asText().equals("http"))
                .map(one -> one.at("/subscriptions_list/0").asText())
                .findFirst()
                .orElseThrow();
        assertThat(inbox).startsWith("_INBOX.");
        Subscription overheard = neighbour.subscribe(inbox);
        neighbour.flush(PATIENCE);
        assertThat(client.post(sender, "publish/jobs.a", "").text("/seq")).isEqualTo("2");
        neighbour.flush(PATIENCE);
        assertThat(overheard.nextMessage(Duration.ofMillis(100))).isNull();
    }

    @Test
    void refusalsAreProblemsThatSayWhetherToRetry() throws Exception {
        assertProblem(client().post(password, "publish/jbos.a", ""), 404, "not_found");
        assertProblem(client().post(password, "fetch/JOBS/wroker", ""), 404, "not_found");
        assertProblem(client().post(password, "fetch/JBOS/worker", NOW), 404, "not_found");
        assertProblem(client().post(password, "accounts", ""), 404, "not_found");
        assertProblem(client().post(password, FETCH, "{\"batch\":101}"), 422, "validation_failed");
        assertProblem(client().post(password, FETCH, "{\"wait\":\"21s\"}"), 422, "validation_failed");
        assertProblem(client().post(password, FETCH, "{\"max\":1}"), 400, "unknown_field");
        assertProblem(client().post(password, FETCH + "?batch=2", ""), 400, "invalid_request");
        assertProblem(client().send("GET /v1/acks HTTP/1.1\r\n\r\n").read(), 405, "method_not_allowed");
        Response wrong = client().post(password, "publish/jobs.a", "", "Nats-Expected-Stream: OTHER");
        assertProblem(wrong, 422, "broker_rejected");
        assertThat(wrong.text("/params/err_code")).isEqualTo("10060");

        tenant.api(
                "STREAM.CREATE.FULL", "{\"name\":\"FULL\",\"subjects\":[\"full\"],\"max_msgs\":1,\"discard\":\"new\"}");
        client().post(password, "publish/full", "");
        assertProblem(client().post(password, "publish/full", ""), 503, "unavailable");

        String single = tenant.issue(UserLimits.UNLIMITED.withPermissions(new Permissions(
                new Permissions.Rules(List.of(), List.of(PresetMarks.connections(1))), Permissions.Rules.NONE, null)));
        // An idle connection gives way to the next one, and a waiting fetch does not.
        client().post(single, FETCH, NOW);
        client().send(TestingHttpClient.request(single, FETCH, ""));
        tenant.awaitWaiting(1);
        assertProblem(client().post(single, "publish/jobs.a", ""), 429, "quota_exceeded");
    }

    @Test
    void bodiesHeadersAndIdleConnectionsHaveBounds() throws Exception {
        TestingHttpClient idle = client();
        idle.post(password, FETCH, NOW);
        TestingHttpClient client = client();
        for (int i = 0; i < 5; i++) {
            assertThat(client.post(password, "publish/jobs.a", "x".repeat(MAX_PAYLOAD))
                            .status())
                    .isEqualTo(200);
        }
        assertThat(client.post(password, FETCH, NOW).json().get("messages")).hasSize(3);
        String head = "POST /v1/publish/jobs.a HTTP/1.1\r\nAuthorization: Bearer " + password + "\r\n";
        assertProblem(
                client().send(head + "Content-Length: " + (MAX_PAYLOAD + 1) + "\r\n\r\n")
                        .read(),
                413,
                "payload_too_large");
        assertProblem(
                client().send(head + "Transfer-Encoding: chunked\r\n\r\n100001\r\n" + "x".repeat(MAX_PAYLOAD + 1))
                        .read(),
                413,
                "payload_too_large");
        String large = "X-Large: " + "x".repeat(40_000);
        assertProblem(client().post(password, "acks", "", large), 431, "headers_too_large");
        assertProblem(client.send(head + large).read(), 431, "headers_too_large");
        assertThat(idle.ends()).isTrue();
    }

    @Test
    void continueChunksPipelinesAndPreflightsFollowHttp() throws Exception {
        TestingHttpClient client = client().send("POST /v1/publish/jobs.a HTTP/1.1\r\nAuthorization: bearer " + password
                + "\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
        assertThat(client.read().status()).isEqualTo(100);
        assertThat(client.send("1\r\na\r\n2\r\nbc\r\n0\r\n\r\n").read().text("/seq"))
                .isEqualTo("1");
        client.send(TestingHttpClient.request(password, FETCH, "")
                + TestingHttpClient.request(password, "publish/jobs.a", "pipelined"));
        assertThat(client.read().text("/messages/0/payload/data")).isEqualTo("abc");
        assertThat(client.ends()).isTrue();
        assertThat(tenant.api("STREAM.INFO.JOBS", "").at("/state/last_seq").asInt())
                .isEqualTo(1);

        Response preflight = client().send("OPTIONS /v1/acks HTTP/1.1\r\nOrigin: https://app.example\r\n"
                        + "Access-Control-Request-Headers: authorization,nats-msg-id\r\n\r\n")
                .read();
        assertThat(preflight.status()).isEqualTo(204);
        assertThat(preflight.headers())
                .containsEntry("Access-Control-Allow-Origin", "*")
                .containsEntry("Access-Control-Allow-Headers", "authorization,nats-msg-id")
                .doesNotContainKey("Access-Control-Allow-Credentials");
    }

    @Test
    void aRateDelaysRequestsAndLosesNone() throws Exception {
        push(tenant.claims().tags(List.of("penstock-rate:bytes:100000")).build());
        TestingHttpClient client = client();
        for (int job = 1; job <= 4; job++) {
            assertThat(client.post(password, "publish/jobs.a", "x".repeat(100_000))
                            .text("/seq"))
                    .isEqualTo("" + job);
        }
        nodes.node(0).awaitLog("of account " + tenant.account.publicKey() + " is rate limited");
    }

    @Test
    void aPooledSocketCanBecomeAWebSocket() throws Exception {
        TestingHttpClient proxy = client();
        assertThat(proxy.post(password, "publish/jobs.a", "").status()).isEqualTo(200);
        proxy.send("GET / HTTP/1.1\r\nHost: node\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n");
        assertThat(proxy.read().status()).isEqualTo(101);
        assertThat(proxy.line()).contains("INFO {");
        // One masked frame, whose mask is zero. The HTTP caller's login must be gone.
        proxy.send("\u0082\u008b\0\0\0\0PUB a 0\r\n\r\n");
        assertThat(proxy.line()).contains("Authorization Violation");
    }

    @Test
    void noTokenBecomesTheDefaultUserAndOriginsApply(@TempDir Path directory) throws Exception {
        TestingSites sites = resources.keep(new TestingSites(directory));
        int port = sites.start(TestingProgram.OURS, "alone", """
                accounts { A { users: [ { user: a, password: a } ] } }
                no_auth_user: a
                websocket { listen: "127.0.0.1:-1", no_tls: true, no_auth_user: a, allowed_origins: ["https://app.example"] }
                """).port("websocket");
        for (String token : new String[] {null, " ", "wrong"}) {
            assertProblem(
                    resources.keep(new TestingHttpClient(port)).post(token, "publish/a", ""), 401, "unauthenticated");
        }
        Response foreign = resources
                .keep(new TestingHttpClient(port))
                .post("wrong", "publish/a", "", "Origin: https://other.example");
        assertProblem(foreign, 403, "permission_denied");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aKilledLeaderLosesNoJobAndDoublesNone() throws Exception {
        int leader = Integer.parseInt(tenant.api("STREAM.INFO.JOBS", "")
                .at("/cluster/leader")
                .asText()
                .substring(1));
        int port = nodes.node((leader + 1) % 3).port("websocket");
        TestingHttpClient waiting = resources.keep(new TestingHttpClient(port));
        waiting.send(TestingHttpClient.request(password, FETCH, ""));
        tenant.awaitWaiting(1);
        nodes.kill(leader);
        for (int job = 0; job < 50; job++) {
            retried(port, "publish/jobs.a", "" + job, "Nats-Msg-Id: " + job);
        }
        Response fetched = waiting.read();
        assertThat(fetched.status()).isIn(200, 503, 504);
        Map<String, Set<String>> sequences = new HashMap<>();
        while (sequences.size() < 50) {
            fetched.json()
                    .path("messages")
                    .forEach(message -> sequences
                            .computeIfAbsent(message.at("/payload/data").asText(), _ -> new HashSet<>())
                            .add(message.get("seq").asText()));
            retried(port, "acks", acks(fetched, "ack"));
            fetched = retried(port, FETCH, "{\"batch\":10,\"wait\":\"1s\"}");
        }
        assertThat(sequences.values().stream().flatMap(Set::stream))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 50).mapToObj(Integer::toString).toList());
    }

    /** Repeats a request as a client would, but only after problems that ask for it. */
    private Response retried(int port, String path, String body, String... headers) throws IOException {
        for (int attempt = 0; ; attempt++) {
            try (TestingHttpClient client = new TestingHttpClient(port)) {
                Response response = client.post(password, path, body, headers);
                if (response.status() == 200) {
                    return response;
                }
                assertThat(response.headers()).as("%s", response).containsKey("Retry-After");
                assertThat(attempt).as("%s", response).isLessThan(10);
            }
        }
    }

    private TestingHttpClient client() throws IOException {
        return resources.keep(new TestingHttpClient(nodes.node(0).port("websocket")));
    }

    private Connection connect(int node, String token) throws Exception {
        return resources.keep(Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + nodes.node(node).port("nats"))
                .token(token.toCharArray())
                .connectionTimeout(PATIENCE)
                .noReconnect()
                .build()));
    }

    private static void assertProblem(Response response, int status, String code) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.text("/code")).isEqualTo(code);
        assertThat(response.headers()).containsEntry("Content-Type", "application/problem+json");
        assertThat(response.headers().containsKey("Retry-After")).isEqualTo(status == 429 || status == 503);
    }

    private static String acks(Response fetched, String action) {
        return fetched.json().findValuesAsText("receipt").stream()
                .map(receipt -> "{\"receipt\":\"" + receipt + "\",\"action\":\"" + action + "\"}")
                .collect(Collectors.joining(",", "{\"acks\":[", "]}"));
    }

    private static UserLimits limits(
            List<String> publish, List<String> subscribe, List<String> sources, List<String> types) {
        Permissions rights = new Permissions(
                new Permissions.Rules(publish, List.of()), new Permissions.Rules(subscribe, List.of()), null);
        return new UserLimits(rights, sources, List.of(), "", -1, -1, -1, false, false, types);
    }

    private static void push(AccountClaims claims) throws Exception {
        nodes.push(identities.signed(claims));
    }

    private static long now() {
        return Instant.now().getEpochSecond();
    }

    /** A managed account with a job queue, and a password that may do everything. */
    private final class Tenant {
        final NKeyPair account = pair(KeyType.ACCOUNT);
        final List<SigningKey> groups = new ArrayList<>(List.of(identities.addManagement()));
        final String password = issue(UserLimits.UNLIMITED);
        final Connection nats = connect(0, password);

        Tenant() throws Exception {
            String stream = """
                    {"name":"JOBS","subjects":["jobs.>"],"retention":"workqueue","num_replicas":3}""";
            String consumer = """
                    {"stream_name":"JOBS","config":{"durable_name":"worker","ack_policy":"explicit",
                    "metadata":{"penstock.hold":"15m"}}}""";
            assertThat(api("STREAM.CREATE.JOBS", stream).get("error")).isNull();
            assertThat(api("CONSUMER.CREATE.JOBS.worker", consumer).get("error"))
                    .isNull();
        }

        AccountClaimsBuilder claims() {
            return AccountClaims.builder(account.publicKey(), "a")
                    .signingKeys(List.copyOf(groups))
                    .limits(AccountLimits.UNLIMITED.withJetStream(
                            new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)));
        }

        /** Makes a group with this template, and returns the password of a user in it. */
        String issue(UserLimits template) throws Exception {
            NKeyPair group = pair(KeyType.ACCOUNT);
            groups.add(new SigningKey(group.publicKey(), new SigningKey.Scope("g" + groups.size(), template, "")));
            push(claims().build());
            String secret = IssuedPassword.generate(new SecureRandom());
            UserClaims blank = UserClaims.of(
                    pair(KeyType.USER).publicKey(),
                    "u" + groups.size(),
                    account.publicKey(),
                    UserLimits.SCOPED,
                    List.of());
            UserClaims user = JwtDecoder.decodeUser(
                    JwtEncoder.encode(blank.withRegistered(blank.registered().expiringAt(now() + 3600)), group, now()));
            push(new DeviceRecord(user, DeviceRecord.hash(secret)).toClaims());
            return secret;
        }

        JsonNode api(String subject, String body) throws Exception {
            byte[] answer =
                    nats.request("$JS.API." + subject, bytes(body), PATIENCE).getData();
            return new ObjectMapper().readTree(new String(answer, UTF_8));
        }

        void awaitWaiting(int pulls) {
            TestingSites.await(
                    pulls + " waiting pulls",
                    () -> api("CONSUMER.INFO.JOBS.worker", "")
                                    .path("num_waiting")
                                    .asInt()
                            == pulls);
        }
    }
}
