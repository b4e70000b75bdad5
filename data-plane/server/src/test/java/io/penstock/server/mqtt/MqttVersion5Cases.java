package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.await;
import static io.penstock.testkit.mqtt.Packet.Type.PUBACK;
import static io.penstock.testkit.mqtt.Packet.Type.PUBLISH;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREL;
import static io.penstock.testkit.mqtt.Packet.Type.SILENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What MQTT 5 adds. */
abstract class MqttVersion5Cases extends MqttCases {
    private static final int NO_LOCAL = 4;
    private static final int RETAIN_AS_PUBLISHED = 8;
    private static final int REPLAY_IF_NEW = 16;
    private static final int NO_REPLAY = 32;

    MqttVersion5Cases(Target target) {
        super(target);
    }

    @Test
    void forwardsPropertiesLiveQueuedRetainedAndInWills() {
        Map<Property, List<Object>> properties = Map.of(
                Property.CONTENT_TYPE, List.of("text/plain; charset=utf-8"),
                Property.PAYLOAD_FORMAT, List.of(1),
                Property.RESPONSE_TOPIC, List.of("answers/a.b"),
                Property.CORRELATION_DATA, List.of("\0\r\n1"),
                Property.USER_PROPERTY,
                        List.of("z=1", "a=2", "z=3", "two words= größe %20 ", "Nats-Rollup=all", "empty="));
        Publish message = Publish.of("properties", "m", 1).retained();
        properties.forEach((property, values) -> values.forEach(value -> message.with(property, value)));
        MqttWireClient live = subscriber("properties", 0);
        MqttWireClient queued = subscriber("properties", 1);
        MqttWireClient publisher = connect(anyId().will(message));
        publisher.publish(message);
        Packet replayed = subscriber("properties", 1).receive();
        publisher.close();

        for (Packet packet : List.of(replayed, live.receive(), live.receive(), queued.receive(), queued.receive())) {
            properties.forEach(
                    (property, values) -> assertThat(packet.values(property)).isEqualTo(values));
        }
    }

    @Test
    void anAssignedClientIdResumesItsSession() {
        MqttWireClient first = subscriber(id("").persistent(), "assigned", 1);
        first.disconnect();
        String assigned =
                (String) first.connack().values(Property.ASSIGNED_CLIENT_ID).getFirst();
        assertThat(connect(id(assigned).persistent()).connack().sessionPresent())
                .isTrue();
    }

    @Test
    void answersWithReasonCodes() {
        assertThat(connect().unsubscribe("never")).isEqualTo(0x11);
        assertThat(connect().publish("nobody", "m", 1)).isEqualTo(on(Server.MOSQUITTO) ? 0x10 : 0);
        assertThat(open().handshake(anyId().with(Property.AUTHENTICATION_METHOD, "SCRAM-SHA-1")))
                .hasToString("CONNACK 0x8C");
    }

    @Test
    void resolvesTopicAliasesUpToTheAnnouncedMaximum() {
        MqttWireClient subscriber = subscriber("alias/+", 1);
        MqttWireClient publisher = connect();
        int maximum = (Integer)
                publisher.connack().values(Property.TOPIC_ALIAS_MAXIMUM).getFirst();
        for (String topic : List.of("alias/a", "", "alias/b", "")) {
            publisher.publish(Publish.of(topic, "m", 1).with(Property.TOPIC_ALIAS, maximum));
        }
        assertReceives(subscriber, "alias/a=m q1", "alias/a=m q1", "alias/b=m q1", "alias/b=m q1");
        publisher.publish(Publish.of("alias/c", "m", 0).with(Property.TOPIC_ALIAS, maximum + 1));
        assertThat(publisher.read()).hasToString("DISCONNECT 0x94");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void noLocalSkipsTheClientsOwnMessages(int qos) {
        MqttWireClient client = subscriber("local", qos | NO_LOCAL);
        client.publish("local", "own", 1);
        connect().publish("local", "other", 1);
        assertReceives(client, "local=other q" + qos);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void followsTheRetainOptions(int qos) {
        MqttWireClient publisher = connect();
        publisher.publish(Publish.of("options", "old", 1).retained());
        MqttWireClient never = subscriber("options", qos | NO_REPLAY | RETAIN_AS_PUBLISHED);
        MqttWireClient once = subscriber("options", qos | REPLAY_IF_NEW);
        assertReceives(once, "options=old q" + qos + " retained");
        subscribed(once, "options", qos | REPLAY_IF_NEW);
        publisher.publish(Publish.of("options", "new", 1).retained());
        assertReceives(never, "options=new q" + qos + " retained");
        assertReceives(once, "options=new q" + qos);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void reportsTheIdentifiersOfAllMatchingSubscriptions(int qos) {
        MqttWireClient subscriber = connect();
        subscriber.subscribe("ids/+", 0, 7);
        subscriber.subscribe("ids/#", qos, 268_435_455);
        connect().publish("ids/a", "m", 1);
        List<Packet> copies = Stream.generate(subscriber::receive)
                .limit(on(Server.OURS) ? 1 : 2)
                .toList();
        assertThat(copies)
                .flatMap(copy -> copy.values(Property.SUBSCRIPTION_ID))
                .containsExactlyInAnyOrder(7, 268_435_455);
        assertThat(copies).map(Packet::qos).contains(qos);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void retainedAndSharedMessagesHaveTheirSubscriptionsIdentifier(int qos) {
        MqttWireClient client = connect();
        client.publish(Publish.of("identified/kept", "m", 1).retained());
        client.subscribe("identified/kept", qos, 5);
        assertThat(client.receive().values(Property.SUBSCRIPTION_ID)).containsExactly(5);
        client.subscribe("$share/g" + qos + "/identified/shared", qos, 6);
        client.publish("identified/shared", "m", qos);
        assertThat(client.receive().values(Property.SUBSCRIPTION_ID)).containsExactly(6);
    }

    @Test
    void aNoLocalSubscriptionDoesNotRaiseTheQosOfOwnMessages() {
        MqttWireClient client = subscriber(anyId().with(Property.RECEIVE_MAXIMUM, 1), "own-qos/#", 2 | NO_LOCAL);
        subscribed(client, "own-qos", 1);
        for (String payload : List.of("first", "second")) {
            client.publish("own-qos", payload, 2);
            assertReceives(client, "own-qos=" + payload + " q1");
        }
    }

    @Test
    void retainAsPublishedHoldsForMessagesQueuedWhileOffline() {
        subscriber(id("as-published").persistent(), "as-published", 1 | NO_REPLAY | RETAIN_AS_PUBLISHED)
                .disconnect();
        connect().publish(Publish.of("as-published", "m", 1).retained());
        assertReceives(connect(id("as-published").persistent()), "as-published=m q1 retained");
    }

    @Test
    void persistentQos2SessionsKeepTheirWindowsOverManyReconnects() {
        for (int round = 0; round < 25; round++) {
            MqttWireClient subscriber = subscriber(id("returning").persistent(), "returning", 2 | NO_REPLAY);
            MqttWireClient publisher = connect(id("returning-publisher").persistent());
            publisher.publish(Publish.of("returning", "m" + round, 2).retained());
            assertReceives(subscriber, "returning=m" + round + " q2");
            publisher.disconnect();
            subscriber.disconnect();
        }
        assertThat(subscriber("returning", 1).receive().payload()).isEqualTo("m24");
    }

    @Test
    void sendsNoMoreThanTheReceiveMaximum() {
        MqttWireClient subscriber = subscriber(anyId().with(Property.RECEIVE_MAXIMUM, 2), "window", 1);
        publishAll(connect(), 4, i -> Publish.of("window", "m" + i, 1));
        Packet first = subscriber.expect(PUBLISH);
        subscriber.expect(PUBLISH);
        assertThat(subscriber.read(Duration.ofMillis(200)).type()).isEqualTo(SILENCE);
        subscriber.send(PUBACK, first.id());
        assertReceives(subscriber, "window=m2 q1", "window=m3 q1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void skipsMessagesAboveTheClientsPacketSize(int qos) {
        MqttWireClient subscriber = subscriber(anyId().with(Property.MAXIMUM_PACKET_SIZE, 100), "size", qos);
        MqttWireClient publisher = connect();
        publisher.publish("size", "x".repeat(100), qos);
        publisher.publish("size", "small", qos);
        assertReceives(subscriber, "size=small q" + qos);
    }

    @Test
    void expiryDropsWaitingMessagesButNotAnOwedPubrel() {
        Connect device = id("expiry").persistent();
        MqttWireClient first = subscriber(device, "expiry/+", 2);
        MqttWireClient publisher = connect();
        publisher.publish(Publish.of("expiry/owed", "m", 2).with(Property.MESSAGE_EXPIRY, 4));
        int owed = first.expect(PUBLISH).id();
        first.send(PUBREC, owed);
        first.expect(PUBREL, owed);
        first.disconnect();
        publisher.publish(Publish.of("expiry/short", "m", 1).retained().with(Property.MESSAGE_EXPIRY, 1));
        publisher.publish(Publish.of("expiry/long", "m", 1).retained().with(Property.MESSAGE_EXPIRY, 1000));
        assertThat(publisher.read(Duration.ofMillis(5_100)).type()).isEqualTo(SILENCE);

        MqttWireClient second = connect(device);
        // Mosquitto drops the PUBREL with the message.
        if (on(Server.OURS)) {
            second.expect(PUBREL, owed);
        }
        for (Packet packet : List.of(second.receive(), subscriber("expiry/+", 1).receive())) {
            assertThat(packet.topic()).isEqualTo("expiry/long");
            assertThat((Integer) packet.values(Property.MESSAGE_EXPIRY).getFirst())
                    .isBetween(1, 996);
        }
    }

    @Test
    void aSessionThatExpiresPublishesItsDelayedWillEarly() {
        MqttWireClient watcher = subscriber("expires", 1);
        subscriber(id("expires").persistent(1).will(delayedWill("expires", 3000)), "unused", 1)
                .close();
        assertReceives(watcher, "expires=gone q1");
        assertThat(connect(id("expires").persistent()).connack().sessionPresent())
                .isFalse();
    }

    @Test
    void reconnectingCancelsADelayedWill() {
        MqttWireClient watcher = subscriber("delay/+", 1);
        connect(id("delay").persistent().will(delayedWill("delay/returned", 3000)))
                .close();
        connect(id("delay").persistent(0)).disconnect();
        connect(anyId().persistent().will(delayedWill("delay/absent", 1))).close();
        assertReceives(watcher, "delay/absent=gone q1");
    }

    @Test
    void disconnectCanAskForTheWillAndEndTheSession() {
        MqttWireClient watcher = subscriber("leaving", 1);
        MqttWireClient client = connect(id("leaving").persistent().will(Publish.of("leaving", "gone", 1)));
        // Reason 0x04, with a session expiry of 0.
        client.send(hex("e0 07 04 05 11 00000000"));
        assertReceives(watcher, "leaving=gone q1");
        assertThat(connect(id("leaving").persistent()).connack().sessionPresent())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eachSharedGroupGetsEveryMessageOnce(int qos) {
        String topic = "shared/" + qos;
        List<MqttWireClient> members =
                List.of(subscriber("$share/a/" + topic, qos), subscriber("$share/a/" + topic, qos));
        MqttWireClient otherGroup = subscriber("$share/b/" + topic, qos);
        publishAll(connect(), 40, i -> Publish.of(topic, "m" + i, 1));

        List<String> received = new ArrayList<>();
        Set<MqttWireClient> served = new HashSet<>();
        await("the group's messages", () -> {
            for (MqttWireClient member : members) {
                Packet packet = member.read(Duration.ofMillis(1));
                while (packet.type() == PUBLISH) {
                    received.add(packet.toString());
                    served.add(member);
                    packet = member.read(Duration.ofMillis(1));
                }
            }
            return received.size() >= 40;
        });
        assertThat(received).doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(receive(otherGroup, 40));
        assertThat(served).hasSize(2);
    }

    @Test
    void aSharedGroupSkipsOfflineMembers() {
        subscriber(anyId().persistent(), "$share/g/skip", 1).disconnect();
        MqttWireClient online = subscriber("$share/g/skip", 1);
        publishAll(connect(), 4, i -> Publish.of("skip", "m" + i, 1));
        if (on(Server.MOSQUITTO)) {
            assertReceives(online, "skip=m1 q1", "skip=m3 q1");
        } else {
            assertReceives(online, "skip=m0 q1", "skip=m1 q1", "skip=m2 q1", "skip=m3 q1");
        }
    }

    private static Publish delayedWill(String topic, int seconds) {
        return Publish.of(topic, "gone", 1).with(Property.WILL_DELAY, seconds);
    }
}
