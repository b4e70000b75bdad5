package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.DeviceRecord;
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
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users of the device template: what their wildcards reach, short passwords, and changes of their topics. */
@Tag("wire")
class MqttDeviceWireTest extends MqttCases {
    private static final int DENIED = 0x87;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final NKeyPair GROUP = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
    private static final List<String> INTERNAL = List.of("_INBOX/a/1", "_INBOX_app/a", "_replies/a", "$other/a");

    private static TestingIdentities identities;

    @AutoClose
    private static TestingSites sites;

    private static TestingNodeProcess node;
    private static int port;
    private static String plainUser;
    private static Connection system;
    private static Connection tenant;

    private record Device(String jwt, String password) {}

    MqttDeviceWireTest() {
        super(new Target(Server.OURS, port, V5, "plain", plainUser));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        identities = new TestingIdentities(directory);
        sites = new TestingSites(directory);
        node = sites.start(
                TestingProgram.OURS, "node", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1" }
                %s
                """.formatted(identities.configuration(directory.resolve("claims"))));
        node.allowError("not signed by a trusted operator");
        port = node.port("mqtt");
        plainUser = identities.bearer(NKeyPair.generate(KeyType.USER, RANDOM));
        system = login("sys");
        push(account());
        tenant = login("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#", "+/#", "$share/g/#"})
    void aWildcardReceivesNoInboxes(String filter) throws Exception {
        MqttWireClient plain = subscriber("_INBOX/a/#", 0);
        MqttWireClient device = subscriber(byJwt(device("sub:>")), filter, 0);

        request(tenant, "$JS.API.INFO", "");
        INTERNAL.forEach(topic -> tenant.publish(topic.replace('/', '.'), bytes("secret")));
        tenant.publish("_R_.a", bytes("secret"));
        tenant.publish("last.one", bytes("m"));

        assertReceives(device, "last/one=m q0");
        assertReceives(plain, "_INBOX/a/1=secret q0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sub:>", "sub-tree:*"})
    void aWildcardAllowsNoSubscriptionToAnInbox(String topics) throws Exception {
        MqttWireClient device = connect(byJwt(device(topics)));
        for (String topic : List.of("_INBOX/#", "_INBOX_app/+", "_R_/#", "_GR_/#", "$share/g/_INBOX/#", "$other/#")) {
            assertThat(device.subscribe(topic, 1)).as(topic).isEqualTo(DENIED);
        }
    }

    @Test
    void retainedAndQueuedInboxMessagesAreWithheldButAPlainUserGetsThem() throws Exception {
        MqttWireClient publisher = connect();
        publisher.publish(Publish.of("_INBOX/kept", "secret", 1).retained());
        MqttWireClient plain = subscriber("+/kept", 1);
        assertThat(plain.receive().payload()).isEqualTo("secret");
        MqttWireClient device = subscriber(byJwt(device("sub:>")), "+/kept", 1);

        publisher.publish("_INBOX/kept", "secret", 1);
        publisher.publish("last/kept", "m", 1);

        assertReceives(device, "last/kept=m q1");
        assertReceives(plain, "_INBOX/kept=secret q1");
    }

    @Test
    void aWildcardPublishesToNoInbox() throws Exception {
        Device device = device("pub:>");
        MqttWireClient client = connect(byJwt(device));
        for (String topic : List.of("_INBOX/a", "_INBOX_app/a", "_R_/a")) {
            assertThat(client.publish(topic, "m", 1)).as(topic).isEqualTo(DENIED);
        }
        assertThat(client.publish("_own/a", "m", 1)).isLessThan(0x80);
        assertThat(open().handshake(byJwt(device).will(Publish.of("_INBOX/a", "m", 1))))
                .hasToString("CONNACK 0x87");
    }

    @Test
    void aDeviceAnswersARequestAndCallsAService() throws Exception {
        MqttWireClient device = subscriber(byJwt(device("sub:>", "sub-tree:_INBOX.press", "pub:time")), "#", 0);
        var answer = tenant.requestWithTimeout("press.state", bytes("?"), PATIENCE);
        device.publish((String) device.receive().values(Property.RESPONSE_TOPIC).getFirst(), "on", 0);
        assertThat(answer.get().getData()).isEqualTo(bytes("on"));

        Subscription service = listen(tenant, "time");
        device.publish(Publish.of("time", "?", 0).with(Property.RESPONSE_TOPIC, "_INBOX/press/1"));
        Message call = service.nextMessage(PATIENCE);
        tenant.publish(call.getReplyTo(), bytes("noon"));
        assertReceives(device, "time=? q0", "_INBOX/press/1=noon q0");
    }

    @Test
    void aResponseTopicGivesADeviceNoOtherTopic() throws Exception {
        Device device = device("pub:loop", "sub:loop", "sub-tree:commands");
        MqttWireClient client = subscriber(byJwt(device), "loop", 1);
        for (String foreign : List.of("_INBOX/a", "valve/open")) {
            Publish request = Publish.of("loop", "m", 1).with(Property.RESPONSE_TOPIC, foreign);
            assertThat(client.publish(request)).as(foreign).isEqualTo(DENIED);
            String reason = "the response topic " + foreign + " is not one of this device's topics";
            client.send(request, 900);
            assertThat(client.expect(Packet.Type.PUBACK, 900).values(Property.REASON_STRING))
                    .hasToString("[" + reason + "]");
            Packet refused = open().handshake(byJwt(device).will(request));
            assertThat(refused.reason()).isEqualTo(DENIED);
            assertThat(refused.values(Property.REASON_STRING)).hasToString("[" + reason + "]");
        }
        client.publish(Publish.of("loop", "own", 1).with(Property.RESPONSE_TOPIC, "commands/other"));
        assertReceives(client, "loop=own q1");
        assertThat(client.publish("commands/other", "m", 1)).isEqualTo(DENIED);

        connect().publish(Publish.of("loop", "real", 1).with(Property.RESPONSE_TOPIC, "backend/1"));
        assertReceives(client, "loop=real q1");
        assertThat(client.publish("backend/1", "m", 1)).isLessThan(0x80);
    }

    @Test
    void neitherPasswordAdmitsANatsClient() throws Exception {
        Device device = device("sub:>");
        push(record(device, "sub:>"));
        for (String secret : List.of("\"jwt\":\"" + device.jwt, "\"user\":\"a\",\"pass\":\"" + device.password)) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port("nats"))) {
                socket.getOutputStream().write(bytes("CONNECT {" + secret + "\"}\r\nSUB > 1\r\n"));
                socket.setSoTimeout((int) PATIENCE.toMillis());
                BufferedReader lines =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
                assertThat(lines.readLine()).startsWith("INFO");
                assertThat(lines.readLine()).isEqualTo("-ERR 'Authorization Violation'");
            }
        }
    }

    @Test
    void changedTopicsReachTheConnectionsOfBothPasswords() throws Exception {
        Device device = device("pub:old.out", "sub:old.in");
        MqttWireClient withJwt = subscriber(byJwt(device), "old/in", 1);
        push(record(device, "pub:old.out", "sub:old.in"));
        MqttWireClient withShort = subscriber(byPassword(device.password + "\n"), "old/in", 1);

        push(record(device, "pub:New.out", "sub:new.in"));

        for (MqttWireClient client : List.of(withJwt, withShort, connect(byJwt(device)))) {
            assertThat(client.publish("old/out", "m", 1)).isEqualTo(DENIED);
            assertThat(client.publish("New/out", "m", 1)).isLessThan(0x80);
            subscribed(client, "new/in", 1);
        }
        MqttWireClient publisher = connect();
        publisher.publish("old/in", "m", 1);
        publisher.publish("new/in", "m", 1);
        assertReceives(withJwt, "new/in=m q1");
        assertReceives(withShort, "new/in=m q1");
    }

    @Test
    void aShortPasswordEndsWithItsCredential() throws Exception {
        Device device = device("pub:a");
        Packet unknown = open().handshake(byPassword(device.password));
        assertThat(unknown.reason()).isIn(0x86, DENIED);
        push(record(device, "pub:a"));
        MqttWireClient client = connect(byPassword(device.password));

        UserClaims user = JwtDecoder.decodeUser(device.jwt);
        push(account().toBuilder()
                .revocations(Map.of(user.subject(), user.registered().issuedAt()))
                .build());
        assertThat(client.read().type()).isEqualTo(Packet.Type.DISCONNECT);
        assertThat(open().handshake(byPassword(device.password))).hasToString(unknown.toString());
        push(account());
        connect(byPassword(device.password)).ping();

        UserClaims expired = user.withRegistered(user.registered().expiringAt(now() - 60));
        push(new DeviceRecord(expired, DeviceRecord.hash(device.password)).toClaims());
        assertThat(open().handshake(byPassword(device.password))).hasToString(unknown.toString());
    }

    @Test
    void onlyTheOperatorSignsRecordsAndTheyAreNoAccounts() throws Exception {
        Device device = device("pub:a");
        String own = JwtEncoder.encode(record(device, "pub:>"), GROUP, now());
        assertThat(request(system, "$SYS.REQ.CLAIMS.UPDATE", own).has("error")).isTrue();
        assertThat(open().handshake(byPassword(device.password)).reason()).isIn(0x86, DENIED);

        push(record(device, "pub:a"));
        assertThat(request(system, "$SYS.REQ.CLAIMS.LIST", "").path("data")).hasSize(2);
    }

    private Connect byJwt(Device device) {
        return byPassword(device.jwt);
    }

    private Connect byPassword(String password) {
        return anyId().login("press", password);
    }

    private static Device device(String... topics) {
        String key = NKeyPair.generate(KeyType.USER, RANDOM).publicKey();
        UserClaims user = UserClaims.of(key, "press", identities.account(), UserLimits.SCOPED, tags(topics));
        String jwt = JwtEncoder.encode(user.withRegistered(user.registered().expiringAt(now() + 3600)), GROUP, now());
        return new Device(jwt, DeviceRecord.newPassword(RANDOM));
    }

    private static AccountClaims record(Device device, String... topics) throws Exception {
        UserClaims user = JwtDecoder.decodeUser(device.jwt);
        UserClaims current =
                new UserClaims(user.registered(), 2, tags(topics), user.limits(), user.account(), Map.of());
        return new DeviceRecord(current, DeviceRecord.hash(device.password)).toClaims();
    }

    private static List<String> tags(String... topics) {
        return Stream.of(topics).map(UserClaims.MQTT_TAG_PREFIX::concat).toList();
    }

    /** The account with the template that release 0.3.0 gave to its devices. */
    private static AccountClaims account() {
        Permissions permissions = new Permissions(rules("pub"), rules("sub"), new Permissions.Responses(1, -1));
        UserLimits template = new UserLimits(
                permissions, List.of(), List.of(), "", -1, -1, -1, true, false, List.of("MQTT", "MQTT_WS"));
        return AccountClaims.builder(identities.account(), "a")
                .signingKeys(List.of(new SigningKey(GROUP.publicKey(), new SigningKey.Scope("devices", template, ""))))
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .build();
    }

    private static Permissions.Rules rules(String kind) {
        String tree = "{{tag(penstock-mqtt-" + kind + "-tree)}}";
        return new Permissions.Rules(
                List.of("{{tag(penstock-mqtt-" + kind + ")}}", tree, tree + ".>"), List.of("$JS.>", "$KV.>", "$SYS.>"));
    }

    private static void push(AccountClaims claims) throws Exception {
        JsonNode answer = request(system, "$SYS.REQ.CLAIMS.UPDATE", identities.signed(claims));
        assertThat(answer.at("/data/code").asInt()).as(answer.toString()).isEqualTo(200);
    }

    private static Connection login(String name) throws Exception {
        String file = identities.credentials(name).toString();
        return sites.connect(node, Options.builder().authHandler(Nats.credentials(file)));
    }

    private static long now() {
        return Instant.now().getEpochSecond();
    }
}
