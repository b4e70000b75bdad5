package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.await;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static io.penstock.testkit.mqtt.Packet.Type.PUBLISH;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingPem;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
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
    private static TestingNodeProcess node;
    private static int port;
    private static int leafPort;
    private static int upstreamPort;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        sites = new TestingSites(directory);
        List<Integer> ports = FreePorts.take(2);
        leafPort = ports.getFirst();
        upstreamPort = ports.getLast();
        node = sites.start(TestingProgram.OURS, "hub", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1" }
                websocket { listen: "127.0.0.1:-1", no_tls: true }
                leafnodes {
                  listen: "127.0.0.1:%d", reconnect: 1
                  remotes: [{ url: "nats://linked:p@127.0.0.1:%d", account: LINKED }]
                }
                accounts {
                  %s
                  B {
                    jetstream: enabled
                    users: [
                      { user: b, password: p }
                      { user: bridge, password: p, permissions { publish: "bridged.>", subscribe: "bridged.>" } }
                      { user: watched, password: not-for-monitoring }
                      { user: standard, password: p, allowed_connection_types: [STANDARD] }
                    ]
                  }
                  LINKED { jetstream: enabled, users: [{ user: linked, password: p }] }
                  FLEET { jetstream: enabled, users: [{ user: fleet, password: p }] }
                  OTHER { jetstream: enabled, users: [{ user: other, password: p }] }
                  SMALL { jetstream { max_streams: 1 }, limits { max_connections: 2 }, users: [{ user: small, password: p }] }
                  CORE { users: [{ user: core, password: p }] }
                }
                """.formatted(leafPort, upstreamPort, MqttSubjectCases.ACCOUNT));
        // The upstream server runs only in the tests of its link.
        node.allowError("as leafnode to remote server \"127.0.0.1:" + upstreamPort);
        port = node.port("mqtt");
    }

    @AfterAll
    static void stop() {
        sites.close();
        assertThat(node.log()).doesNotContain("\tat io.penstock");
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
    class Software extends MqttSoftwareCases {
        Software() {
            super(new Target(Server.OURS, port, V3, "b"), node);
        }
    }

    @Nested
    class BesideMosquitto extends MqttDifferentialCases {
        BesideMosquitto() {
            super(new Target(Server.OURS, port, V5, "b"));
        }
    }

    /** The node is the leaf of one nats-server and the hub of another. */
    @Nested
    class LinkedNatsServers extends MqttCases {
        LinkedNatsServers() {
            super(new Target(Server.OURS, port, V3, "linked"));
        }

        private record Peer(Connection nats, MqttWireClient device) {}

        @Test
        void subscribersOnEachServerGetEachMessageOnce() throws Exception {
            Peer hub = reference("upstream", "listen: \"127.0.0.1:%d\"".formatted(upstreamPort));
            // Both servers' streams would acknowledge these subjects, and the first answer would count.
            Peer leaf = reference("downstream", """
                    remotes: [{ url: "nats://linked:p@127.0.0.1:%1$d", deny_imports: %2$s, deny_exports: %2$s }]
                    """.formatted(leafPort, "['$MQTT.qos2.>', '$MQTT.out.>']"));
            Peer ours = new Peer(nats(node, "linked"), subscriber("linked", 2));
            Subscription copies = listen(leaf.nats, "copy");
            TestingSites.settle(hub.nats, leaf.nats);
            TestingSites.settle(leaf.nats, hub.nats);
            List<Peer> all = List.of(ours, hub, leaf);
            addStream(ours.nats, "stored", "\"allow_direct\":true");

            for (int qos = 0; qos <= 2; qos++) {
                for (Peer sender : all) {
                    // With those subjects denied, both nats-servers would give a QoS 2 message the same Nats-Msg-Id.
                    int sentQos = sender.equals(hub) ? Math.min(qos, 1) : qos;
                    String payload = all.indexOf(sender) + "-" + qos;
                    sender.device.publish("linked", payload, sentQos);
                    assertNext(all, payload);
                }
                connect(anyId().will(Publish.of("linked", "will", qos))).close();
                assertNext(all, "will");
            }
            for (int repeat = 0; repeat < 2; repeat++) {
                ours.device.send(Publish.of("linked", "repeated", 2).dup(), 99);
                ours.device.expect(PUBREC, 99);
            }
            assertNext(all, "repeated");
            request(ours.nats, "$MQTT.send.linked", "from ours");
            assertNext(all, "from ours");
            request(leaf.nats, "$MQTT.send.linked", "from the leaf");
            assertNext(all, "from the leaf");
            request(hub.nats, "$MQTT.send.linked", "from the hub");
            assertNext(List.of(ours, leaf), "from the hub");
            // Another Penstock behind the leaf would send this copy beside the request.
            leaf.nats.publish("linked", localCopy(), new byte[] {'c'});
            assertNext(List.of(leaf), "c");
            leaf.device.publish("linked", "last", 0);
            assertNext(all, "last");

            ours.device.publish("stored/a", "m", 2);
            ours.nats.publish("$JS.API.DIRECT.GET.stored.stored.a", "copy", new byte[0]);
            request(
                    ours.nats,
                    "$JS.API.CONSUMER.CREATE.stored",
                    "{\"stream_name\":\"stored\",\"config\":{\"deliver_subject\":\"copy\"}}");
            for (int read = 0; read < 2; read++) {
                assertThat(copies.nextMessage(TestingSites.PATIENCE)
                                .getHeaders()
                                .get(MqttHeaders.QOS))
                        .containsExactly("2");
            }
        }

        private static Headers localCopy() {
            return new Headers().add(MqttHeaders.LOCAL, " " + MqttHeaders.queuedMark(0, "linked"));
        }

        private static void assertNext(List<Peer> peers, String payload) {
            peers.forEach(peer -> assertThat(peer.device.receive().payload()).isEqualTo(payload));
        }

        private Peer reference(String name, String link) throws Exception {
            int mqttPort = FreePorts.take(1).getFirst();
            TestingNodeProcess server =
                    keep(sites.start(TestingProgram.REFERENCE, name, """
                    jetstream { store_dir: "@STORE@", domain: %s }
                    mqtt { listen: "127.0.0.1:%d" }
                    authorization { user: linked, password: p, timeout: 10 }
                    leafnodes { %s }
                    """.formatted(name, mqttPort, link)));
            server.awaitLog("Server is ready");
            return new Peer(
                    nats(server, "linked"), subscribed(keep(MqttWireClient.connect(mqttPort, anyId())), "linked", 2));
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
            TestingNodeProcess site = keep(sites.start(
                    TestingProgram.OURS, "site", """
                    jetstream { store_dir: "@STORE@", domain: site }
                    mqtt { listen: "127.0.0.1:-1", %s }
                    authorization { user: b, password: p }
                    leafnodes { remotes: [{ url: "nats://b:p@127.0.0.1:%d" }] }
                    """.formatted(pem.block().replace("{", "{ timeout: 5,"), leafPort)));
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
            subscribed(atSite, "$share/my group/site/Living Room", 0);
            TestingSites.settle(siteClient, hubClient);
            atHub.publish("site/Living Room", "m", 1);
            assertReceives(atSite, "site/Living Room=m q0");

            atSite.publish("site/down", "unacknowledged", 1);
            int packetId = atSite.expect(PUBLISH).id();
            for (int kills = 0; kills < 2; kills++) {
                site.close();
                site.launch();
                await("a healthy site", () -> site.get("healthz").statusCode() == 200);
                assertThat(resume(site, tls).expect(PUBLISH, packetId)).hasToString("site/down=unacknowledged q1 dup");
            }
        }

        private MqttWireClient resume(TestingNodeProcess site, SocketFactory tls) throws IOException {
            MqttWireClient client =
                    keep(new MqttWireClient(tls.createSocket(InetAddress.getLoopbackAddress(), site.port("mqtt")), V5));
            assertThat(client.handshake(id("press").persistent())).hasToString("CONNACK");
            return client;
        }
    }
}
