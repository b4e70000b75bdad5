package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static io.penstock.testkit.mqtt.Packet.Type.CLOSED;
import static io.penstock.testkit.mqtt.Packet.Type.PUBCOMP;
import static io.penstock.testkit.mqtt.Packet.Type.PUBLISH;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREL;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** MQTT on three nodes in operator mode. Each test leaves all nodes running. */
@Tag("wire")
class MqttClusterWireTest extends MqttCases {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NODES = 3;
    private static final int[] ports = new int[NODES];

    @AutoClose
    private static TestingProcessCluster nodes;

    private static TestingIdentities identities;
    private static String token;

    MqttClusterWireTest() {
        super(new Target(Server.OURS, ports[0], V5, "any", token));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        identities = new TestingIdentities(directory);
        token = identities.bearer(NKeyPair.generate(KeyType.USER, RANDOM));
        nodes = new TestingProcessCluster(directory, NODES, identities, null);
        nodes.configure("mqtt { listen: \"127.0.0.1:-1\", js_api_timeout: \"30s\" }");
        nodes.startAll();
        awaitHealthy();
        nodes.push(identities.accountJwt());
    }

    @Test
    void aSessionFollowsItsClientFromNodeToNode() {
        Connect device = id("roamer").persistent().will(Publish.of("roam/will", "gone", 1));
        MqttWireClient watcher = subscribed(at(1, anyId()), "roam/will", 1);
        MqttWireClient old = subscribed(at(0, device), "roam/in", 2);
        for (int node : new int[] {1, 2, 0}) {
            watcher.publish(Publish.of("roam/in", "m" + node, 2).retained());
            int packetId = old.expect(PUBLISH).id();
            MqttWireClient next = at(node, device);
            assertThat(old.read()).hasToString("DISCONNECT 0x8E");
            assertThat(next.receive())
                    .hasToString("roam/in=m" + node + " q2 dup")
                    .returns(packetId, Packet::id);
            assertReceives(watcher, "roam/will=gone q1");
            assertReceives(subscribed(at(node, anyId()), "roam/in", 1), "roam/in=m" + node + " q1 retained");
            old = next;
        }
    }

    @Test
    void aNewStreamDecidesTheAnswerToPublishesAndSends() throws Exception {
        connect();
        int leader = queueLeader(0, 1, 2);
        Connection nats = natsAt(leader);
        MqttWireClient device = at(leader, anyId());
        String large = "x".repeat(2_000);
        assertThat(device.publish("fresh/a", large, 1)).isZero();

        addStream(nats, "fresh", "\"num_replicas\":3,\"max_msg_size\":1000");
        assertThat(device.publish("fresh/a", large, 1)).isEqualTo(0x83);
        assertThat(request(nats, "$MQTT.send.fresh.a", large)
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10054);
    }

    @Test
    void revocationClosesTheConnectionAndDropsItsWill() throws Exception {
        NKeyPair user = NKeyPair.generate(KeyType.USER, RANDOM);
        Connect device = id("revoked").login("any", identities.bearer(user)).will(Publish.of("revoked", "will", 1));
        MqttWireClient watcher = subscriber("revoked", 1);
        MqttWireClient client = at(2, device);
        nodes.push(identities.signed(AccountClaims.builder(identities.account(), "A")
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .revocations(Map.of(user.publicKey(), Instant.now().getEpochSecond()))
                .build()));

        assertThat(client.read()).hasToString("DISCONNECT 0x87");
        client.expect(CLOSED);
        assertThat(open().handshake(device).reason()).isIn(0x86, 0x87);
        at(2, anyId()).publish("revoked", "end", 1);
        assertReceives(watcher, "revoked=end q1");
    }

    @Test
    void sessionsWillsAndAcknowledgedMessagesSurviveTheLeadersNode() throws Exception {
        connect();
        int lost = queueLeader(0, 1, 2);
        int first = (lost + 1) % NODES;
        int second = (lost + 2) % NODES;
        Connection nats = natsAt(first);
        addStream(nats, "loss", "\"num_replicas\":3");
        connectFleet(lost, lost);
        MqttWireClient watcher = subscribed(at(first, anyId()), "orphan", 1);
        at(lost, anyId().will(Publish.of("orphan", "gone", 1)));
        subscribed(at(lost, id("survivor").persistent()), "loss/+", 1);
        publishAll(at(lost, anyId()), 200, i -> Publish.of("loss/a", "m" + i, 1));

        nodes.kill(lost);
        try {
            queueLeader(first, second);
            nodes.awaitMessages(first, "loss", 200);
            MqttWireClient survivor = at(second, id("survivor").persistent());
            for (int i = 0; i < 200; i++) {
                assertThat(survivor.receive().payload()).isEqualTo("m" + i);
            }
            connectFleet(first, second);
            assertReceives(watcher, "orphan=gone q1");
        } finally {
            nodes.start(lost);
            awaitHealthy();
        }
    }

    @Test
    void sessionsAndTheirExpirySurviveAKillOfAllNodes() throws Exception {
        Connect reader = id("reader").persistent();
        Connect writer = id("writer").persistent();
        Connect brief = id("brief")
                .persistent(8)
                .will(Publish.of("brief", "expired", 1).retained().with(Property.WILL_DELAY, 3000));
        subscriber(reader, "restart", 2).disconnect();
        connect(brief).close();
        Publish message = Publish.of("restart", "m", 2).retained();
        MqttWireClient before = at(0, writer);
        before.send(message, 500);
        before.expect(PUBREC, 500);
        nodes.close();
        nodes.startAll();
        awaitHealthy();

        assertReceives(subscribed(at(1, anyId()), "restart", 1), "restart=m q1 retained");
        MqttWireClient after = at(1, writer);
        after.send(message.dup(), 500);
        after.expect(PUBREC, 500);
        after.send(PUBREL, 500);
        after.expect(PUBCOMP, 500);
        after.publish("restart", "end", 2);
        MqttWireClient resumed = at(2, reader);
        assertReceives(resumed, "restart=m q2", "restart=end q2");
        assertThat(subscribed(at(0, anyId()), "brief", 1).receive().payload()).isEqualTo("expired");
        assertThat(at(0, brief).connack().sessionPresent()).isFalse();
    }

    /** Connects 1,200 clean sessions to two nodes, without waiting for one before the next. */
    private void connectFleet(int even, int odd) {
        List<MqttWireClient> fleet = new ArrayList<>();
        for (int i = 0; i < 1_200; i++) {
            fleet.add(keep(MqttWireClient.open(ports[i % 2 == 0 ? even : odd], V3)));
            fleet.getLast().send(Connect.of(V3, "fleet" + i).login("any", token).bytes());
        }
        fleet.forEach(client -> assertThat(client.read()).hasToString("CONNACK"));
    }

    private MqttWireClient at(int node, Connect connect) {
        return keep(MqttWireClient.connect(ports[node], connect));
    }

    private Connection natsAt(int node) throws IOException, InterruptedException {
        return keep(Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + nodes.node(node).port("nats"))
                .credentialPath(identities.credentials("a").toString())
                .connectionTimeout(PATIENCE)
                .noReconnect()
                .build()));
    }

    /** Waits until one of these nodes leads the account's queue, and returns it. */
    private static int queueLeader(int... candidates) {
        return Awaitility.await("a leader of the queue")
                .atMost(PATIENCE)
                .until(
                        () -> {
                            for (int node : candidates) {
                                for (JsonNode stream : nodes.node(node)
                                        .json("jsz?streams=1&acc=" + identities.account())
                                        .findPath("stream_detail")) {
                                    if (stream.path("name").asText().equals("$MQTT/queue")
                                            && stream.at("/cluster/leader")
                                                    .asText()
                                                    .equals("n" + node)) {
                                        return node;
                                    }
                                }
                            }
                            return -1;
                        },
                        node -> node >= 0);
    }

    private static void awaitHealthy() throws IOException {
        nodes.awaitReady();
        for (int i = 0; i < NODES; i++) {
            ports[i] = nodes.node(i).port("mqtt");
        }
    }
}
