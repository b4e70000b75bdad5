package io.penstock.server.access;

import static io.penstock.server.TestingIdentities.pair;
import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.IssuedPassword;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Issued passwords, in accounts that allow no bearer tokens. */
@Tag("wire")
class PasswordWireTest {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String VIOLATION = "-ERR 'Authorization Violation'";

    @AutoClose
    private static TestingSites sites;

    private static TestingIdentities identities;
    private static TestingNodeProcess node;
    private static Connection system;

    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair group = pair(KeyType.ACCOUNT);
    private final String password = IssuedPassword.generate(RANDOM);
    private UserClaims user;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        identities = new TestingIdentities(directory);
        sites = new TestingSites(directory);
        node = sites.start(
                TestingProgram.OURS, "node", """
                debug: true
                trace: true
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1" }
                websocket { listen: "127.0.0.1:-1", no_tls: true }
                leafnodes { listen: "127.0.0.1:-1" }
                %s
                """.formatted(identities.configuration(directory.resolve("claims"))));
        system = sites.connect(
                node,
                Options.builder()
                        .authHandler(
                                Nats.credentials(identities.credentials("sys").toString())));
    }

    @BeforeEach
    void makeUser() throws Exception {
        push(claims(account).build());
        user = issue(account, password);
    }

    @AfterEach
    void theLogHasNoPassword() {
        assertThat(node.log()).doesNotContain(password);
    }

    @Test
    void aStockClientLogsInByItsUrl() throws Exception {
        for (String login : List.of("anyone:" + password, password)) {
            for (String url : List.of(
                    "nats://" + login + "@127.0.0.1:" + node.port("nats"),
                    "ws://" + login + "@127.0.0.1:" + node.port("websocket"))) {
                Connection client = sites.keep(Nats.connect(Options.builder()
                        .server(url)
                        .connectionTimeout(PATIENCE)
                        .noReconnect()
                        .build()));
                assertThat(ask(client, "$SYS.REQ.USER.INFO", "")).contains(user.subject(), account.publicKey());
            }
        }
        Connect mqtt = Connect.of(MqttWireClient.V5, "app").login("anyone", password);
        MqttWireClient.connect(node.port("mqtt"), mqtt).close();
    }

    @Test
    void noFieldShowsThePasswordInEventsOrLists() throws Exception {
        Subscription events = system.subscribe("$SYS.ACCOUNT." + account.publicKey() + ".CONNECT");
        system.flush(PATIENCE);
        for (String name : List.of("pass", "auth_token", "user")) {
            try (TestingNodeProcess.Client client = node.connect(field(name, password + "\\n"))) {
                client.ping();
                String event = new String(events.nextMessage(PATIENCE).getData(), StandardCharsets.UTF_8);
                assertThat(event).contains(user.subject()).doesNotContain(password);
                assertThat(node.get("connz?auth=1&state=all").body())
                        .contains(user.subject())
                        .doesNotContain(password);
            }
        }
    }

    @Test
    void aPasswordReachesOnlyItsOwnAccountAndSubjects() throws Exception {
        NKeyPair other = pair(KeyType.ACCOUNT);
        String othersPassword = IssuedPassword.generate(RANDOM);
        push(claims(other).build());
        UserClaims neighbour = issue(other, othersPassword);
        try (TestingNodeProcess.Client theirs = node.connect(field("auth_token", othersPassword));
                TestingNodeProcess.Client ours =
                        node.connect(field("user", neighbour.subject()) + field("pass", password))) {
            theirs.send("SUB * 1\r\n");
            theirs.ping();
            ours.send("PUB ours 0\r\n\r\nPUB denied 0\r\n\r\n");
            assertThat(ours.await("-ERR")).contains("Permissions Violation", "denied");
            theirs.send("PUB theirs 0\r\n\r\n");
            assertThat(theirs.await("MSG")).startsWith("MSG theirs");
        }
    }

    @Test
    void revocationARemovedKeyAndExpiryEndItsConnections() throws Exception {
        assertEndedBy(
                claims(account).revocations(Map.of(user.subject(), now())).build(), "Revoked", "has been revoked");
        push(claims(account).build());
        assertEndedBy(claims(account).signingKeys(List.of()).build(), VIOLATION, "is no signing key");
        push(claims(account).build());
        UserClaims expired = user.withRegistered(user.registered().expiringAt(now() - 60));
        assertEndedBy(
                new DeviceRecord(expired, DeviceRecord.hash(password)).toClaims(),
                "Expired",
                "The password of user " + user.subject() + " expired");
    }

    @Test
    void anEarlierRevocationOfAllUsersLeavesItConnected() throws Exception {
        try (TestingNodeProcess.Client client = node.connect(field("pass", password))) {
            client.send("SUB a 1\r\n");
            client.ping();
            push(claims(account)
                    .revocations(Map.of("*", user.registered().issuedAt() - 1))
                    .build());
            client.send("PUB a 0\r\n\r\n");
            assertThat(client.await("MSG")).isNotNull();
        }
    }

    @Test
    void aPasswordDoesNotBypassACallout() throws Exception {
        assertEndedBy(withCallout(pair(KeyType.USER).publicKey()), VIOLATION, "must log in through");
    }

    @Test
    void aTokenThatComesWithASentinelGoesToTheCallout() throws Exception {
        push(withCallout(user.subject()).toBuilder()
                .limits(AccountLimits.UNLIMITED)
                .build());
        try (TestingNodeProcess.Client service = node.connect(field("pass", password))) {
            service.send("SUB $SYS.REQ.USER.AUTH 1\r\n");
            service.ping();
            try (var _ = node.connect(field("jwt", identities.bearerIn(account)) + field("auth_token", password))) {
                assertThat(service.await("MSG")).contains("$SYS.REQ.USER.AUTH");
            }
        }
    }

    @Test
    void unknownPasswordsDevicesPasswordsAndLeafLinksAreRefused() throws Exception {
        assertRefused(IssuedPassword.generate(RANDOM), "unknown password or token");
        String ofDevice = DeviceRecord.newPassword(RANDOM);
        issue(account, ofDevice);
        assertRefused(ofDevice, "unknown password or token");
        assertRefused("psw_" + ofDevice, "unknown password or token");
        try (var leaf = new TestingNodeProcess.Client(
                node.json("varz").at("/leaf/port").asInt(), ",\"lang\":\"\"" + field("pass", password))) {
            assertThat(leaf.await("-ERR")).isEqualTo(VIOLATION);
        }
        node.awaitLog("needs a credentials file for a leaf link");
    }

    private void assertEndedBy(AccountClaims change, String error, String cause) throws Exception {
        try (TestingNodeProcess.Client client = node.connect(field("auth_token", password))) {
            client.ping();
            push(change);
            assertThat(client.await("-ERR")).contains(error);
            assertThat(client.await("PONG")).isNull();
        }
        assertRefused(password, cause);
    }

    private static void assertRefused(String secret, String cause) throws Exception {
        try (TestingNodeProcess.Client client = node.connect(field("pass", secret))) {
            assertThat(client.await("-ERR")).isEqualTo(VIOLATION);
        }
        node.awaitLog(cause);
    }

    private AccountClaims withCallout(String serviceUser) {
        return claims(account)
                .authorization(new ExternalAuthorization(List.of(serviceUser), List.of(), ""))
                .build();
    }

    private AccountClaimsBuilder claims(NKeyPair of) {
        UserLimits template = UserLimits.UNLIMITED.withPermissions(
                new Permissions(new Permissions.Rules(List.of(), List.of("denied")), Permissions.Rules.NONE, null));
        JetStreamClaimLimits jetStream = new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false);
        return AccountClaims.builder(of.publicKey(), "a")
                .signingKeys(List.of(new SigningKey(group.publicKey(), new SigningKey.Scope("default", template, ""))))
                .limits(new AccountLimits(-1, -1, -1, -1, -1, true, true, -1, -1, jetStream, Map.of()));
    }

    private UserClaims issue(NKeyPair in, String secret) throws Exception {
        UserClaims blank =
                UserClaims.of(pair(KeyType.USER).publicKey(), "app", in.publicKey(), UserLimits.SCOPED, List.of());
        UserClaims issued = JwtDecoder.decodeUser(
                JwtEncoder.encode(blank.withRegistered(blank.registered().expiringAt(now() + 3600)), group, now()));
        push(new DeviceRecord(issued, DeviceRecord.hash(secret)).toClaims());
        return issued;
    }

    private static void push(AccountClaims claims) throws Exception {
        assertThat(ask(system, "$SYS.REQ.CLAIMS.UPDATE", identities.signed(claims)))
                .contains("\"code\":200");
    }

    private static String ask(Connection client, String subject, String body) throws Exception {
        return new String(client.request(subject, bytes(body), PATIENCE).getData(), StandardCharsets.UTF_8);
    }

    private static String field(String name, String value) {
        return ",\"" + name + "\":\"" + value + "\"";
    }

    private static long now() {
        return Instant.now().getEpochSecond();
    }
}
