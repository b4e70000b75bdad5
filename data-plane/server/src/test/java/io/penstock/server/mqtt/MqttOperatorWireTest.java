package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.Export;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.ShareKind;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT in operator mode: auth callout, and the management inboxes on which the MQTT streams' protection rests. */
@Tag("wire")
class MqttOperatorWireTest extends MqttCases {
    private static final String INBOX = Management.INBOX_PREFIX + "puback.probe";
    private static final String PURGE = "$JS.API.STREAM.PURGE.$MQTT/retained";
    private static final UserLimits BEARER =
            new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());
    private static final NKeyPair ACCOUNT = pair(KeyType.ACCOUNT);
    private static final NKeyPair IMPORTER = pair(KeyType.ACCOUNT);
    private static final NKeyPair CALLOUT = pair(KeyType.ACCOUNT);
    private static final NKeyPair MANAGEMENT = pair(KeyType.ACCOUNT);
    private static final NKeyPair USER = pair(KeyType.USER);

    @AutoClose
    private static TestingSites sites;

    private static TestingNodeProcess node;
    private static int port;
    private static Connection tenant;
    private static Connection control;

    private Subscription inbox;

    MqttOperatorWireTest() {
        super(new Target(Server.OURS, port, V5, "device", jwt(USER, ACCOUNT, ACCOUNT)));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        TestingIdentities identities = new TestingIdentities(directory);
        String preload = accounts()
                .map(claims -> claims.subject() + ": " + identities.signed(claims) + ",")
                .collect(Collectors.joining(" ", "resolver_preload { ", ""));
        sites = new TestingSites(directory);
        node = sites.start(TestingProgram.OURS, "node", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1" }
                authorization { timeout: 10 }
                default_sentinel: %s
                %s
                """.formatted(
                        jwt(pair(KeyType.USER), CALLOUT, CALLOUT),
                        identities.configuration(directory.resolve("claims")).replace("resolver_preload {", preload)));
        port = node.port("mqtt");
        tenant = login(ACCOUNT, ACCOUNT);
        control = login(ACCOUNT, MANAGEMENT);
    }

    private static Stream<AccountClaims> accounts() {
        Export measured = new Export(
                "measured",
                "measured",
                ShareKind.SERVICE,
                false,
                Map.of(),
                "",
                0,
                new Export.Latency(100, INBOX),
                0,
                false,
                false,
                "",
                "");
        List<Export> exports = List.of(
                measured, Export.of("mapped", "to.*", ShareKind.SERVICE), Export.of("inbox", INBOX, ShareKind.SERVICE));
        Stream<Import> imports = exports.stream()
                .map(export -> new Import(
                        export.name(),
                        export.subject(),
                        ACCOUNT.publicKey(),
                        "",
                        "",
                        "imported." + export.subject(),
                        ShareKind.SERVICE,
                        false,
                        false));
        return Stream.of(
                account(ACCOUNT)
                        .exports(exports)
                        .imports(List.of(new Import(
                                "feed", "feed", IMPORTER.publicKey(), "", "", INBOX, ShareKind.STREAM, false, false)))
                        .mappings(Map.of(
                                "to.inbox", List.of(new WeightedMapping(INBOX, 100, "")),
                                "to.purge", List.of(new WeightedMapping(PURGE, 100, ""))))
                        .build(),
                account(IMPORTER)
                        .imports(imports.toList())
                        .exports(List.of(Export.of("feed", "feed", ShareKind.STREAM)))
                        .build(),
                account(CALLOUT)
                        .authorization(new ExternalAuthorization(List.of(USER.publicKey()), List.of(), ""))
                        .build());
    }

    @BeforeEach
    void retainAndListen() throws Exception {
        connect().publish(Publish.of("kept", "m", 1).retained());
        inbox = listen(control, INBOX);
    }

    @Test
    void aCalloutDecidesOnADevicesPassword() throws Exception {
        TestingCallout.serve(login(CALLOUT, CALLOUT), CALLOUT, "");

        assertThat(open().handshake(id("press").login("device", "wrong")).reason())
                .isIn(0x86, 0x87);
        MqttWireClient device = subscriber(id("press").login("device", "secret"), "heat", 1);
        device.publish("heat", "m", 1);
        assertReceives(device, "heat=m q1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "mqtt.a", "puback.a"})
    void aNatsClientCannotNameAnInboxAsItsReply(String suffix) throws Exception {
        try (TestingNodeProcess.Client client = node.connect(",\"jwt\":\"" + target.password() + "\"")) {
            client.send("PUB " + PURGE + " " + Management.INBOX_PREFIX + suffix + " 0\r\n\r\n");
            client.ping();
        }
        assertUntouched();
    }

    @ParameterizedTest
    @ValueSource(strings = {INBOX, "to.inbox", "$MQTT.send." + INBOX, "$MQTT.send.to.inbox", "$MQTT.send." + PURGE})
    void aNatsClientCannotPublishToAnInbox(String subject) throws Exception {
        tenant.publish(subject, bytes(""));
        request(tenant, "$MQTT.send.last", "");
        assertUntouched();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"_INBOX/_penstock/puback/probe", "_INBOX/_penstock/mqtt/a", "_INBOX/_penstock/", "to/inbox"})
    void aDeviceCannotUseAnInbox(String topic) throws Exception {
        MqttWireClient device = connect();
        assertThat(device.publish(Publish.of(topic, "m", 1).retained())).isEqualTo(0x87);
        assertThat(open().handshake(anyId().will(Publish.of(topic, "m", 1)))).hasToString("CONNACK 0x87");
        assertThat(open().handshake(anyId().will(Publish.of("to/purge", "", 1))))
                .hasToString("CONNACK 0x87");
        device.publish(Publish.of("to/purge", "", 1).with(Property.RESPONSE_TOPIC, topic));
        assertUntouched();
    }

    @ParameterizedTest
    @ValueSource(strings = {"imported." + INBOX, "imported.to.inbox", "imported.measured", "feed"})
    void noImportOrLatencyReportLeadsToAnInbox(String subject) throws Exception {
        Connection importer = login(IMPORTER, IMPORTER);
        importer.publish(subject, bytes("m"));
        importer.flush(PATIENCE);
        assertUntouched();
    }

    @ParameterizedTest
    @ValueSource(strings = {"to.purge", "to.inbox", "imported.to.purge"})
    void dataThatTheControlPlaneWritesCannotBeRedirected(String subject) throws Exception {
        Connection writer = login(subject.startsWith("imported.") ? IMPORTER : ACCOUNT, MANAGEMENT);
        writer.publish(subject, writer.createInbox(), bytes(""));
        writer.flush(PATIENCE);
        assertUntouched();
    }

    @Test
    void noStreamRepublishesToAnInbox() throws Exception {
        addStream(
                tenant,
                "again",
                "\"allow_msg_schedules\":true,\"republish\":{\"src\":\"again.*.puback.probe\","
                        + "\"dest\":\"_INBOX.{{wildcard(1)}}.puback.probe\"}");
        String subject = "again._penstock.puback.probe";
        Headers due =
                new Headers().add("Nats-Schedule", "@at 2020-01-01T00:00:00Z").add("Nats-Schedule-Target", subject);
        tenant.publish("again.schedule", due, bytes("scheduled"));
        TestingSites.await(
                "the scheduled message",
                () -> request(tenant, "$JS.API.STREAM.MSG.GET.again", "{\"last_by_subj\":\"" + subject + "\"}")
                        .has("message"));
        Subscription allowed = listen(tenant, "_INBOX.own.puback.probe");
        request(tenant, subject, "published");
        request(tenant, "again.own.puback.probe", "last");
        assertThat(allowed.nextMessage(PATIENCE)).isNotNull();
        assertUntouched();
    }

    @Test
    void noConsumerSnapshotOrSourceSendsToAnInbox() throws Exception {
        addStream(tenant, "origin", "\"storage\":\"file\"");
        String deliver = "{\"deliver_subject\":\"" + INBOX + "\"}";
        String mirror =
                "{\"name\":\"copy\",\"mirror\":{\"name\":\"origin\",\"external\":{\"api\":\"_INBOX._penstock\"}}}";

        assertThat(List.of(
                        request(
                                tenant,
                                "$JS.API.CONSUMER.CREATE.origin",
                                "{\"stream_name\":\"origin\",\"config\":" + deliver + "}"),
                        request(tenant, "$JS.API.STREAM.SNAPSHOT.origin", deliver),
                        request(tenant, "$JS.API.STREAM.CREATE.copy", mirror)))
                .extracting(answer -> answer.at("/error/err_code").asInt())
                .containsExactly(10112, 10015, 10052);
        assertThat(request(control, "$JS.API.STREAM.SNAPSHOT.origin", deliver.replace(INBOX, control.createInbox()))
                        .path("error"))
                .isEmpty();
    }

    /** Checks that nothing has purged the retained message or reached the inbox. The write follows any earlier purge. */
    private void assertUntouched() throws Exception {
        request(control, PURGE, "{\"filter\":\"nothing\"}");
        assertThat(stored(control, "$MQTT/retained")).as("retained messages").isOne();
        control.publish(INBOX, bytes("own"));
        assertThat(inbox.nextMessage(PATIENCE).getData()).isEqualTo(bytes("own"));
    }

    private static AccountClaimsBuilder account(NKeyPair key) {
        return AccountClaims.builder(key.publicKey(), "a")
                .signingKeys(List.of(
                        new SigningKey(MANAGEMENT.publicKey(), new SigningKey.Scope(Management.ROLE, BEARER, ""))))
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)));
    }

    private static Connection login(NKeyPair account, NKeyPair signer) throws Exception {
        return sites.connect(
                node,
                Options.builder()
                        .authHandler(
                                Nats.staticCredentials(CredentialsFile.write(jwt(USER, account, signer), USER.seed())))
                        .inboxPrefix(signer.equals(MANAGEMENT) ? Management.INBOX_PREFIX : "_INBOX."));
    }

    private static String jwt(NKeyPair user, NKeyPair account, NKeyPair signer) {
        UserClaims claims = signer.equals(account)
                ? UserClaims.of(user.publicKey(), "u", "", BEARER, List.of())
                : UserClaims.of(user.publicKey(), "u", account.publicKey(), UserLimits.SCOPED, List.of());
        return JwtEncoder.encode(claims, signer, Instant.now().getEpochSecond());
    }

    private static NKeyPair pair(KeyType type) {
        return NKeyPair.generate(type, new SecureRandom());
    }
}
