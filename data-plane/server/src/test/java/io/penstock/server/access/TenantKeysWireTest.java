package io.penstock.server.access;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.server.mqtt.MqttCases;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.Publish;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An unrestricted user of a tenant-held key over WebSocket, MQTT and a leaf link, and with JetStream. */
@Tag("wire")
class TenantKeysWireTest extends MqttCases {
    private static final String EVENT = "$SYS.ACCOUNT.a.CONNECT";
    private static final UserLimits BEARER =
            new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());
    private static final NKeyPair KEY = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom());
    private static final NKeyPair USER = NKeyPair.generate(KeyType.USER, new SecureRandom());

    @AutoClose
    private static TestingSites sites;

    private static TestingIdentities identities;
    private static TestingNodeProcess node;
    private static String jwt;
    private static int mqttPort;
    private static int leafPort;
    private static Connection browser;

    TenantKeysWireTest() {
        super(new Target(Server.OURS, mqttPort, V5, "device", jwt));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        identities = new TestingIdentities(directory);
        AccountClaims claims = AccountClaims.builder(identities.account(), "a")
                .signingKeys(List.of(identities.addManagement(), new SigningKey(KEY.publicKey(), null)))
                .tags(List.of(TenantKeys.tag(KEY.publicKey())))
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .build();
        String preload = "resolver_preload { " + claims.subject() + ": " + identities.signed(claims) + ",";
        leafPort = FreePorts.take(1).getFirst();
        sites = new TestingSites(directory);
        node = sites.start(TestingProgram.OURS, "node", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1" }
                websocket { listen: "127.0.0.1:-1", no_tls: true }
                leafnodes { listen: "127.0.0.1:%d", compression: off }
                authorization { timeout: 10 }
                %s
                """.formatted(
                        leafPort,
                        identities.configuration(directory.resolve("claims")).replace("resolver_preload {", preload)));
        node.allowError("Permissions Violation");
        mqttPort = node.port("mqtt");
        jwt = JwtEncoder.encode(
                UserClaims.of(USER.publicKey(), "u", identities.account(), BEARER, List.of()),
                KEY,
                Instant.now().getEpochSecond());
        browser = sites.keep(Nats.connect(Options.builder()
                .server("ws://127.0.0.1:" + node.port("websocket"))
                .authHandler(Nats.staticCredentials(CredentialsFile.write(jwt, USER.seed())))
                .connectionTimeout(PATIENCE)
                .noReconnect()
                .build()));
    }

    @Test
    void noConnectionTypeOpensASystemSubject() throws Exception {
        Subscription heard = listen(browser, "$SYS.>");
        browser.publish(EVENT, bytes(""));
        browser.publish("$MQTT.send." + EVENT, bytes(""));

        Publish event = Publish.of(EVENT.replace('.', '/'), "m", 1);
        assertThat(connect().publish(event)).isEqualTo(0x87);
        assertThat(open().handshake(anyId().will(event))).hasToString("CONNACK 0x87");

        TestingNodeProcess.Client leaf = leaf(jwt);
        leaf.send("LS+ $SYS.>\r\nLMSG $SYS.REQ.USER.INFO " + EVENT + " 0\r\n\r\n");
        leaf.ping();
        request(browser, "$SYS.REQ.USER.INFO", "");
        browser.publish("$SYS.end", bytes(""));

        assertThat(heard.nextMessage(PATIENCE).getSubject()).isEqualTo("$SYS.end");
        assertThat(leaf.await("LMSG")).startsWith("LMSG $SYS.end");
        leaf.send("LMSG " + EVENT + " 0\r\n\r\n");
        assertThat(leaf.await("-ERR")).contains("Permissions Violation");
    }

    @Test
    void streamsOpenNoSystemSubject() throws Exception {
        Subscription heard = listen(browser, "$SYS.>");
        addStream(browser, "again", "\"republish\":{\"src\":\"again.>\",\"dest\":\"$SYS.>\"}");
        request(browser, "again.ACCOUNT.a.CONNECT", "");
        request(browser, "again.end", "");
        assertThat(heard.nextMessage(PATIENCE).getSubject()).isEqualTo("$SYS.end");

        String consumer = "{\"stream_name\":\"again\",\"config\":{\"deliver_subject\":\"" + EVENT + "\"}}";
        assertThat(request(browser, "$JS.API.CONSUMER.CREATE.again", consumer)
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10112);
    }

    @Test
    void anotherUsersKeyPassesForNoDeviceOrSite() throws Exception {
        connect(id("signed"));
        JsonNode page = request(
                login("management", Management.INBOX_PREFIX),
                "$JS.API.STREAM.MQTT_SESSIONS.$MQTT/queue",
                "{\"client_id\":\"~u~signed\"}");
        assertThat(page.findValuesAsText("user_key")).containsExactly("");

        TestingNodeProcess.Client site = leaf(identities.bearer(USER));
        leaf(jwt).ping();
        site.ping();
    }

    @Test
    void aUserCannotTakeOverAnothersMqttSession() {
        subscriber(phoneOf("alice").persistent(), "alice/in", 1).close();
        assertThat(connect().publish(Publish.of("alice/in", "kept", 1))).isZero();

        connect(phoneOf("bob"));
        connect(id("~alice~phone"));
        assertThat(open().handshake(id("~alice~phone").login("device", identities.bearer(USER))))
                .hasToString("CONNACK 0x85");

        assertThat(connect(phoneOf("alice").persistent()).receive().payload()).isEqualTo("kept");
        assertThat(open().handshake(phoneOf("n".repeat(250)))).hasToString("CONNACK 0x85");
    }

    @Test
    void aUserNamedLikeANamelessUsersKeyHasItsOwnSessions() {
        String nameless =
                JwtEncoder.encode(UserClaims.of(USER.publicKey(), "", identities.account(), BEARER, List.of()), KEY, 1);
        Connect phone = id("phone").login("any", nameless).persistent();
        subscriber(phone, "nameless/in", 1).close();
        assertThat(connect().publish(Publish.of("nameless/in", "kept", 1))).isZero();

        connect(phoneOf(USER.publicKey()));

        assertThat(connect(phone).receive().payload()).isEqualTo("kept");
    }

    /** Each login has a new key. */
    private Connect phoneOf(String name) {
        try (NKeyPair user = NKeyPair.generate(KeyType.USER, new SecureRandom())) {
            UserClaims claims = UserClaims.of(user.publicKey(), name, identities.account(), BEARER, List.of());
            return id("phone")
                    .login(name, JwtEncoder.encode(claims, KEY, Instant.now().getEpochSecond()));
        }
    }

    @Test
    void auditEventsNameTheIssuer() throws Exception {
        Subscription audit = listen(login("sys", "_INBOX."), "$SYS.ACCOUNT.*.JS.AUDIT");
        addStream(browser, "audited", "\"storage\":\"memory\"");
        assertThat(new String(audit.nextMessage(PATIENCE).getData(), StandardCharsets.UTF_8))
                .contains("\"issuer_key\":\"" + KEY.publicKey());
    }

    private TestingNodeProcess.Client leaf(String token) throws Exception {
        TestingNodeProcess.Client leaf = keep(new TestingNodeProcess.Client(
                leafPort, ",\"lang\":\"\",\"cluster\":\"edge\",\"remote_account\":\"$G\",\"jwt\":\"" + token + "\""));
        assertThat(leaf.await("INFO")).contains("connect_info");
        return leaf;
    }

    private static Connection login(String name, String inboxPrefix) throws Exception {
        return sites.connect(
                node,
                Options.builder()
                        .authHandler(
                                Nats.credentials(identities.credentials(name).toString()))
                        .inboxPrefix(inboxPrefix));
    }
}
