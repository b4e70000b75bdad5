package io.penstock.broker.callout;

import static io.penstock.broker.testing.TestingOperator.user;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.Permissions;
import io.penstock.claims.TenantKeys;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Publish;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A tenant's service on one node of the east admits clients of another node, and every kind of client in the west. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ManagedCalloutWireTest {
    /** Has the form of an OIDC token, which MQTT must not take for a user JWT. */
    private static final String TOKEN = "eyJhbGciOiJSUzI1NiJ9.e30.c2ln";

    private static final int MAX_CONNECTIONS = 64;

    private final TestingOperator operator = new TestingOperator();
    private final TestingTenant tenant = new TestingTenant();
    private final TestingTenant silent = new TestingTenant();
    private final TestingTenant former = new TestingTenant();
    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Integer> ports = FreePorts.take(8);
    private final int webSocketPort = ports.get(5);
    private final int mqttPort = ports.get(6);
    private final int leafPort = ports.get(7);
    private Path folder;
    private ServerProcess east;
    private ServerProcess west;
    private TestingService service;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        String cluster = "cluster { name: east, listen: \"127.0.0.1:%d\", routes: [\"nats://127.0.0.1:%d\"] }";
        ServerProcess first = node("east", 0, cluster.formatted(ports.get(3), ports.get(4)));
        east = node("east", 1, cluster.formatted(ports.get(4), ports.get(3)));
        west = node("west", 2, """
                jetstream { store_dir: "@DIR@/store" }
                websocket { listen: "127.0.0.1:%d", no_tls: true }
                mqtt { listen: "127.0.0.1:%d" }
                leafnodes { listen: "127.0.0.1:%d" }
                """.formatted(webSocketPort, mqttPort, leafPort));
        service = keep(tenant.serve(first.port()));
        service.wire.send("SUB ready 9");
        for (ServerProcess other : List.of(east, west)) {
            try (TestingWire probe = TestingOperator.dial(
                    other.port(),
                    user(tenant.serviceUser, tenant.home, null, TestingTenant.BEARER),
                    tenant.serviceUser)) {
                probe.send("SUB inbox 1");
                TestingSide.await(() -> TestingSide.hasResponder(probe, "ready", "inbox"));
                assertThat(service.wire.message().subject()).isEqualTo("ready");
            }
        }
    }

    private ServerProcess node(String region, int index, String more) {
        AccountLimits limits =
                AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false));
        String system = operator.system.publicKey();
        String preload = Stream.of(
                        AccountClaims.builder(system, "SYS"),
                        tenant.homeClaims(),
                        tenant.targetClaims("penstock-region-local").limits(limits),
                        former.targetClaims()
                                .tags(List.of(TenantKeys.FORMER_TAG, "penstock-region-local"))
                                .limits(limits),
                        silent.homeClaims())
                .map(AccountClaimsBuilder::build)
                .map(claims -> claims.subject() + ": " + operator.sign(claims, 1))
                .collect(Collectors.joining(", "));
        String configuration = """
                server_name: n%d
                server_tags: ["rack:7"]
                max_connections: %d
                operator: %s
                resolver { type: full, dir: "@DIR@/jwt" }
                resolver_preload { %s }
                authorization { timeout: 30 }
                gateway { name: %s, listen: "127.0.0.1:%d", gateways: [
                  { name: east, url: "nats://127.0.0.1:%d" }, { name: west, url: "nats://127.0.0.1:%d" }] }
                """.formatted(
                        index,
                        MAX_CONNECTIONS,
                        operator.operatorJwt(),
                        preload,
                        region,
                        ports.get(index),
                        ports.get(1),
                        ports.get(2));
        return keep(TestingSide.OURS
                .start(folder.resolve("n" + index), configuration + more)
                .allowError("Error connecting to gateway"));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void theServiceAnswersOtherNodesAndRegionsAndLearnsNoAddressOrTag() throws Exception {
        for (int i = 0; i < 100; i++) {
            try (TestingWire client = tenant.connect((i % 2 == 0 ? east : west).port(), TOKEN)) {
                assertThat(admitNext().path("server_id").toString()).doesNotContain("127.0.0.1", "rack");
                client.flush();
            }
        }
    }

    @Test
    void aSilentServiceHoldsAnEighthOfTheConnectionsAndDelaysNoNeighbour() throws Exception {
        TestingService mute = keep(silent.serve(east.port()));
        for (int i = 0; i < MAX_CONNECTIONS / 8; i++) {
            keep(silent.connect(east.port(), TOKEN));
            mute.next();
        }

        assertThat(keep(silent.connect(east.port(), TOKEN)).next()).isEqualTo(TestingService.UNAVAILABLE);
        assertThat(mute.wire.isQuiet()).isTrue();
        TestingWire neighbour = keep(tenant.connect(east.port(), TOKEN));
        admitNext();
        neighbour.flush();
    }

    @Test
    void aWebSocketClientLogsInByToken() throws Exception {
        TestingWire watcher = watch("from.browser");
        try (HttpClient http = HttpClient.newHttpClient()) {
            WebSocket socket = http.newWebSocketBuilder()
                    .buildAsync(URI.create("ws://127.0.0.1:" + webSocketPort), new WebSocket.Listener() {})
                    .get();
            try {
                socket.sendText("CONNECT {" + tenant.connectFields(TOKEN) + "}\r\nPUB from.browser 2\r\nhi\r\n", true)
                        .get();
                assertThat(admitNext().at("/connect_opts/auth_token").asText()).isEqualTo(TOKEN);
                assertThat(watcher.message().payload()).isEqualTo("hi");
            } finally {
                socket.abort();
            }
        }
    }

    @Test
    void anMqttClientSendsTheSentinelInEitherFieldButNoOtherJwtAsItsName() throws Exception {
        CompletableFuture<Integer> asUser = mqtt(tenant.sentinel, TOKEN);
        assertThat(admitNext().at("/connect_opts/auth_token").asText()).isEqualTo(TOKEN);
        assertThat(asUser.get()).isZero();

        CompletableFuture<Integer> asPassword = mqtt(TOKEN, tenant.sentinel);
        assertThat(admitNext().at("/connect_opts/user").asText()).isEqualTo(TOKEN);
        assertThat(asPassword.get()).isZero();

        assertThat(mqtt(targetUser(), TOKEN).get()).isIn(0x86, 0x87);
    }

    @Test
    void aLongTokenLogsInWithTheDefaultControlLine() throws Exception {
        String token = "t".repeat(15_000);
        try (TestingWire client = tenant.connect(west.port(), token)) {
            assertThat(admitNext().at("/connect_opts/auth_token").asText()).isEqualTo(token);
            client.flush();
        }
    }

    @Test
    void aRefusalsEventHidesATokenThatCameAsMqttUserName() throws Exception {
        try (TestingWire events = TestingOperator.dial(
                west.port(), user(tenant.serviceUser, tenant.home, null, TestingTenant.BEARER), tenant.serviceUser)) {
            events.send("SUB $SYS.ACCOUNT.CLIENT.AUTH.ERR 1");
            events.flush();
            CompletableFuture<Integer> refused = mqtt(TOKEN, tenant.sentinel);
            TestingService.Request request = service.next();
            service.answer(request, request.response(tenant.homeKey, Map.of("error", "unknown token")));

            assertThat(refused.get()).isIn(0x86, 0x87);
            assertThat(events.message().payload()).contains("unknown token").doesNotContain(TOKEN);
        }
    }

    @Test
    void mqttUsersWithoutANameShareNoSessionAndKeepNone() throws Exception {
        Connect phone = Connect.of(MqttWireClient.V5, "phone").login(tenant.sentinel, TOKEN);
        try (MqttWireClient first = MqttWireClient.open(mqttPort, MqttWireClient.V5);
                MqttWireClient second = MqttWireClient.open(mqttPort, MqttWireClient.V5);
                MqttWireClient third = MqttWireClient.open(mqttPort, MqttWireClient.V5)) {
            assertThat(admitNameless(first, phone)).isZero();
            assertThat(admitNameless(second, phone)).isZero();
            assertThat(first.publish(Publish.of("still/here", "", 1))).isLessThan(0x80);
            assertThat(admitNameless(third, phone.persistent())).isEqualTo(0x87);
        }
    }

    @Test
    void onlyACredentialThatMayReadEverythingDrainsAnOwnerlessSession() throws Exception {
        Connect session = Connect.of(MqttWireClient.V5, "~~meter").persistent();
        try (MqttWireClient first = MqttWireClient.open(mqttPort, MqttWireClient.V5)) {
            assertThat(first.handshake(session.login("any", targetUser())).reason())
                    .isZero();
            first.subscribe("meter/in", 1);
        }
        Permissions narrow =
                new Permissions(Permissions.Rules.NONE, new Permissions.Rules(List.of("meter.>"), List.of()), null);
        String device = user(tenant.sentinelUser, tenant.target, null, TestingTenant.BEARER.withPermissions(narrow));
        String owner = user(tenant.sentinelUser, tenant.target, null, TestingTenant.BEARER);
        try (MqttWireClient sender = MqttWireClient.open(mqttPort, MqttWireClient.V5);
                MqttWireClient refused = MqttWireClient.open(mqttPort, MqttWireClient.V5);
                MqttWireClient drain = MqttWireClient.open(mqttPort, MqttWireClient.V5)) {
            assertThat(sender.handshake(Connect.of(MqttWireClient.V5, "").login("any", device))
                            .reason())
                    .isZero();
            assertThat(sender.publish(Publish.of("meter/in", "kept", 1))).isZero();

            assertThat(refused.handshake(session.login("any", device)).reason()).isEqualTo(0x85);
            assertThat(drain.handshake(session.login("any", owner)).reason()).isZero();
            assertThat(drain.receive().payload()).isEqualTo("kept");
        }
    }

    @Test
    void sessionsStayReservedAfterTheLastKeyIsGone() {
        String device = user(former.sentinelUser, former.target, null, TestingTenant.BEARER);
        Map.of("~ann~phone", 0x85, "phone", 0).forEach((id, reason) -> {
            try (MqttWireClient client = MqttWireClient.open(mqttPort, MqttWireClient.V5)) {
                assertThat(client.handshake(Connect.of(MqttWireClient.V5, id).login("any", device))
                                .reason())
                        .isEqualTo(reason);
            }
        });
    }

    private int admitNameless(MqttWireClient client, Connect connect) throws Exception {
        CompletableFuture<Integer> reason =
                CompletableFuture.supplyAsync(() -> client.handshake(connect).reason());
        TestingService.Request request = service.next();
        service.answer(
                request,
                request.admit(
                        tenant.homeKey,
                        tenant.targetKey,
                        request.user("", "", 0),
                        TestingTenant.BEARER,
                        tenant.target.publicKey()));
        return reason.get();
    }

    @Test
    void aLeafNodeLogsInWithTheSentinelAndAPassword() throws Exception {
        watch("from.edge");
        Path creds = Files.write(
                folder.resolve("sentinel.creds"), CredentialsFile.write(tenant.sentinel, tenant.sentinelUser.seed()));
        String remote = "leafnodes { remotes: [{ url: \"nats://site:key@127.0.0.1:%d\", credentials: \"%s\" }] }";
        try (ServerProcess edge =
                        TestingSide.REFERENCE.start(folder.resolve("edge"), remote.formatted(leafPort, creds));
                TestingWire atEdge = TestingWire.admitted(edge.port(), "")) {
            assertThat(admitNext().at("/connect_opts/pass").asText()).isEqualTo("key");
            atEdge.send("SUB inbox 1");
            assertThat(TestingSide.hasResponder(atEdge, "nobody", "inbox")).isFalse();
            TestingSide.await(() -> TestingSide.hasResponder(atEdge, "from.edge", "inbox"));
        }
    }

    private CompletableFuture<Integer> mqtt(String user, String password) {
        return CompletableFuture.supplyAsync(() -> {
            try (MqttWireClient client = MqttWireClient.open(mqttPort, MqttWireClient.V5)) {
                return client.handshake(Connect.of(MqttWireClient.V5, "").login(user, password))
                        .reason();
            }
        });
    }

    private String targetUser() {
        return user(tenant.serviceUser, tenant.target, null, TestingTenant.BEARER);
    }

    private TestingWire watch(String subject) throws Exception {
        TestingWire watcher = keep(TestingOperator.dial(west.port(), targetUser(), tenant.serviceUser));
        watcher.send("SUB " + subject + " 1");
        watcher.flush();
        return watcher;
    }

    private JsonNode admitNext() throws Exception {
        TestingService.Request request = service.next();
        service.answer(request, tenant.admit(request));
        return request.body();
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }
}
