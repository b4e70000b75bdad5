package io.penstock.server.access;

import static io.penstock.server.TestingIdentities.pair;
import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.PresetMarks;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.server.mqtt.MqttCases;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Publish;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users who may have two connections, and so four consumers on a stream, over WebSocket and MQTT. */
@Tag("wire")
class UserBoundsWireTest extends MqttCases {
    private static final NKeyPair KEY = pair(KeyType.ACCOUNT);
    private static final String FULL = "this user may have 4 on a stream";

    @AutoClose
    private static TestingSites sites;

    private static TestingIdentities identities;
    private static TestingNodeProcess node;
    private static int mqttPort;
    private static Connection backend;

    UserBoundsWireTest() {
        super(new Target(Server.OURS, mqttPort, V5, "device", identities.bearer(pair(KeyType.USER))));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        identities = new TestingIdentities(directory);
        List<String> publishes = List.of(
                "$JS.API.CONSUMER.CREATE.EVENTS.>",
                "$JS.API.CONSUMER.CREATE.KV_b.>",
                PresetMarks.ownConsumers("EVENTS"),
                PresetMarks.ownConsumers("EVENTS") + ".0.{{name()}}");
        Permissions rights = new Permissions(
                new Permissions.Rules(publishes, List.of(PresetMarks.connections(2))),
                new Permissions.Rules(List.of("_INBOX_{{name()}}.>", "EVENTS.{{name()}}", "to.{{name()}}"), List.of()),
                null);
        UserLimits template = new UserLimits(rights, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());
        AccountClaims claims = AccountClaims.builder(identities.account(), "a")
                .signingKeys(List.of(
                        identities.addManagement(),
                        new SigningKey(KEY.publicKey(), new SigningKey.Scope("users", template, ""))))
                .tags(List.of(TenantKeys.tag(KEY.publicKey())))
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .build();
        String preload = "resolver_preload { " + claims.subject() + ": " + identities.signed(claims) + ",";
        sites = new TestingSites(directory);
        node = sites.start(TestingProgram.OURS, "node", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1" }
                websocket { listen: "127.0.0.1:-1", no_tls: true }
                authorization { timeout: 10 }
                %s
                """.formatted(
                        identities.configuration(directory.resolve("claims")).replace("resolver_preload {", preload)));
        mqttPort = node.port("mqtt");
        NKeyPair user = pair(KeyType.USER);
        backend = browser(identities.bearer(user), user, "_INBOX");
        for (String stream : List.of("EVENTS", "KV_b")) {
            String config = "{\"name\":\"%1$s\",\"subjects\":[\"%1$s.>\"]}".formatted(stream);
            assertThat(text(backend.request("$JS.API.STREAM.CREATE." + stream, bytes(config), PATIENCE)))
                    .doesNotContain("error");
        }
    }

    @Test
    void liveBrowsersStayAndTheNextLoginIsRefusedByName() throws Exception {
        List<Connection> tabs = List.of(browser("ann"), browser("ann"));

        assertThatThrownBy(() -> browser("ann")).hasStackTraceContaining("maximum user connections exceeded");
        assertThat(open().handshake(device("ann", "a"))).hasToString("CONNACK 0x97");

        for (Connection tab : tabs) {
            tab.flush(PATIENCE);
        }
    }

    @Test
    void aDeviceAtItsBoundTakesOverItsOwnSessionAndLeavesTheOtherAlone() {
        MqttWireClient idle = connect(device("press", "idle"));
        MqttWireClient old = subscriber(device("press", "main").persistent(), "to/press", 1);

        MqttWireClient again = connect(device("press", "main").persistent());

        assertThat(old.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(0x8E);
        assertThat(again.connack().sessionPresent()).isTrue();
        assertThat(connect().publish(Publish.of("to/press", "m", 1))).isZero();
        assertThat(again.receive().payload()).isEqualTo("m");
        idle.ping();
    }

    @Test
    void aDeviceWithANewClientIdReplacesTheConnectionThatHasBeenSilentLongest() {
        MqttWireClient older = connect(device("pump", "a"));
        MqttWireClient dead = connect(device("pump", "b"));
        dead.ping();
        older.ping();

        connect(device("pump", "c"));

        assertThat(dead.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(0x97);
        older.ping();
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVENTS", "KV_b"})
    void aBurstOfOneUsersConsumersStopsAtItsBoundAndLeavesOthersTheirs(String stream) throws Exception {
        String name = "greedy" + stream;
        Connection greedy = browser(name);
        List<CompletableFuture<Message>> burst = IntStream.range(0, 30)
                .mapToObj(i -> create(greedy, stream, name, name + i, "\"metadata\":{\"_nats.user\":\"u" + i + "\"}"))
                .toList();

        assertThat(burst.stream().map(answer -> text(answer.join())))
                .filteredOn(answer -> !answer.contains(FULL))
                .hasSize(4)
                .noneMatch(answer -> answer.contains("error"));
        assertThat(text(create(browser(name), stream, name, "other-tab", "\"description\":\"\"")
                        .join()))
                .contains(FULL);
        String modest = "modest" + stream;
        assertThat(text(create(browser(modest), stream, modest, modest, "\"description\":\"\"")
                        .join()))
                .doesNotContain("error");
    }

    @Test
    void theOrderedConsumersOfAUsersClosedPagesGiveWayAndNobodyElses() throws Exception {
        String ordered = "\"num_replicas\":1";
        create(browser("ben"), "EVENTS", "ben", "bens", ordered).join();
        Connection eve = browser("eve");
        for (int page = 0; page < 4; page++) {
            assertThat(text(create(eve, "EVENTS", "eve", "page" + page, ordered).join()))
                    .doesNotContain("error");
        }

        TestingSites.await(
                "a place",
                () -> !text(create(eve, "EVENTS", "eve", "next", ordered).join())
                        .contains("error"));

        assertThat(text(backend.request("$JS.API.CONSUMER.NAMES.EVENTS", bytes(""), PATIENCE)))
                .contains("bens", "next")
                .doesNotContain("page0");
    }

    /** nats.js and nats.py read an object with a push consumer, and leave it behind. */
    @ParameterizedTest
    @ValueSource(longs = {0, 300_000_000_000L})
    void aPageReadsMoreObjectsAtOnceThanItMayHaveWatchers(long threshold) throws Exception {
        String name = "gallery" + threshold;
        backend.request("KV_b." + name, bytes("picture"), PATIENCE);
        Connection page = browser(name);
        String inbox = "_INBOX_" + name + ".";
        Dispatcher reader = page.createDispatcher();
        List<CompletableFuture<String>> reads = IntStream.range(0, 12)
                .mapToObj(i -> {
                    CompletableFuture<String> read = new CompletableFuture<>();
                    reader.unsubscribe(reader.subscribe(inbox + i, message -> read.complete(text(message))), 1);
                    String push = "\"num_replicas\":1,\"deliver_subject\":\"" + inbox + i + "\"";
                    return create(page, "KV_b", name, name + "-" + i, threshold, push)
                            .thenApply(UserBoundsWireTest::text)
                            .thenCompose(answer -> answer.contains("error") ? completedFuture(answer) : read);
                })
                .toList();

        assertThat(reads)
                .allSatisfy(read -> assertThat(read).succeedsWithin(PATIENCE).isEqualTo("picture"));
    }

    @Test
    void watchersInUseStayAndAFurtherOneIsRefusedAfterItsWait() throws Exception {
        backend.request("KV_b.wendy", bytes("value"), PATIENCE);
        Connection page = browser("wendy");
        List<String> answers = IntStream.range(0, 5)
                .mapToObj(i -> {
                    page.subscribe("_INBOX_wendy." + i);
                    String push = "\"num_replicas\":1,\"deliver_subject\":\"_INBOX_wendy." + i + "\"";
                    return text(create(page, "KV_b", "wendy", "watch" + i, push).join());
                })
                .toList();

        assertThat(answers.getLast()).contains(FULL);
        assertThat(text(backend.request("$JS.API.CONSUMER.NAMES.KV_b", bytes(""), PATIENCE)))
                .contains("watch0", "watch1", "watch2", "watch3");
    }

    private static CompletableFuture<Message> create(
            Connection client, String stream, String user, String name, String more) {
        return create(client, stream, user, name, 300_000_000_000L, more);
    }

    private static CompletableFuture<Message> create(
            Connection client, String stream, String user, String name, long threshold, String more) {
        String body = """
                {"stream_name":"%1$s","config":{"name":"%2$s","filter_subject":"%1$s.%3$s","ack_policy":"none",
                "inactive_threshold":%4$d,%5$s}}""".formatted(stream, name, user, threshold, more);
        return client.requestWithTimeout("$JS.API.CONSUMER.CREATE." + stream + "." + name, bytes(body), PATIENCE);
    }

    private static String text(Message message) {
        return new String(message.getData(), StandardCharsets.UTF_8);
    }

    private static String jwt(String name, NKeyPair key) {
        return JwtEncoder.encode(
                UserClaims.of(key.publicKey(), name, identities.account(), UserLimits.SCOPED, List.of()),
                KEY,
                Instant.now().getEpochSecond());
    }

    private Connect device(String name, String clientId) {
        return id(clientId).login(name, jwt(name, pair(KeyType.USER)));
    }

    private static Connection browser(String name) throws Exception {
        NKeyPair key = pair(KeyType.USER);
        return browser(jwt(name, key), key, "_INBOX_" + name);
    }

    private static Connection browser(String jwt, NKeyPair key, String inbox) throws Exception {
        return sites.keep(Nats.connect(Options.builder()
                .server("ws://127.0.0.1:" + node.port("websocket"))
                .authHandler(Nats.staticCredentials(CredentialsFile.write(jwt, key.seed())))
                .inboxPrefix(inbox)
                .connectionTimeout(PATIENCE)
                .noReconnect()
                .build()));
    }
}
