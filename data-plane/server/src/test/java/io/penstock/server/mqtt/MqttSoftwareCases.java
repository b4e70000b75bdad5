package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.server.TestingNodeProcess;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MosquittoProcess;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Publish;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What bridges, hubs and tools do with their default settings. */
abstract class MqttSoftwareCases extends MqttCases {
    private final TestingNodeProcess node;

    MqttSoftwareCases(Target target, TestingNodeProcess node) {
        super(target);
        this.node = node;
    }

    @Test
    void aDefaultMosquittoBridgeWorksBothWaysWithoutEchoes(@TempDir Path directory) throws Exception {
        MqttWireClient cloud = subscribed(subscriber("bridged/#", 1), "$SYS/broker/#", 1);
        cloud.publish(Publish.of("bridged/ready", "m", 1).retained());
        assertReceives(cloud, "bridged/ready=m q1");
        MosquittoProcess mosquitto = keep(MosquittoProcess.start(directory, """
                connection cloud
                address 127.0.0.1:%d
                remote_username bridge
                remote_password p
                topic bridged/# both 1
                """.formatted(target.port())));
        MqttWireClient site = subscribed(local(mosquitto), "bridged/#", 1);
        assertThat(site.receive().topic()).isEqualTo("bridged/ready");

        for (int qos = 0; qos <= 1; qos++) {
            site.publish("bridged/up", "m", qos);
            assertReceives(cloud, "bridged/up=m q" + qos);
            cloud.publish(Publish.of("bridged/down", "m" + qos, qos).retained());
            assertReceives(cloud, "bridged/down=m" + qos + " q" + qos);
            assertReceives(site, "bridged/up=m q" + qos, "bridged/down=m" + qos + " q" + qos);
        }
        assertReceives(subscribed(local(mosquitto), "bridged/down", 1), "bridged/down=m1 q1 retained");
    }

    private MqttWireClient local(MosquittoProcess mosquitto) {
        return keep(MqttWireClient.connect(mosquitto.port(), anyId()));
    }

    @Test
    void aBridgesStateGoesNowhereUnlessItsUserMayPublishIt() {
        String state = "$SYS/broker/connection/host.up/state";
        MqttWireClient watcher = subscriber(state, 1);
        Connect bridge = Connect.of(V5, "host.up").will(Publish.of(state, "denied will", 1));
        MqttWireClient denied = connect(bridge.login("bridge", "p"));
        assertThat(denied.publish(state, "denied", 1)).isZero();
        assertThat(denied.publish("$SYS/broker/connection/other/state", "m", 1)).isEqualTo(0x87);
        assertThat(denied.subscribe(state, 1)).isEqualTo(0x87);
        connect(id("host.up").will(Publish.of(state, "will", 1))).close();
        assertReceives(watcher, state + "=will q1");
        assertThat(open().handshake(anyId().login("bridge", "p").will(Publish.of("$SYS/broker/other", "m", 1))))
                .hasToString("CONNACK 0x05");
    }

    @Test
    void aHubSubscribesTo500LongFiltersAtOnceAndResumesThem() {
        String prefix = "hub/" + "x".repeat(150) + "/";
        List<String> filters = IntStream.range(0, 500)
                .mapToObj(i -> prefix + i + (i % 2 == 0 ? "/state" : "/#"))
                .toList();
        MqttWireClient publisher = connect();
        publisher.publish(Publish.of(prefix + "499/state", "kept", 1).retained());
        MqttWireClient hub = connect(id("hub").persistent());
        assertThat(hub.subscribe(filters, 1)).hasSize(500).containsOnly(1);
        assertThat(hub.receive().payload()).isEqualTo("kept");
        hub.disconnect();
        publisher.publish(prefix + "498/state", "queued", 1);
        hub = connect(id("hub").persistent());
        assertThat(hub.receive().payload()).isEqualTo("queued");
        publisher.publish(prefix + "497/state", "live", 0);
        publisher.publish(prefix + "496/state", "end", 0);
        assertThat(List.of(hub.receive().payload(), hub.receive().payload())).containsExactly("live", "end");
    }

    @ParameterizedTest
    @CsvSource({"z2m/Living Room,z2m.Living/%20Room", "star/*/>,star./%2A./%3E"})
    void deliversATopicThatASubjectCannotHold(String topic, String subject) throws Exception {
        Connection nats = nats(node, target.user());
        Subscription core = listen(nats, subject);
        MqttWireClient subscriber = subscriber(topic, 1);
        MqttWireClient member = subscriber("$share/a group/" + topic, 1);
        MqttWireClient publisher = connect(anyId().will(Publish.of(topic, "will", 1)));
        publisher.publish("star/other/level", "m", 1);
        publisher.publish(Publish.of(topic, "kept", 1).retained());
        assertThat(core.nextMessage(PATIENCE).getData()).isEqualTo(bytes("kept"));
        assertThat(request(nats, "$MQTT.send." + subject, "sent").path("error")).isEmpty();
        publisher.close();
        for (MqttWireClient each : List.of(subscriber, member)) {
            assertReceives(each, topic + "=kept q1", topic + "=sent q1", topic + "=will q1");
        }
        assertReceives(subscriber(topic, 1), topic + "=kept q1 retained");
    }

    @Test
    void aMessageThatIsPublishedAgainWithItsHeadersReachesEverySubscriber() throws Exception {
        Connection nats = nats(node, target.user());
        Subscription core = listen(nats, "again.stored");
        List<MqttWireClient> subscribers =
                List.of(subscriber("again/stored", 1), subscriber("$share/g/again/stored", 1));
        connect().publish("again/stored", "m", 1);
        subscribers.forEach(each -> assertReceives(each, "again/stored=m q1"));
        Message stored = core.nextMessage(PATIENCE);
        nats.publish(stored.getSubject(), stored.getHeaders(), bytes("first"));
        nats.publish(
                stored.getSubject(), new Headers(stored.getHeaders()).add(MqttHeaders.REPEATED, "1"), bytes("second"));
        subscribers.forEach(each -> assertReceives(each, "again/stored=first q0", "again/stored=second q0"));
    }

    @Test
    void aQos0MessageFollowsTheAcknowledgedOneBeforeIt() {
        MqttWireClient subscriber = subscriber("follows", 1);
        MqttWireClient publisher = connect();
        for (int round = 0; round < 30; round++) {
            publisher.publish("follows", "first", 1);
            publisher.publish("follows", "second", 0);
            assertReceives(subscriber, "follows=first q1", "follows=second q0");
        }
    }

    @Test
    void changesOfSubscriptionsUnderTrafficNeitherLoseNorRepeatAMessage() {
        int count = 3_000;
        MqttWireClient subscriber = subscriber("changing/+", 0);
        MqttWireClient publisher = connect();
        CompletableFuture<Void> publishing = CompletableFuture.runAsync(
                () -> publishAll(publisher, count, i -> Publish.of("changing/a", "" + i, 1)));
        List<Integer> received = new ArrayList<>();
        for (int change = 0; received.size() < count; change++) {
            switch (change % 8) {
                case 0, 6 -> subscribed(subscriber, "changing/+", 1);
                case 1, 7 -> subscribed(subscriber, "changing/+", 0);
                case 2 -> subscribed(subscriber, "changing/#", 2);
                case 4 -> subscribed(subscriber, "changing/#", 0);
                default -> subscriber.unsubscribe("changing/#");
            }
            for (int i = 0; i < 60; i++) {
                received.add(Integer.valueOf(subscriber.receive().payload()));
            }
        }
        publishing.join();
        assertThat(received).doesNotHaveDuplicates();
    }
}
