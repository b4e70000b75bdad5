package io.penstock.server.mqtt;

import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaType;
import io.penstock.schema.Version;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of MQTT messages that a stream, its schema or a permission refuses. */
@Tag("wire")
class MqttRefusalsWireTest extends MqttCases {
    private static TestingSites sites;
    private static TestingNodeProcess node;

    private Connection nats;

    MqttRefusalsWireTest() throws IOException {
        super(new Target(Server.OURS, node.port("mqtt"), V3, "a"));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        sites = new TestingSites(directory);
        node = sites.start(TestingProgram.OURS, "node", """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:-1" }
                accounts {
                  A {
                    jetstream: enabled
                    limits { max_payload: 4096 }
                    users: [{ user: a, password: p }, { user: mute, password: p, permissions { publish: "own" } }]
                  }
                  B { jetstream: enabled, users: [{ user: b, password: p }] }
                  SMALL { jetstream { max_file: 8MB }, users: [{ user: small, password: p }] }
                }
                """);
    }

    @AfterAll
    static void stop() {
        sites.close();
        assertThat(node.log()).doesNotContain("\tat io.penstock");
    }

    @BeforeEach
    void removeLetters() throws Exception {
        nats = nats(node, "a");
        request(nats, "$JS.API.STREAM.PURGE." + MqttStreams.DEAD_LETTERS, "");
    }

    /** Creates a stream whose latest schema, with the id 2, takes integers. The one before takes strings. */
    private void addBoundStream(String name) throws Exception {
        addStream(nats, name, "\"storage\":\"file\"");
        Bundle bundle = new Bundle(
                List.of(new Binding(">", "n", Binding.LATEST, null, Binding.Framing.PLAIN, Binding.Mode.REJECT)),
                List.of(new Version("n", 1, 1), new Version("n", 2, 2)),
                Map.of(
                        1, new Definition(SchemaType.JSON, "{\"type\":\"string\"}", List.of()),
                        2, new Definition(SchemaType.JSON, "{\"type\":\"integer\"}", List.of())));
        String body = "{\"generation\":1,\"bundle\":" + new String(bundle.encode(), UTF_8) + "}";
        assertThat(request(nats, "$JS.API.STREAM.SCHEMAS.SET." + name, body).path("error"))
                .isEmpty();
    }

    private MqttWireClient version5() {
        return keep(MqttWireClient.connect(target.port(), Connect.of(V5, "").login("a", "p")));
    }

    /** Each as its header block and payload. */
    private static List<String> letters(Connection account) throws Exception {
        List<String> found = new ArrayList<>();
        for (long next = 1; ; ) {
            JsonNode letter = request(
                            account,
                            "$JS.API.STREAM.MSG.GET." + MqttStreams.DEAD_LETTERS,
                            "{\"seq\":" + next + ",\"next_by_subj\":\">\"}")
                    .path("message");
            if (letter.isMissingNode()) {
                return found;
            }
            found.add(decoded(letter.path("hdrs")) + decoded(letter.path("data")));
            next = letter.path("seq").asLong() + 1;
        }
    }

    private static String decoded(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asText()), UTF_8);
    }

    @Test
    void aMessageThatItsSchemaRefusesIsKeptOnceAndCanBeSentAgain() throws Exception {
        addBoundStream("heat");
        MqttWireClient device = connect(id("öfen"));
        for (int repeat = 0; repeat < 2; repeat++) {
            device.send(Publish.of("heat/a", "warm", 2).dup(), 9);
            device.expect(PUBREC, 9);
        }
        assertThat(version5().publish("heat/a", "told", 1)).isEqualTo(0x99);
        assertThat(letters(nats))
                .singleElement()
                .asString()
                .contains(
                        "Penstock-Dead-Reason: publish_rejected\r\n",
                        "Penstock-Dead-Detail: schema violation",
                        "Penstock-Dead-Client: öfen\r\n",
                        "Penstock-Dead-Subject: heat.a\r\n")
                .endsWith("\r\n\r\nwarm");
        assertThat(letters(nats(node, "b"))).isEmpty();

        assertThat(request(nats, "$MQTT.send.heat.a", "71").path("error")).isEmpty();
        assertThat(stored(nats, "heat")).isEqualTo(1);
    }

    @Test
    void aDeniedOrInvalidPublishIsKeptAndReachesNobody() throws Exception {
        addStream(nats, "secret", "\"storage\":\"file\"");
        MqttWireClient subscriber = subscriber("secret/a", 1);
        MqttWireClient device = connect(id("x\r\nPenstock-Dead-Subject: forged").login("mute", "p"));
        device.publish(Publish.of("secret/a", "denied", 1).retained());
        device.publish("$MQTT/a", "invalid", 1);

        List<String> letters = letters(nats);
        assertThat(letters).hasSize(2).noneMatch(letter -> letter.contains("\nPenstock-Dead-Subject: forged"));
        assertThat(letters.getFirst()).contains("publish_denied", "Subject: secret.a");
        assertThat(letters.getLast()).contains("publish_invalid", "Topic: $MQTT/a");
        assertThat(stored(nats, "secret")).isZero();
        connect().publish("secret/a", "allowed", 1);
        assertReceives(subscriber, "secret/a=allowed q1");
    }

    @Test
    void everyAcknowledgedMessageIsADeadLetterAndTheFirstWithoutRoomIsSentAgain() throws Exception {
        Connection small = nats(node, "small");
        addStream(small, "short", "\"max_msg_size\":100");
        Connect login = Connect.of(V3, "noisy").login("small", "p");
        Publish large = Publish.of("short/a", "x".repeat(8_000), 1);
        MqttWireClient device = keep(MqttWireClient.connect(target.port(), login));
        int acknowledged = 0;
        for (; acknowledged < 100; acknowledged++) {
            device.send(large, 1);
            if (device.read().toString().equals("CLOSED")) {
                break;
            }
        }
        assertThat(acknowledged).isBetween(1, 99);
        assertThat(letters(small)).hasSize(acknowledged);

        request(small, "$JS.API.STREAM.PURGE." + MqttStreams.DEAD_LETTERS, "");
        keep(MqttWireClient.connect(target.port(), login)).publish(large.dup());
        assertThat(letters(small)).hasSize(1);
    }

    @Test
    void anotherUserIsRefusedTheClientIdOfAStoredSession() throws Exception {
        Connect owner = Connect.of(V3, "stored").login("a", "p").persistent();
        MqttWireClient device = keep(MqttWireClient.connect(target.port(), owner));
        device.subscribe("waiting", 1);
        device.close();
        connect().publish("waiting", "stop", 1);

        assertThat(keep(MqttWireClient.open(target.port(), V5))
                        .handshake(Connect.of(V5, "stored").login("mute", "p")))
                .hasToString("CONNACK 0x85");
        assertThat(keep(MqttWireClient.open(target.port(), V3))
                        .handshake(Connect.of(V3, "stored").login("mute", "p"))
                        .reason())
                .isEqualTo(2);
        assertThat(keep(MqttWireClient.connect(target.port(), owner)).receive().topic())
                .isEqualTo("waiting");
    }

    @Test
    void refusalsThatARepeatCannotOvercomeLeaveTheConnectionOpen() throws Exception {
        addStream(nats, "once", "\"max_msgs_per_subject\":1,\"discard\":\"new\",\"discard_new_per_subject\":true");
        addStream(nats, "tiny", "\"max_bytes\":1000,\"discard\":\"new\"");
        addStream(nats, "counter", "\"allow_msg_counter\":true");
        MqttWireClient device = connect();
        device.publish("once/a", "first", 1);
        device.publish("once/a", "second", 1);
        device.publish("tiny/a", "x".repeat(1000), 1);
        device.publish("counter/a", "1", 1);
        device.publish("once/b", "other", 1);

        assertThat(stored(nats, "once")).isEqualTo(2);
        assertThat(letters(nats)).hasSize(3).first().asString().contains("maximum messages per subject", "second");
        assertThat(version5().publish("once/a", "third", 1)).isEqualTo(0x83);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aRefusedMessageOrWillLeavesTheRetainedOne(int qos) throws Exception {
        addBoundStream("state" + qos);
        String topic = "state" + qos + "/a";
        MqttWireClient device = connect();
        device.publish(Publish.of(topic, "1", qos).retained());
        device.publish(Publish.of(topic, "junk", qos).retained());
        device.ping();
        connect(anyId().will(Publish.of(topic, "offline", qos).retained())).close();
        TestingSites.await("the will's letter", () -> letters(nats).toString().contains("offline"));
        assertReceives(subscriber(topic, 0), topic + "=1 q0 retained");

        MqttWireClient watcher = subscriber(topic, 1);
        watcher.receive();
        connect(anyId().will(Publish.of(topic, "2", qos).retained())).close();
        assertThat(watcher.receive().payload()).isEqualTo("2");
        assertThat(receive(subscriber(topic, 0), 1)).containsExactly(topic + "=2 q0 retained");
        assertThat(stored(nats, "state" + qos)).isEqualTo(2);
    }

    @Test
    void aRetainedMessageOnABoundSubjectCanBeRemoved() throws Exception {
        addBoundStream("gone");
        MqttWireClient device = version5();
        assertThat(device.publish(Publish.of("gone/a", "1", 1).retained())).isZero();
        assertThat(device.publish(Publish.of("gone/a", "", 1).retained())).isZero();
        device.publish(Publish.of("gone/b", "2", 1).retained());
        assertReceives(subscriber("gone/+", 0), "gone/b=2 q0 retained");
    }

    @Test
    void aRefusedWillWithoutTheRetainFlagIsKept() throws Exception {
        addBoundStream("will");
        for (int qos = 0; qos <= 1; qos++) {
            connect(anyId().will(Publish.of("will/a", "offline", qos))).close();
        }
        TestingSites.await("both letters", () -> letters(nats).size() == 2);
    }

    @Test
    void aDeviceNamesItsSchemaInAUserProperty() throws Exception {
        addBoundStream("older");
        MqttWireClient device = subscribed(version5(), "older/a", 0);
        Publish text = Publish.of("older/a", "\"warm\"", 1);
        assertThat(version5().publish(text.with(Property.USER_PROPERTY, "Penstock-Schema-Id=1")))
                .isZero();
        assertThat(device.receive().values(Property.USER_PROPERTY)).containsExactly("Penstock-Schema-Id=1");
        assertThat(version5().publish(Publish.of("older/a", "\"warm\"", 1))).isEqualTo(0x99);
    }

    @Test
    void refusalsAtQos0AreCounted() throws Exception {
        Connection other = nats(node, "b");
        addStream(other, "small", "\"max_msg_size\":10,\"max_msgs\":1,\"discard\":\"new\"");
        MqttWireClient device = connect(anyId().login("b", "p"));
        other.publish("small.nats", new byte[11]);
        for (String payload : List.of("too long for it", "fits", "no room", "too long as well")) {
            device.publish("small/a", payload, 0);
        }
        String status = "$JS.API.STREAM.MQTT_STATUS." + MqttStreams.QUEUE;
        TestingSites.await("the counts", () -> {
            JsonNode dropped = request(other, status, "").path("dropped");
            return dropped.path("publish_rejected").asInt() == 2
                    && dropped.path("publish_limit").asInt() == 1;
        });
    }

    @Test
    void onlyTheDevicesOwnBytesCountTowardsSizeLimits() throws Exception {
        addStream(nats, "sized", "\"max_msg_size\":100");
        MqttWireClient device = connect();
        for (int qos = 0; qos <= 2; qos++) {
            for (int size : List.of(60, 100, 101)) {
                device.publish(Publish.of("sized/a", "x".repeat(size), qos).retained());
            }
        }
        assertThat(stored(nats, "sized")).isEqualTo(6);
        assertThat(letters(nats)).hasSize(2).allMatch(letter -> letter.endsWith("x".repeat(101)));
        for (int repeat = 0; repeat < 2; repeat++) {
            device.send(Publish.of("sized/a", "with room for its id", 2).dup(), 99);
            device.expect(PUBREC, 99);
        }
        assertThat(stored(nats, "sized")).isEqualTo(7);

        addStream(nats, "large", "\"storage\":\"file\"");
        device.publish("large/a", "x".repeat(4096), 1);
        assertThat(stored(nats, "large")).isEqualTo(1);
    }
}
