package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.SessionListener;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.broker.options.MqttOptions;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.TestingInternalClient;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.loop.clock.ClockWatch;
import io.penstock.jetstream.mqtt.link.LinkClient;
import io.penstock.jetstream.mqtt.wire.Request;
import io.penstock.jetstream.node.mqtt.NodeSessions;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Delivery, wills and expiries at the session port, on one node in virtual time. */
class MqttLeaderTest {
    private final TestingSimNode node = start();
    private long maxConnections = -1;
    private final NodeSessions port = new NodeSessions(node.hosts, () -> MqttOptions.plain("", 0), _ -> maxConnections);
    private final Client sender = connect("sender", 1);

    private final class Client implements SessionListener {
        private final MqttSession session;
        private final List<Delivery> open = new ArrayList<>();
        private final List<String> packets = new ArrayList<>();
        private Runnable onAttach = () -> {};
        private Failure ended;

        Client(Attach request) {
            session = port.attach("A", request, this);
        }

        Client subscribe(String filter, int qos) {
            session.subscribe(List.of(new TopicSubscription(filter, qos, false, false, 0)), result -> {
                if (result instanceof Result.Failed<Long> failed) {
                    packets.add(failed.failure().name());
                }
            });
            node.loop.runAll();
            return this;
        }

        void acknowledgeAll() {
            open.forEach(each -> session.acknowledge(each.packetId(), Acknowledgement.PUBACK));
            open.clear();
            node.loop.runAll();
        }

        void drop(long expirySeconds) {
            session.detach(true, expirySeconds);
            node.loop.runAll();
        }

        List<String> payloads() {
            return packets.stream().map(packet -> packet.split(" ")[0]).toList();
        }

        @Override
        public void attached(boolean present, long queueId, List<TopicSubscription> subscriptions) {
            onAttach.run();
        }

        @Override
        public void deliver(Delivery each) {
            open.add(each);
            packets.add("%s q%d #%d%s"
                    .formatted(
                            new String(each.message().payload(), UTF_8),
                            each.qos(),
                            each.packetId(),
                            each.duplicate() ? " dup" : ""));
        }

        @Override
        public void release(int packetId) {
            packets.add("PUBREL #" + packetId);
        }

        @Override
        public void ended(Failure failure, String reason) {
            ended = failure;
        }
    }

    /** With this budget, sessions may take 48 MiB and the whole state of the queue 56 MiB. */
    private static TestingSimNode start() {
        TestingSimNode node = new TestingSimNode();
        node.options = node.options.toBuilder().memoryBudget(256 << 20).build();
        return node.start();
    }

    private Client connect(String id, int window) {
        return connect(new Attach(id, false, 3_600, window, null));
    }

    private Client connect(Attach request) {
        Client client = new Client(request);
        node.loop.advance(SECOND);
        return client;
    }

    private static Attach withWill(String id, long delaySeconds) {
        return new Attach(id, false, 3_600, 8, new Will(message("status", id, 1), 1, true, delaySeconds, -1));
    }

    private static MqttMessage message(String subject, String payload, int qos) {
        return new MqttMessage(subject, TestingSimNode.headers(MqttHeaders.QOS, "" + qos), payload.getBytes(UTF_8));
    }

    private void publish(String subject, int qos, String... payloads) {
        for (String payload : payloads) {
            sender.session.publish(message(subject, payload, qos), qos, 1, _ -> {});
            sender.session.release(1, _ -> {});
        }
        node.loop.runAll();
    }

    private StreamLeader queue() {
        return node.stream(MqttStreams.QUEUE);
    }

    private long queued() {
        return queue().machine().store().state().messages();
    }

    @Test
    void overlappingFiltersGiveOneCopyAtTheLowerOfBothQos() {
        Client client = connect("c", 8).subscribe("a/#", 1).subscribe("+/b", 2);
        publish("a.b", 2, "both");
        publish("a.b", 1, "low");
        publish("$x.b", 2, "hidden");
        publish("a", 2, "parent");
        assertThat(client.packets).containsExactly("both q2 #1", "low q1 #2", "parent q1 #3");
    }

    @Test
    void aReconnectResendsInOrderWithinItsSmallerWindow() {
        Client first = connect("c", 3).subscribe("t", 2);
        publish("t", 2, "a");
        publish("t", 1, "b", "c", "d");
        first.session.acknowledge(1, Acknowledgement.PUBREC);
        node.loop.advance(60 * SECOND);
        assertThat(first.packets).containsExactly("a q2 #1", "b q1 #2", "c q1 #3", "PUBREL #1");

        Client second = connect("c", 2);
        assertThat(first.ended).isEqualTo(Failure.TAKEN_OVER);
        assertThat(second.packets).containsExactly("PUBREL #1", "b q1 #2 dup");
        second.session.acknowledge(1, Acknowledgement.PUBCOMP);
        second.acknowledgeAll();
        second.acknowledgeAll();
        assertThat(second.packets).endsWith("c q1 #3 dup", "d q1 #4");
        assertThat(queued()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingLeavesBeforeTheLogHasItAndAnUnknownOutcomeRepeatsNothing(boolean committed) {
        Client client = connect("c", 2).subscribe("t", 1);
        publish("t", 1, "a", "b", "c");
        var log = node.logOf(MqttStreams.QUEUE);
        log.hold();
        client.session.acknowledge(1, Acknowledgement.PUBACK);
        publish("t", 1, "d");
        assertThat(client.payloads()).containsExactly("a", "b");

        log.failPending(new IllegalStateException("no outcome"), committed);
        log.release();
        node.loop.advance(2 * SECOND);
        client.acknowledgeAll();
        client.acknowledgeAll();
        assertThat(client.payloads()).containsExactly("a", "b", "c", "d");
        assertThat(queued()).isZero();
    }

    @Test
    void unacknowledgedBytesAreBounded() {
        Client client = connect("c", 100).subscribe("t", 1);
        IntStream.range(0, 5).forEach(_ -> publish("t", 1, "x".repeat(1 << 20)));
        assertThat(client.open).hasSize(4);
        client.acknowledgeAll();
        assertThat(client.open).hasSize(1);
    }

    @Test
    void aDeviceFindsItsMessagesAmongTheBacklogOfOthers() {
        connect("absent", 1).subscribe("other/#", 1).drop(3_600);
        connect("c", 8).subscribe("mine/#", 1).subscribe("+/late", 1).drop(3_600);
        List<String> subjects = List.of("mine.b", "mine", "z.late", "mine.a", "mine.b");
        for (String subject : subjects) {
            IntStream.range(0, 150).forEach(i -> publish("other." + i, 1, ""));
            publish(subject, 1, subject);
        }
        assertThat(connect("c", 8).payloads()).isEqualTo(subjects);
    }

    @Test
    void aBroadcastReachesEverySessionAndItsMemoryComesBack() {
        long before = queue().account().shared().memory().bytes()
                - queue().machine().store().memoryBytes();
        List<Client> fleet = IntStream.range(0, 1_000)
                .mapToObj(i -> new Client(new Attach("d" + i, true, 0, 8, null)).subscribe("all", 1))
                .toList();
        publish("all", 1, "a", "b", "c", "d", "e");
        assertThat(fleet).allSatisfy(each -> assertThat(each.payloads()).containsExactly("a", "b", "c", "d", "e"));
        assertThat(queue().account().shared().memory().bytes()).isGreaterThan(before + 3_000_000);

        fleet.forEach(each -> each.drop(0));
        node.loop.advance(SECOND);
        assertThat(queued()).isZero();
        assertThat(queue().account().shared().memory().bytes()
                        - queue().machine().store().memoryBytes())
                .isEqualTo(before);
    }

    @Test
    void aSharedGroupSkipsFullAndAbsentMembersAndReassignsTheirMessages() {
        connect("absent", 8).subscribe("$share/g/t", 1).drop(3_600);
        Client slow = connect("slow", 1).subscribe("$share/g/t", 2);
        Client fast = connect("fast", 8).subscribe("$share/g/t", 0);
        publish("t", 2, "a", "b", "c");
        assertThat(slow.packets).containsExactly("a q1 #32768");
        slow.drop(0);
        assertThat(fast.payloads()).containsExactly("b", "c", "a");

        fast.session.acknowledge(32_768, Acknowledgement.PUBACK);
        fast.drop(0);
        publish("t", 1, "d");
        Client back = connect("absent", 8);
        assertThat(back.payloads()).containsExactly("a", "c", "d");
        back.acknowledgeAll();
        assertThat(queued()).isZero();
    }

    @Test
    void sessionsAndGroupsShareOneLimit() {
        maxConnections = 1;
        assertThat(connect("second", 1).subscribe("$share/g/t", 1).packets).containsExactly("LIMIT");
        assertThat(connect("third", 1).ended).isEqualTo(Failure.LIMIT);
        assertThat(connect("second", 1).ended).isNull();
    }

    @Test
    void aTakeoversWillIsRetainedBeforeTheNewConnectionPublishes() {
        Client watcher = connect("watcher", 8).subscribe("status", 1);
        connect(withWill("c", 0));
        Client next = new Client(withWill("c", 0));
        next.onAttach = () -> {
            next.session.retain(message("status", "online", 1), _ -> {});
            next.session.publish(message("status", "online", 1), 1, 1, _ -> {});
        };
        node.loop.advance(SECOND);
        assertThat(watcher.payloads()).containsExactly("c", "online");
        assertThat(node.stream(MqttStreams.RETAINED).machine().store().load(2).payload())
                .asString(UTF_8)
                .isEqualTo("online");
    }

    @ParameterizedTest
    @ValueSource(longs = {86_400, -86_400})
    void aJumpOfTheClockEndsNoSession(long seconds) {
        ClockWatch.startAlone(node.loops.clock, node.loops.watchClock());
        Client watcher = connect("watcher", 8).subscribe("status", 1);
        connect(withWill("expires", 1_000)).drop(100);
        node.loop.setWallClockWrong(seconds * SECOND);
        node.loop.advance(98 * SECOND);
        assertThat(watcher.packets).isEmpty();
        node.loop.advance(10 * SECOND);
        assertThat(watcher.packets)
                .as("expiry pauses while the clock is behind")
                .hasSize(seconds > 0 ? 1 : 0);
        node.loop.setWallClockWrong(0);
        node.loop.advance(3 * SECOND);
        assertThat(watcher.payloads()).containsExactly("expires");
    }

    @Test
    void aDelayedWillFiresAtItsDelayOrTheSessionsEndUnlessTheClientReturns() {
        Client watcher = connect("watcher", 8).subscribe("status", 1);
        connect(withWill("delayed", 100)).drop(3_600);
        connect(withWill("returns", 10)).drop(3_600);
        connect("returns", 1);
        connect(withWill("expires", 100)).drop(10);
        node.loop.advance(9 * SECOND);
        assertThat(watcher.packets).isEmpty();
        node.loop.advance(80 * SECOND);
        assertThat(watcher.payloads()).containsExactly("expires");
        node.loop.advance(10 * SECOND);
        assertThat(watcher.payloads()).containsExactly("expires", "delayed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWillsOfAnAbsentNodeFireAfterFifteenSeconds(boolean newLeader) {
        var live = node.inbox("status");
        Client survivor = connect(withWill("survivor", 0));
        LinkClient lost = new LinkClient(queue().account(), MqttStreams.QUEUE, new LinkClient.Listener() {});
        GroupLoop loop = queue().group().loop();
        loop.execute(() -> IntStream.range(0, 300)
                .forEach(i ->
                        lost.ask(new Request.Connect(i + 1, withWill("d" + i, 0), 1_000).encode(), SECOND, _ -> {})));
        node.loop.advance(SECOND);
        loop.execute(lost::close);
        if (newLeader) {
            loop.execute(queue()::resync);
        }
        node.loop.advance(14 * SECOND);
        assertThat(live.messages).isEmpty();
        node.loop.advance(2 * SECOND);
        assertThat(live.messages.stream().map(TestingSimNode.Message::payload))
                .hasSize(300)
                .doesNotHaveDuplicates();
        assertThat(survivor.ended).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBacklogOutlivesItsSubscriptionWhileAnotherAtQos0CoversIt(boolean unsubscribes) {
        Client client = connect("c", 1).subscribe("t/a", 1);
        publish("t.a", 1, "1", "2", "3");
        client.subscribe(unsubscribes ? "t/+" : "t/a", 0);
        client.session.unsubscribe(List.of(unsubscribes ? "t/a" : "other"), _ -> {});
        client.drop(3_600);
        publish("t.a", 1, "live");
        assertThat(queued()).isEqualTo(3);

        client = connect("c", 1);
        for (int i = 0; i < 4; i++) {
            client.acknowledgeAll();
        }
        assertThat(client.payloads()).containsExactly("1", "2", "3");
        assertThat(queued()).isZero();
        assertThat(queue().machine().features().mqtt().session("c").ended()).isEmpty();
    }

    @Test
    void aSendIsQueuedOnceForAnAbsentDeviceWithoutTheSendersDirectives() {
        connect("c", 8).subscribe("cmd/+", 2).drop(3_600);
        var live = node.inbox("cmd.1");
        String[] headers = {"Nats-Msg-Id", "one", "Nats-Rollup", "all", "Nmqtt-Pub", "2", "Unit", "bar"};
        assertThat(node.publish("$MQTT.send.cmd.1", "open", headers).get("seq").asInt())
                .isEqualTo(1);
        assertThat(node.publish("$MQTT.send.cmd.1", "open", headers)
                        .get("duplicate")
                        .asBoolean())
                .isTrue();

        assertThat(connect("c", 8).packets).containsExactly("open q1 #1");
        assertThat(live.messages).hasSize(1);
        assertThat(live.take().headers())
                .contains("Unit: bar", MqttHeaders.QUEUED)
                .doesNotContain("Rollup");
    }

    @Test
    void aSendReachesNoApiInboxOrOtherAccount() {
        Client client = connect("c", 8).subscribe("#", 1);
        for (String subject : List.of("$JS.API.INFO", "$MQTT.send.a", "_INBOX._penstock.a", "a.*", "a.#")) {
            assertThat(node.publish("$MQTT.send." + subject, "")
                            .at("/error/code")
                            .asInt())
                    .as(subject)
                    .isEqualTo(400);
        }
        assertThat(node.publish("$MQTT.send.a/b", "").at("/error/description").asText())
                .endsWith("$MQTT.send.a.b");
        node.send("$MQTT.send.a/b", null, "");
        TestingInternalClient other = new TestingInternalClient("B");
        node.hosts.enable("B", other, TestingSimNode.UNLIMITED);
        node.loop.runAll();
        other.publish("$MQTT.send.a", null, Headers.NONE, Headers.NONE);
        node.loop.advance(2 * SECOND);

        assertThat(client.packets).isEmpty();
        assertThat(queue().machine().features().mqtt().dropped(MqttDrop.PUBLISH_REJECTED))
                .isEqualTo(1);
    }

    @Test
    void atTheirTotalSizeNewSessionsAreRefusedAndExistingOnesWorkOn() {
        connect("known", 8).subscribe("t", 1).drop(3_600);
        Will will = new Will(message("status", "x".repeat(1 << 20), 1), 1, false, 3_600, -1);
        for (int i = 0; i < 47; i++) {
            assertThat(connect(new Attach("d" + i, false, 3_600, 8, will)).ended)
                    .isNull();
        }

        assertThat(connect(new Attach("over", false, 3_600, 8, will)).ended).isNotNull();
        publish("t", 1, "a");
        assertThat(connect(withWill("known", 0)).payloads()).containsExactly("a");
        assertThat(queue().group().tooLargeToMove(queue().machine())).isFalse();

        String error = "";
        for (int i = 0; i < 200 && error.isEmpty(); i++) {
            error = node.publish("$MQTT.send.other", "", "Nats-Msg-Id", i + "x".repeat(60_000))
                    .at("/error/description")
                    .asText();
        }
        assertThat(error).contains("56 MiB");
        Client known = connect("known", 8);
        publish("t", 1, "b");
        publish("t", 2, "c");
        assertThat(known.payloads()).containsExactly("a", "b", "c");

        List<Boolean> accepted = new ArrayList<>();
        for (int id = 1; id <= 9; id++) {
            sender.session.publish(
                    message("other", "", 2), 2, id, result -> accepted.add(result instanceof Result.Done));
            node.loop.runAll();
        }
        assertThat(accepted.indexOf(false)).isEqualTo(8);
    }
}
