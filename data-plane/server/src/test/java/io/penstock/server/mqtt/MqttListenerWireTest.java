package io.penstock.server.mqtt;

import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** An MQTT port with TLS behind a balancer. The tests share one node and configure it by reloads. */
@Tag("wire")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MqttListenerWireTest {
    private static final int REFUSED_V3 = 5;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int SHUTTING_DOWN = 0x8b;

    @TempDir
    private static Path directory;

    private static TestingAuthority authority;
    private static String certificate;

    @AutoClose
    private static TestingNodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        authority = new TestingAuthority(directory.resolve("authority"));
        certificate = authority
                .issue(TestingAuthority.EC, "/CN=node", TestingAuthority.LOCAL)
                .settings();
        node = TestingProgram.OURS.start(directory, configuration("", "", ""));
    }

    private static String configuration(String tls, String mqttLogin, String serverLogin) {
        return """
                http: "127.0.0.1:-1"
                lame_duck_grace_period: "10ms"
                jetstream { store_dir: "%s" }
                proxy_protocol { trusted: ["127.0.0.1"], listeners: [mqtt] }
                mqtt {
                  listen: "127.0.0.1:-1"
                  tls { timeout: 5, %s, %s }
                  authorization { timeout: 10, %s }
                }
                authorization { timeout: 10, %s }
                """.formatted(directory.resolve("store"), certificate, tls, mqttLogin, serverLogin);
    }

    private static void reload(String tls, String mqttLogin, String serverLogin) throws Exception {
        assertThat(TestingProgram.reload(node, directory, configuration(tls, mqttLogin, serverLogin)))
                .contains("Reloaded: mqtt");
    }

    private static MqttWireClient connect(SSLContext tls, Connect connect) throws IOException {
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), node.port("mqtt"));
        plain.getOutputStream()
                .write("PROXY TCP4 192.0.2.7 192.0.2.1 5007 8883\r\n".getBytes(StandardCharsets.US_ASCII));
        MqttWireClient client = new MqttWireClient(
                tls.getSocketFactory().createSocket(plain, "localhost", plain.getPort(), true), connect.version());
        client.handshake(connect);
        return client;
    }

    private static int login(String user, String password) throws Exception {
        try (MqttWireClient client =
                connect(authority.client(null), Connect.of(V3, "").login(user, password))) {
            return client.connack().reason();
        }
    }

    @Test
    void theListenersCredentialsReplaceTheServersAndAReloadChecksThemAgain() throws Exception {
        reload("", "user: device, password: one", "user: app, password: two");
        assertThat(login("app", "two")).isEqualTo(REFUSED_V3);
        try (MqttWireClient client =
                connect(authority.client(null), Connect.of(V5, "d").login("device", "one"))) {
            assertThat(client.connack().reason()).isZero();

            reload("", "token: three", "");

            assertThat(client.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(NOT_AUTHORIZED);
        }
        assertThat(login("any", "three")).isZero();
        assertThat(login("any", "")).isEqualTo(REFUSED_V3);
    }

    @Test
    void aCertificateNamesTheUserAndTheBalancerTheAddress() throws Exception {
        reload(authority.trusted() + ", verify_and_map: true", "", "users: [{ user: \"CN=press\" }]");
        SSLContext press = authority.client(authority.issue(TestingAuthority.EC, "/CN=press"));
        SSLContext other = authority.client(authority.issue(TestingAuthority.EC, "/CN=other"));
        try (MqttWireClient known = connect(press, Connect.of(V3, "press-1"));
                MqttWireClient unknown = connect(other, Connect.of(V3, "other").login("CN=press", ""))) {
            assertThat(known.connack().reason()).isZero();
            assertThat(unknown.connack().reason()).isEqualTo(REFUSED_V3);

            JsonNode found =
                    node.json("connz?auth=true&state=all&mqtt_client=press-1").get("connections");
            assertThat(found.findValuesAsText("authorized_user")).containsExactly("CN=press");
            assertThat(found.findValuesAsText("ip")).containsExactly("192.0.2.7");
            assertThat(node.json("varz").at("/mqtt/port").asInt()).isEqualTo(node.port("mqtt"));
            TestingClient.eventually()
                    .untilAsserted(
                            () -> assertThat(node.get("metrics").body()).contains("\npenstock_mqtt_connections 1"));
        }
    }

    @Test
    void aCalloutDecidesOnADevicesPassword() throws Exception {
        NKeyPair issuer = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom());
        String callout = "users: [{ user: auth, password: p }], auth_callout { issuer: %s, auth_users: [auth] }";
        reload(authority.trusted(), "", callout.formatted(issuer.publicKey()));
        try (TestingSites clients = new TestingSites(directory)) {
            TestingCallout.serve(clients.connect(node, "auth"), issuer, "$G");

            assertThat(login("device", "wrong")).isEqualTo(REFUSED_V3);
            MqttWireClient device = clients.keep(
                    connect(authority.client(null), Connect.of(V3, "press").login("device", "secret")));
            assertThat(device.connack()).hasToString("CONNACK");
            assertThat(device.publish("heat", "m", 1)).isZero();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void lameDuckModeTellsClientsThatTheServerStops() throws Exception {
        reload("", "", "");
        try (MqttWireClient client = connect(authority.client(null), Connect.of(V5, "last"))) {
            node.signal("USR2");

            assertThat(client.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(SHUTTING_DOWN);
        }
        assertThat(node.awaitExit()).isZero();
    }
}
