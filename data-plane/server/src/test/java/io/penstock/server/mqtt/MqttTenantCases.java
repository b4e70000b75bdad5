package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static io.penstock.testkit.mqtt.Packet.Type.CLOSED;
import static io.penstock.testkit.mqtt.Packet.Type.PUBCOMP;
import static io.penstock.testkit.mqtt.Packet.Type.PUBLISH;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREL;
import static io.penstock.testkit.mqtt.Packet.Type.SILENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingNodeProcess;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What neither peer does the same way: tenants, permissions, limits, streams and NATS services, with MQTT 5. */
abstract class MqttTenantCases extends MqttCases {
    private final TestingNodeProcess node;

    MqttTenantCases(Target target, TestingNodeProcess node) {
        super(target);
        this.node = node;
    }

    @Test
    void tenantsWithEqualClientIdsAndTopicsNeverMeet() throws Exception {
        MqttWireClient own = subscriber(id("twin").persistent().will(Publish.of("twin/will", "a", 1)), "twin/a", 2);
        MqttWireClient member = subscriber("$share/g/twin/+", 1);
        own.publish(Publish.of("twin/a", "a", 2).retained());
        MqttWireClient other = subscriber(id("twin").persistent().login("other", "p"), "#", 2);
        Subscription everything = listen(nats(node, "other"), ">");
        MqttWireClient otherMember = subscriber(anyId().login("other", "p"), "$share/g/twin/+", 1);
        assertThat(other.connack().sessionPresent()).isFalse();

        assertReceives(own, "twin/a=a q2");
        assertReceives(member, "twin/a=a q1");
        own.publish("twin/b", "a", 0);
        own.close();
        assertReceives(member, "twin/b=a q0", "twin/will=a q1");
        other.publish(Publish.of("twin/a", "other", 2).retained());

        assertReceives(other, "twin/a=other q2");
        assertReceives(otherMember, "twin/a=other q1");
        assertReceives(subscriber("twin/a", 1), "twin/a=a q1 retained");
        Message seen = everything.nextMessage(PATIENCE);
        assertThat(seen.getSubject()).isEqualTo("twin.a");
        assertThat(seen.getData()).isEqualTo(bytes("other"));
    }

    @Test
    void deniesHoldForQueuedRetainedAndLiveMessages() {
        subscriber(id("inherited").persistent().login("limited", "p"), "deny/#", 1)
                .disconnect();
        MqttWireClient publisher = connect();
        publisher.publish(Publish.of("deny/secret", "m", 1).retained());
        publisher.publish(Publish.of("deny/visible", "m", 1).retained());

        MqttWireClient limited =
                connect(id("inherited").persistent().login("limited", "p").with(Property.RECEIVE_MAXIMUM, 1));
        assertReceives(limited, "deny/visible=m q1");
        assertReceives(subscribed(limited, "deny/#", 1), "deny/visible=m q1 retained");
        publisher.publish("deny/secret", "live", 0);
        publisher.publish("deny/visible", "live", 0);
        assertReceives(limited, "deny/visible=live q0");
    }

    @Test
    void aDelayedReplayLeavesOutWhatWasPublishedAfterSuback() {
        MqttWireClient publisher = connect();
        publishAll(publisher, 3, i -> Publish.of("backlog/" + i, "m", 1).retained());
        // The first replay waits for acknowledgements, and the others wait behind it.
        MqttWireClient client = subscriber(anyId().with(Property.RECEIVE_MAXIMUM, 1), "backlog/+", 1);
        subscribed(subscribed(client, "newer", 0), "backlog/0", 0);
        publisher.publish(Publish.of("newer", "m", 1).retained());
        assertThat(receive(client, 5)).contains("newer=m q0").endsWith("backlog/0=m q0 retained");
    }

    @Test
    void namesRefusalsForMissingPermissions() {
        MqttWireClient limited = connect(anyId().login("limited", "p"));
        assertThat(limited.publish("own/secret", "m", 1)).isEqualTo(0x87);
        assertThat(limited.publish("own/secret", "m", 2)).isEqualTo(0x87);
        assertThat(limited.subscribe("own/secret", 1)).isEqualTo(0x87);
        assertThat(limited.subscribe("$share/g/own/secret", 1)).isEqualTo(0x87);
        assertThat(open().handshake(anyId().login("limited", "p").will(Publish.of("own/secret", "m", 0))))
                .hasToString("CONNACK 0x87");
        assertThat(open().handshake(anyId().login("standard", "p")).reason()).isIn(0x86, 0x87);
    }

    @Test
    void tellsAnAccountWithoutJetStreamWhyItCannotConnect() {
        Packet answer = open().handshake(anyId().login("core", "p"));
        assertThat(answer.reason()).isGreaterThanOrEqualTo(0x80);
        assertThat(answer.values(Property.REASON_STRING).toString()).containsIgnoringCase("JetStream");
    }

    @Test
    void connectionsCountAgainstTheAccountButItsMqttStreamsDoNot() throws Exception {
        connect(anyId().login("small", "p"));
        addStream(nats(node, "small"), "only", "\"storage\":\"file\"");
        assertThat(open().handshake(anyId().login("small", "p"))).hasToString("CONNACK 0x97");
    }

    @Test
    void boundsClientIdsAndFilters() {
        assertThat(open().handshake(id("i".repeat(257)))).hasToString("CONNACK 0x85");
        MqttWireClient client = connect(id("i".repeat(256)));
        assertThat(client.subscribe("f".repeat(1025), 1)).isEqualTo(0x8F);
        subscribed(client, "f".repeat(1024), 1);
        List<String> filters =
                IntStream.range(0, 1_000).mapToObj(i -> "bound/" + i).toList();
        assertThat(client.subscribe(filters, 1)).containsOnlyOnce(0x97).endsWith(1, 0x97);
    }

    @Test
    void closesOversizeAndUnfinishedPacketsWithoutWaitingForTheirBodies() {
        MqttWireClient client = connect();
        client.send(hex("30 ff ff ff 7f"));
        assertThat(client.read()).hasToString("DISCONNECT 0x95");

        Publish will = Publish.of("large", "x".repeat(65_535), 0);
        assertThat(open().handshake(anyId().will(will)).toString()).isIn("CLOSED", "CONNACK 0x95");
        MqttWireClient unfinished = open();
        unfinished.send(Arrays.copyOf(anyId().bytes(), 12));
        unfinished.expect(CLOSED);
    }

    @Test
    void readsPacketsThatArriveByteByByte() {
        MqttWireClient client = subscriber("split", 1);
        MqttWireClient pacer = connect();
        for (byte next : Publish.of("split", "x".repeat(130), 1).bytes(V5, 5)) {
            client.send(new byte[] {next});
            pacer.ping();
        }
        assertReceives(client, "split=" + "x".repeat(130) + " q1");
    }

    @Test
    void servesAClientThatSendsEverythingWithoutWaitingForConnack() {
        MqttWireClient subscriber = subscriber("hasty", 1);
        MqttWireClient client = open();
        client.send(anyId().bytes());
        client.send(Publish.of("hasty", "m", 1), 1);
        client.disconnect();
        assertReceives(subscriber, "hasty=m q1");
    }

    @Test
    void deliversWhatAClientPublishedJustBeforeItLeft() {
        MqttWireClient subscriber = subscriber("last", 0);
        try (MqttWireClient client = connect(anyId().will(Publish.of("last", "will", 0)))) {
            for (int i = 0; i < 300; i++) {
                client.publish(Publish.of("last", "m" + i, 0).retained());
            }
            client.send(hex("e0 00"));
        }
        assertThat(receive(subscriber, 300)).doesNotHaveDuplicates().endsWith("last=m299 q0");
        assertReceives(subscriber("last", 0), "last=m299 q0 retained");
    }

    @Test
    void monitoringShowsTheClientIdAndNoPassword() throws Exception {
        connect(id("watched-device").login("watched", "not-for-monitoring"));
        assertThat(node.get("connz?auth=1&subs=1&state=all").body()
                        + node.get("varz").body()
                        + node.log())
                .contains("watched-device")
                .doesNotContain("not-for-monitoring");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$MQTT/queue", "$MQTT/retained"})
    void natsClientsCannotReadOrChangeTheMqttStreams(String stream) throws Exception {
        subscriber("hidden", 1).publish(Publish.of("hidden", "m", 1).retained());
        Connection nats = nats(node, "a");
        Map<String, String> requests = Map.of(
                "STREAM.MSG.GET.", "{\"seq\":1,\"next_by_subj\":\">\"}",
                "STREAM.PURGE.", "",
                "STREAM.DELETE.", "",
                "STREAM.SNAPSHOT.", "{\"deliver_subject\":\"copy\"}",
                "CONSUMER.CREATE.", "{\"stream_name\":\"" + stream + "\",\"config\":{\"ack_policy\":\"explicit\"}}");
        for (Map.Entry<String, String> each : requests.entrySet()) {
            assertThat(request(nats, "$JS.API." + each.getKey() + stream, each.getValue())
                            .path("error"))
                    .as(each.getKey())
                    .isNotEmpty();
        }
        assertThat(request(nats, "$JS.API.STREAM.NAMES", "").toString()).doesNotContain(stream);
    }

    @Test
    void anAcknowledgedMessageIsInTheTenantsStreamOnce() throws Exception {
        Connection nats = nats(node, "a");
        addStream(nats, "readings", "\"storage\":\"file\"");
        Subscription core = listen(nats, "readings.>");
        MqttWireClient device = connect();
        device.publish("readings/a", "m", 1);
        assertThat(stored(nats, "readings")).isEqualTo(1);
        assertThat(core.nextMessage(PATIENCE).getReplyTo()).isNull();
        for (int round = 1; round <= 2; round++) {
            for (int repeat = 0; repeat < 3; repeat++) {
                device.send(Publish.of("readings/a", "m", 2).dup(), 9);
                device.expect(PUBREC, 9);
            }
            assertThat(stored(nats, "readings")).isEqualTo(1 + round);
            device.send(PUBREL, 9);
            device.expect(PUBCOMP, 9);
        }
    }

    @Test
    void aFullStreamRefusesVersion5AndClosesVersion3() throws Exception {
        addStream(nats(node, "a"), "full", "\"max_msgs\":1,\"discard\":\"new\"");
        MqttWireClient device = connect();
        assertThat(device.publish("full/a", "m", 1)).isZero();
        assertThat(device.publish("full/a", "m", 1)).isEqualTo(0x97);
        device.send(Publish.of("full/a", "m", 2), 9);
        assertThat(device.read()).hasToString("PUBREC 0x97");

        MqttWireClient subscriber = subscriber("freed", 2);
        device.send(Publish.of("freed", "same packet id", 2), 9);
        assertReceives(subscriber, "freed=same packet id q2");

        MqttWireClient old = connect(Connect.of(V3, "full").login("a", "p"));
        old.send(Publish.of("full/a", "m", 1), 1);
        assertThat(old.read()).hasToString("CLOSED");
    }

    @Test
    void aNatsRequestReachesADeviceAndGetsItsAnswer() throws Exception {
        MqttWireClient device = subscriber("valve/state", 1);
        var answer = nats(node, "a")
                .requestWithTimeout("valve.state", new Headers().add("Unit", "bar"), bytes("?"), PATIENCE);
        Packet question = device.receive();
        assertThat(question.values(Property.USER_PROPERTY)).containsExactly("Unit=bar");
        String responseTopic = (String) question.values(Property.RESPONSE_TOPIC).getFirst();
        device.publish(Publish.of(responseTopic, "open", 1).with(Property.USER_PROPERTY, "Line=4"));
        assertThat(answer.get().getData()).isEqualTo(bytes("open"));
        assertThat(answer.get().getHeaders().get("Line")).containsExactly("4");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeviceCallsANatsService(int qos) throws Exception {
        Connection nats = nats(node, "a");
        Subscription service = listen(nats, "price.get");
        MqttWireClient device = subscriber("till/answers", qos);
        device.publish(Publish.of("price/get", "tea", qos).with(Property.RESPONSE_TOPIC, "till/answers"));
        nats.publish(service.nextMessage(PATIENCE).getReplyTo(), bytes("3"));
        assertReceives(device, "till/answers=3 q0");
    }

    @Test
    void aCommandFromNatsWaitsForAnOfflineDevice() throws Exception {
        subscriber(id("pump").persistent(), "pump/command", 2).disconnect();
        assertThat(request(nats(node, "a"), "$MQTT.send.pump.command", "stop").path("error"))
                .isEmpty();
        assertReceives(connect(id("pump").persistent()), "pump/command=stop q1");
    }

    @Test
    void aSharedGroupPassesAStalledMemberAndReassignsItsMessage() {
        MqttWireClient stalled = subscriber(anyId().persistent().with(Property.RECEIVE_MAXIMUM, 1), "$share/g/jobs", 1);
        MqttWireClient publisher = connect();
        publisher.publish("jobs", "held", 1);
        stalled.expect(PUBLISH);
        MqttWireClient worker = subscriber(Connect.of(V3, "worker").login("a", "p"), "$share/g/jobs", 1);
        publishAll(publisher, 50, i -> Publish.of("jobs", "m" + i, 1));
        assertThat(receive(worker, 50)).doesNotHaveDuplicates().endsWith("jobs=m49 q1");
        stalled.close();
        assertThat(worker.receive().payload()).isEqualTo("held");
    }

    @Test
    void aSlowSubscriberGetsAllRetainedMessagesUnderTheirTopics() {
        int topics = 100_000;
        String padding = "x".repeat(100);
        MqttWireClient publisher = connect(anyId().login("fleet", "p"));
        publishAll(
                publisher, topics, i -> Publish.of("fleet/" + i, i + padding, 1).retained());
        assertThat(publisher.publish(Publish.of("fleet/more", "m", 1).retained()))
                .isEqualTo(0x97);
        assertThat(publisher.publish(Publish.of("fleet/0", 0 + padding, 1).retained()))
                .isZero();

        MqttWireClient slow = subscriber(anyId().login("fleet", "p"), "#", 0);
        // The subscriber reads nothing meanwhile, so its socket fills.
        assertThat(publisher.read(Duration.ofSeconds(2)).type()).isEqualTo(SILENCE);
        BitSet seen = new BitSet();
        for (int i = 0; i < topics; i++) {
            Packet message = slow.receive();
            int number = Integer.parseInt(message.topic().substring("fleet/".length()));
            seen.set(number, message.retained() && message.payload().equals(number + padding));
        }
        assertThat(seen.cardinality()).isEqualTo(topics);
    }
}
