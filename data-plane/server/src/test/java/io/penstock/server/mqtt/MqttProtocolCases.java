package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static io.penstock.testkit.mqtt.Packet.Type.CLOSED;
import static io.penstock.testkit.mqtt.Packet.Type.DISCONNECT;
import static io.penstock.testkit.mqtt.Packet.Type.PUBCOMP;
import static io.penstock.testkit.mqtt.Packet.Type.PUBLISH;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingClient;
import io.penstock.testkit.Programs;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What MQTT 3.1.1 and 5 have in common. A later message that arrives first shows that an earlier one was not sent. */
abstract class MqttProtocolCases extends MqttCases {
    MqttProtocolCases(Target target) {
        super(target);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void deliversAtTheLowerQosOfMessageAndSubscription(int granted) {
        MqttWireClient subscriber = subscriber("qos/" + granted, granted);
        MqttWireClient publisher = connect();
        for (int qos = 0; qos <= 2; qos++) {
            publisher.publish("qos/" + granted, "m" + qos, qos);
            assertReceives(subscriber, "qos/%d=m%d q%d".formatted(granted, qos, Math.min(qos, granted)));
        }
    }

    @Test
    void keepsTheOrderOfPipelinedMessages() {
        MqttWireClient subscriber = subscriber("order/#", 1);
        publishAll(connect(), 300, i -> Publish.of("order/" + i % 7, "m" + i, 1));
        for (int i = 0; i < 300; i++) {
            assertReceives(subscriber, "order/%d=m%d q1".formatted(i % 7, i));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "w1/+,w1/a/b,w1/a",
        "w2/#,w2x,w2",
        "w3/+/c,w3/c,w3//c",
        "+/w4,w4,/w4",
        "w5/+,w5,w5/",
        "w6/a.b,w6/a/b,w6/a.b",
        "+/w7,$own/w7,own/w7",
        "$own/w8/#,own/w8/a,$own/w8/a",
        "w9/größe,w9/Größe,w9/größe"
    })
    void matchesFilters(String filter, String miss, String hit) {
        MqttWireClient live = subscriber(filter, 0);
        MqttWireClient queued = subscriber(filter, 1);
        MqttWireClient publisher = connect();
        publisher.publish(miss, "miss", 1);
        publisher.publish(hit, "hit", 1);
        assertReceives(live, hit + "=hit q0");
        assertReceives(queued, hit + "=hit q1");
    }

    @Test
    void overlappingSubscriptionsGetOneCopy() {
        MqttWireClient subscriber = subscribed(subscriber("overlap/+/a", 1), "overlap/a/+", 1);
        MqttWireClient publisher = connect();
        for (int qos = 0; qos <= 1; qos++) {
            publisher.publish("overlap/a/a", "both", qos);
            assertThat(receive(subscriber, on(Server.OURS) ? 1 : 2)).containsOnly("overlap/a/a=both q" + qos);
            publisher.publish("overlap/a/b", "one", qos);
            assertReceives(subscriber, "overlap/a/b=one q" + qos);
        }
    }

    @Test
    void subscribingAgainReplacesTheQos() {
        MqttWireClient subscriber = connect();
        MqttWireClient publisher = connect();
        for (int qos : new int[] {1, 0, 2}) {
            subscribed(subscriber, "again", qos);
            publisher.publish("again", "m" + qos, 2);
            assertReceives(subscriber, "again=m" + qos + " q" + qos);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void unsubscribingEndsOneSubscription(int qos) {
        MqttWireClient subscriber = subscribed(subscriber("unsub/a", qos), "unsub/b", qos);
        assertThat(subscriber.unsubscribe("unsub/a")).isZero();
        MqttWireClient publisher = connect();
        publisher.publish("unsub/a", "m", qos);
        publisher.publish("unsub/b", "m", qos);
        assertReceives(subscriber, "unsub/b=m q" + qos);
    }

    @Test
    void retainsTheLastMessageUntilAnEmptyOneDeletesIt() {
        MqttWireClient live = subscriber("kept/a", 1);
        MqttWireClient publisher = connect();
        publisher.publish(Publish.of("kept/a", "old", 1).retained());
        publisher.publish(Publish.of("kept/b", "deleted", 1).retained());
        publisher.publish(Publish.of("kept/b", "", 1).retained());
        publisher.publish(Publish.of("kept/c", "zero", 0).retained());
        publisher.publish(Publish.of("kept/a", "new", 1).retained());
        assertReceives(live, "kept/a=old q1", "kept/a=new q1");
        if (on(Server.NATS)) {
            // nats-server indexes a retained message asynchronously, possibly after its PUBACK.
            TestingClient.eventually().until(() -> {
                MqttWireClient reader = subscriber("kept/+", 1);
                publisher.publish("kept/end", "m", 1);
                return Stream.generate(() -> reader.receive().toString())
                        .takeWhile(message -> !message.startsWith("kept/end"))
                        .sorted()
                        .toList()
                        .equals(List.of("kept/a=new q1 retained", "kept/c=zero q0 retained"));
            });
        }

        MqttWireClient late = subscriber("kept/+", 1);
        assertThat(receive(late, 2)).containsExactlyInAnyOrder("kept/a=new q1 retained", "kept/c=zero q0 retained");
        publisher.publish("kept/end", "m", 1);
        assertReceives(late, "kept/end=m q1");
    }

    @Test
    void queuesForAnOfflineSessionUntilACleanStart() {
        MqttWireClient first = subscriber(id("offline").persistent(), "offline/+", 2);
        assertThat(first.connack().sessionPresent()).isFalse();
        first.disconnect();
        MqttWireClient publisher = connect();
        publisher.publish("offline/a", "one", 1);
        publisher.publish("offline/b", "two", 2);

        MqttWireClient second = connect(id("offline").persistent());
        assertThat(second.connack().sessionPresent()).isTrue();
        assertReceives(second, "offline/a=one q1", "offline/b=two q2");
        publisher.publish("offline/c", "live", 0);
        assertReceives(second, "offline/c=live q0");
        second.disconnect();
        publisher.publish("offline/a", "discarded", 1);

        MqttWireClient third = subscriber(id("offline"), "offline/+", 1);
        assertThat(third.connack().sessionPresent()).isFalse();
        publisher.publish("offline/a", "fresh", 1);
        assertReceives(third, "offline/a=fresh q1");
    }

    @Test
    void resendsUnacknowledgedMessagesWithTheirPacketIds() {
        MqttWireClient first = subscriber(id("resend").persistent(), "resend", 1);
        publishAll(connect(), 3, i -> Publish.of("resend", "m" + i, 1));
        first.receive();
        List<Packet> unacknowledged = List.of(first.expect(PUBLISH), first.expect(PUBLISH));
        first.disconnect();

        MqttWireClient second = connect(id("resend").persistent());
        for (Packet earlier : unacknowledged) {
            assertThat(second.receive()).hasToString(earlier + " dup").returns(earlier.id(), Packet::id);
        }
    }

    @Test
    void qos2ArrivesOnceWhenThePublisherIsCutAfterEachPacket() {
        MqttWireClient subscriber = subscriber("cut/in", 2);
        Connect device = id("cut-in").persistent();
        Publish message = Publish.of("cut/in", "once", 2).retained();
        try (MqttWireClient client = connect(device)) {
            client.send(message, 7);
            client.ping();
        }
        try (MqttWireClient client = reconnect(device)) {
            client.send(message.dup(), 7);
            client.expect(PUBREC, 7);
        }
        try (MqttWireClient client = reconnect(device)) {
            client.send(PUBREL, 7);
            client.ping();
        }
        MqttWireClient client = reconnect(device);
        client.send(PUBREL, 7);
        client.expect(PUBCOMP, 7);
        client.publish("cut/in", "end", 2);

        assertReceives(subscriber, "cut/in=once q2", "cut/in=end q2");
        assertReceives(
                subscriber("cut/in", 2), on(Server.OURS) ? "cut/in=once q1 retained" : "cut/in=once q2 retained");
    }

    @Test
    void qos2ArrivesOnceWhenTheSubscriberIsCutAfterEachPacket() {
        Connect device = id("cut-out").persistent();
        MqttWireClient publisher = connect();
        int packetId;
        try (MqttWireClient client = subscriber(device, "cut/out", 2)) {
            publisher.publish("cut/out", "once", 2);
            packetId = client.expect(PUBLISH).id();
        }
        try (MqttWireClient client = reconnect(device)) {
            assertThat(client.expect(PUBLISH, packetId)).hasToString("cut/out=once q2 dup");
            client.send(PUBREC, packetId);
            client.expect(PUBREL, packetId);
        }
        MqttWireClient client = reconnect(device);
        client.expect(PUBREL, packetId);
        client.send(PUBCOMP, packetId);
        publisher.publish("cut/out", "end", 2);
        assertReceives(client, "cut/out=end q2");
    }

    @Test
    void answersEveryRepeatAndDeliversAFirstArrivalMarkedDup() {
        MqttWireClient queued = subscriber("repeat", 2);
        MqttWireClient live = subscriber("repeat", 0);
        MqttWireClient publisher = connect();
        for (String payload : List.of("first", "second")) {
            // Mosquitto takes further repeats for a protocol error.
            for (int i = 0; i < (on(Server.MOSQUITTO) ? 2 : 4); i++) {
                publisher.send(Publish.of("repeat", payload, 2).dup(), 9);
                assertThat(publisher.expect(PUBREC, 9).reason()).isZero();
            }
            publisher.send(PUBREL, 9);
            publisher.expect(PUBCOMP, 9);
        }
        assertReceives(queued, "repeat=first q2", "repeat=second q2");
        assertReceives(live, "repeat=first q0", "repeat=second q0");
    }

    @Test
    void publishesAWillUnlessTheClientDisconnects() {
        MqttWireClient watcher = subscriber("will/+", 1);
        connect(anyId().will(Publish.of("will/polite", "gone", 1))).disconnect();
        connect(anyId().will(Publish.of("will/failed", "gone", 1).retained())).close();
        assertReceives(watcher, "will/failed=gone q1");
        assertReceives(subscriber("will/+", 1), "will/failed=gone q1 retained");
    }

    @Test
    void aTakeoverClosesTheOldConnectionAndPublishesItsWill() {
        MqttWireClient watcher = subscriber("takeover", 1);
        MqttWireClient old = connect(id("takeover").will(Publish.of("takeover", "gone", 1)));
        connect(id("takeover")).ping();
        assertThat(old.read()).hasToString(on(Server.OURS) && target.version() == V5 ? "DISCONNECT 0x8E" : "CLOSED");
        // nats-server discards the will.
        if (!on(Server.NATS)) {
            assertReceives(watcher, "takeover=gone q1");
        }
    }

    @Test
    void closesASilentClientAndPublishesItsWill() {
        MqttWireClient watcher = subscriber("silent", 0);
        connect(anyId().keepAlive(1).will(Publish.of("silent", "gone", 0))).expect(CLOSED);
        assertReceives(watcher, "silent=gone q0");
    }

    @Test
    void emptyClientIdsGetSeparateSessions() {
        MqttWireClient first = subscriber(id(""), "empty", 1);
        connect(id("")).publish("empty", "m", 1);
        assertReceives(first, "empty=m q1");
        assertThat(open().handshake(id("").persistent()))
                .hasToString(target.version() == V3 ? "CONNACK 0x02" : "CONNACK");
    }

    @Test
    void acceptsAClientIdWithSpacesAndDots() {
        assertThat(open().handshake(id("line 4.press"))).hasToString(on(Server.NATS) ? "CONNACK 0x02" : "CONNACK");
    }

    @Test
    void acceptsAFilterWithASpace() {
        assertThat(connect().subscribe("living room/+", 0)).isEqualTo(on(Server.NATS) ? 0x80 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        "reserved type, 00 00",
        "QoS 3, 36 06 0001 61 0001 00",
        "packet id 0, 32 06 0001 61 0000 00",
        "wildcard in a topic, 30 04 0001 23 00",
        "empty topic, 30 03 0000 00",
        "topic that is not UTF-8, 30 05 0002 c328 00",
        "topic with U+0000, 30 05 0002 6100 00",
        "topic longer than its packet, 30 03 0009 61",
        "length of five bytes, 30 ff ff ff ff 01",
        "SUBSCRIBE with wrong flags, 80 06 0001 0001 61 00",
        "SUBSCRIBE without filters, 82 02 0001",
        "CONNACK from a client, 20 02 0000",
        "second CONNECT, 10 0c 0004 4d515454 04 02 0000 0000"
    })
    void aMalformedPacketClosesOnlyItsConnection(String what, String packet) {
        MqttWireClient bystander = connect();
        MqttWireClient client = connect();
        client.send(hex(packet));
        if (on(Server.OURS) && target.version() == V5) {
            assertThat(client.expect(DISCONNECT).reason()).as(what).isIn(0x81, 0x82, 0x90);
        }
        client.expect(CLOSED);
        bystander.ping();
    }

    @Test
    void closesAClientThatDoesNotBeginWithConnect() {
        MqttWireClient client = open();
        client.send(Publish.of("early", "m", 1), 1);
        client.expect(CLOSED);
    }

    @Test
    void servesPaho() throws Exception {
        TestingPaho.assertRoundTrips(target, "tcp://127.0.0.1:" + target.port(), null);
    }

    @Test
    void servesMosquittosClients() throws Exception {
        run("mosquitto_sub", "-c", "-i", "tool", "-E");
        run("mosquitto_pub", "-m", "21.5");
        assertThat(run("mosquitto_sub", "-c", "-i", "tool", "-C", "1", "-F", "%t %q %p"))
                .isEqualTo("tool/a 2 21.5\n");
    }

    private String run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(Programs.mosquitto(program).toString(), "-q", "2"));
        command.addAll(List.of("-V", target.version() == V3 ? "311" : "5", "-L"));
        command.add("mqtt://%s:%s@127.0.0.1:%d/tool/a".formatted(target.user(), target.password(), target.port()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        keep(process::destroyForcibly);
        assertThat(process.waitFor(PATIENCE)).as(program + " ends").isTrue();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.exitValue()).as(output).isZero();
        return output;
    }

    /** nats-server refuses a client id for a second after a takeover, so only there is CONNECT repeated. */
    private MqttWireClient reconnect(Connect connect) {
        return on(Server.NATS)
                ? Awaitility.await()
                        .atMost(PATIENCE)
                        .until(this::open, client -> client.handshake(connect).sessionPresent())
                : connect(connect);
    }
}
