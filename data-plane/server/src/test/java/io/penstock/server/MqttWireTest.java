package io.penstock.server;

import static io.penstock.server.TestingSites.await;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static io.penstock.testkit.mqtt.Packet.Type.PUBLISH;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.penstock.testkit.mqtt.MqttWireClient;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** MQTT on one node, and on an edge site that links to it. */
@Tag("wire")
class MqttWireTest {
    private static TestingSites sites;
    private static TestingNode node;
    private static int port;
    private static int leafPort;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        sites = new TestingSites(directory);
        leafPort = TestingPorts.free(1).getFirst();
        node = sites.start(TestingProgram.OURS, "hub", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1", js_api_timeout: "60s" }
                websocket { listen: "127.0.0.1:-1", no_tls: true }
                leafnodes { listen: "127.0.0.1:%d" }
                accounts {
                  %s
                  B {
                    jetstream: enabled
                    users: [
                      { user: b, password: p }
                      { user: watched, password: not-for-monitoring }
                      { user: standard, password: p, allowed_connection_types: [STANDARD] }
                    ]
                  }
                  FLEET { jetstream: enabled, users: [{ user: fleet, password: p }] }
                  OTHER { jetstream: enabled, users: [{ user: other, password: p }] }
                  SMALL { jetstream { max_streams: 1 }, limits { max_connections: 2 }, users: [{ user: small, password: p }] }
                  CORE { users: [{ user: core, password: p }] }
                }
                """.formatted(leafPort, MqttSubjectCases.ACCOUNT));
        port = node.port("mqtt");
    }

    @AfterAll
    static void stop() {
        sites.close();
        assertThat(node.log()).doesNotContain("AssertionError", "\tat io.penstock");
    }

    @Nested
    class Protocol3 extends MqttProtocolCases {
        Protocol3() {
            super(new Target(Server.OURS, port, V3, "a"));
        }
    }

    @Nested
    class Protocol5 extends MqttProtocolCases {
        Protocol5() {
            super(new Target(Server.OURS, port, V5, "b"));
        }
    }

    @Nested
    class Version5 extends MqttVersion5Cases {
        Version5() {
            super(new Target(Server.OURS, port, V5, "b"));
        }
    }

    @Nested
    class Subjects extends MqttSubjectCases {
        Subjects() {
            super(new Target(Server.OURS, port, V3, "a"), node);
        }
    }

    @Nested
    class Tenants extends MqttTenantCases {
        Tenants() {
            super(new Target(Server.OURS, port, V5, "a"), node);
        }
    }

    @Nested
    class Edge extends MqttCases {
        Edge() {
            super(new Target(Server.OURS, port, V5, "b"));
        }

        @Test
        void aSiteServesDevicesOverTlsAndKeepsItsOwnSessions(@TempDir Path directory) throws Exception {
            TestingPem pem = new TestingPem(directory);
            TestingNode site = keep(sites.start(
                    TestingProgram.OURS, "site", """
                    jetstream { store_dir: "@STORE@", domain: site }
                    mqtt { listen: "127.0.0.1:-1", js_api_timeout: "60s", %s }
                    authorization { user: b, password: p }
                    leafnodes { remotes: [{ url: "nats://b:p@127.0.0.1:%d" }] }
                    """.formatted(pem.block().replace("{", "{ timeout: 60,"), leafPort)));
            SocketFactory tls = pem.context(false).getSocketFactory();
            TestingPaho.assertRoundTrips(target, "ssl://127.0.0.1:" + site.port("mqtt"), tls);

            MqttWireClient atHub = subscriber(id("press").persistent(), "site/up", 1);
            MqttWireClient atSite = resume(site, tls);
            assertThat(atSite.connack().sessionPresent()).isFalse();
            subscribed(atSite, "site/down", 1);
            Connection hubClient = nats(node, "b");
            Connection siteClient = nats(site, "b");
            TestingSites.settle(hubClient, siteClient);
            TestingSites.settle(siteClient, hubClient);
            // Both queues take each request. A second copy would arrive ahead of the publishes below.
            hubClient.publish("$MQTT.send.site.up", new byte[] {'s'});
            hubClient.publish("$MQTT.send.site.down", new byte[] {'s'});
            assertReceives(atHub, "site/up=s q1");
            assertReceives(atSite, "site/down=s q1");
            atSite.publish("site/up", "m", 1);
            assertReceives(atHub, "site/up=m q0");
            atHub.publish("site/down", "m", 1);
            assertReceives(atSite, "site/down=m q0");

            atSite.publish("site/down", "unacknowledged", 1);
            int packetId = atSite.expect(PUBLISH).id();
            for (int kills = 0; kills < 2; kills++) {
                site.close();
                site.launch();
                await("a healthy site", () -> site.get("healthz").statusCode() == 200);
                assertThat(resume(site, tls).expect(PUBLISH, packetId)).hasToString("site/down=unacknowledged q1 dup");
            }
        }

        private MqttWireClient resume(TestingNode site, SocketFactory tls) throws IOException {
            MqttWireClient client =
                    keep(new MqttWireClient(tls.createSocket(InetAddress.getLoopbackAddress(), site.port("mqtt")), V5));
            assertThat(client.handshake(id("press").persistent())).hasToString("CONNACK");
            return client;
        }
    }
}
