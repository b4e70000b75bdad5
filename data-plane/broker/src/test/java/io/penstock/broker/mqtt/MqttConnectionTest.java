package io.penstock.broker.mqtt;

import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPipeline;
import io.penstock.broker.Broker;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.testing.TestingWire;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Orders of events and failures that real storage cannot be made to produce on demand. */
class MqttConnectionTest {
    private static final int NO_RETAINED = 0x20;
    private static final int RETAIN_AS_PUBLISHED = 0x08;
    private static final Result<Queued> QUEUED = new Result.Done<>(new Queued(false, null, false));

    @AutoClose
    private static TestingMqttNode node;

    private static Broker broker;

    private MqttWireClient client;
    private TestingSession session;
    private TestingWire nats;

    @BeforeAll
    static void start() throws Exception {
        node = new TestingMqttNode(TestingMqttNode.options(false));
        broker = node.broker;
    }

    @AfterEach
    void closeClients() throws IOException {
        client.close();
        if (nats != null) {
            nats.close();
        }
    }

    private void connect(Connect connect) {
        client = MqttWireClient.connect(broker.mqttAddress().getPort(), connect);
        session = node.attached.remove();
    }

    private void listen(String subject) throws IOException {
        nats = TestingWire.admitted(broker.clientAddress().getPort(), "");
        nats.send("SUB " + subject + " 1");
        nats.flush();
    }

    private static Connection connection(String clientId) {
        return broker.connections().stream()
                .filter(one -> clientId.equals(one.request().name()))
                .findAny()
                .orElseThrow();
    }

    private static MqttMessage message(String subject) {
        return new MqttMessage(subject, PublishHeaders.plain(1, false), "stored".getBytes(StandardCharsets.UTF_8));
    }

    private static Result<RetainedPage> page(RetainedPage.Cursor next, String... subjects) {
        return new Result.Done<>(new RetainedPage(
                Arrays.stream(subjects).map(MqttConnectionTest::message).toList(), next));
    }

    @Test
    void routesAndAcknowledgesInOrderWhenStorageAnswersOutOfOrder() throws Exception {
        listen("order.*");
        connect(Connect.of(V3, "order"));
        client.send(Publish.of("order/1", "", 1).retained(), 1);
        client.send(Publish.of("order/2", "", 0), 0);
        client.send(Publish.of("order/3", "", 1), 3);
        session.expect("retain order.1").accept(Result.OK);
        Consumer<Result<?>> first = session.expect("publish order.1");
        session.expect("publish order.3").accept(QUEUED);
        first.accept(QUEUED);
        client.expect(Packet.Type.PUBACK, 1);
        client.expect(Packet.Type.PUBACK, 3);
        for (int i = 1; i <= 3; i++) {
            assertThat(nats.message().subject()).isEqualTo("order." + i);
        }
    }

    @Test
    void finishesThePublishesOfAClientThatHasClosedItsSocket() throws Exception {
        listen("gone");
        connect(Connect.of(V3, "gone"));
        int count = 3 * Publishes.MAX_UNANSWERED;
        for (int i = 0; i < count; i++) {
            client.send(Publish.of("gone", "m" + i, 0).retained(), 0);
        }
        client.close();
        for (int i = 0; i < count; i++) {
            session.expect("retain gone").accept(Result.OK);
            assertThat(nats.message().payload()).isEqualTo("m" + i);
        }
        session.expect("detach");
    }

    @Test
    void onlyTheStreamSeesTheReplyAndItsRefusalFreesThePacketId() throws Exception {
        listen("stream");
        connect(Connect.of(V5, "schema"));
        InternalClient server = connection("schema").account().internalClient(ConnectionKind.JETSTREAM);
        byte[] refusal = JetStreamJson.write(Map.of("error", OwnError.SCHEMA_VIOLATION.of("no field \"a\"")));
        try (var _ = server.subscribe("stream", (InternalClient.StreamHandler)
                taken -> server.publish(taken.reply(), null, new byte[0], refusal))) {
            client.send(Publish.of("stream", "x", 2), 9);
            session.expect("publish stream").accept(new Result.Done<>(new Queued(false, "id", false)));
            session.expect("release 9").accept(new Result.Done<>(true));
            Packet pubrec = client.expect(Packet.Type.PUBREC, 9);
            assertThat(pubrec.reason()).isEqualTo(0x99);
            assertThat(pubrec.values(Property.REASON_STRING)).containsExactly("no field \"a\"");
            session.expect("PUBLISH_REJECTED");
            assertThat(nats.message().reply()).isEmpty();
        }
    }

    @Test
    void closesWithoutAcknowledgingWhenTheStreamHasNoLeader() throws Exception {
        connect(Connect.of(V5, "leaderless"));
        client.send(Publish.of("stream/leaderless", "x", 1), 1);
        session.expect("publish stream.leaderless").accept(QUEUED);
        assertThat(client.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(0x89);
    }

    @Test
    void doesNotAcknowledgeWithoutAStreamThatOnlyTheQueuesLeaderKnows() throws Exception {
        connect(Connect.of(V5, "behind"));
        client.send(Publish.of("unheard", "x", 1), 1);
        session.expect("publish unheard").accept(new Result.Done<>(new Queued(false, null, true)));
        assertThat(client.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(0x89);
    }

    @Test
    void aLeadingWildcardGetsNoDeliveriesOfConsumers() {
        connect(Connect.of(V5, "all"));
        client.subscribe("#", NO_RETAINED);
        client.subscribe("pushed", NO_RETAINED);
        InternalClient server = connection("all").account().internalClient(ConnectionKind.JETSTREAM);
        byte[] empty = {};
        server.deliver("_INBOX.worker", "stored.1", null, empty, empty);
        server.deliver("pushed", "stored.2", null, empty, empty);
        server.publish("end", null, empty, empty);
        server.flush();
        assertThat(client.receive().topic()).isEqualTo("stored/2");
        assertThat(client.receive().topic()).isEqualTo("end");
    }

    @Test
    void anApiSubjectNeverGetsTheReservedReply() throws Exception {
        listen("$JS.stream");
        connect(Connect.of(V5, "api"));
        client.send(Publish.of("$JS/stream", "x", 1), 1);
        session.expect("publish $JS.stream").accept(QUEUED);
        client.expect(Packet.Type.PUBACK, 1);
        assertThat(nats.message().reply()).isEmpty();
    }

    @Test
    void version3AcknowledgesAPermanentRefusalAndClosesAtALimit() throws Exception {
        connect(Connect.of(V3, "refused"));
        client.send(Publish.of("refused", "x", 1), 1);
        session.expect("publish refused").accept(new Result.Failed<>(Failure.REJECTED, "never"));
        session.expect("keep refused").accept(Result.OK);
        client.expect(Packet.Type.PUBACK, 1);
        session.expect("PUBLISH_REJECTED");
        client.send(Publish.of("refused", "x", 1), 2);
        session.expect("publish refused").accept(new Result.Failed<>(Failure.LIMIT, "not now"));
        session.expect("PUBLISH_LIMIT");
        session.expect("detach");
    }

    @Test
    void version3GetsNoAcknowledgementUnlessItsDeadLetterIsStored() throws Exception {
        connect(Connect.of(V3, "unkept"));
        client.send(Publish.of("unkept", "x", 1), 1);
        session.expect("publish unkept").accept(new Result.Failed<>(Failure.REJECTED, "never"));
        session.expect("keep unkept").accept(new Result.Failed<>(Failure.UNAVAILABLE, "no leader"));
        assertThat(client.read().type()).isEqualTo(Packet.Type.CLOSED);
    }

    @Test
    void readsWaitForAMessageThatIsRetainedAfterItsStreamAndAFullStoreClosesVersion3() throws Exception {
        connect(Connect.of(V3, "later"));
        InternalClient server = connection("later").account().internalClient(ConnectionKind.JETSTREAM);
        byte[] stored = "{\"stream\":\"S\",\"seq\":1}".getBytes(StandardCharsets.UTF_8);
        try (var _ = server.subscribe("stream.later", (InternalClient.StreamHandler)
                taken -> server.publish(taken.reply(), null, new byte[0], stored))) {
            client.send(Publish.of("stream/later", "x", 1).retained(), 1);
            session.expect("delay reads");
            session.expect("publish stream.later").accept(QUEUED);
            session.expect("retain stream.later").accept(new Result.Failed<>(Failure.LIMIT, "full"));
            session.expect("resume reads");
            session.expect("PUBLISH_LIMIT");
            assertThat(client.read()).hasToString("CLOSED");
        }
    }

    @Test
    void aReplaySkipsATopicThatChangedWhileItsPageWasRead() throws Exception {
        connect(Connect.of(V3, "replay"));
        client.subscribe("replay/+", 0);
        Consumer<Result<?>> read = session.expect("read replay.* after 0");
        client.send(Publish.of("replay/a", "new", 0).retained(), 0);
        session.expect("retain replay.a").accept(Result.OK);
        assertThat(client.receive().payload()).isEqualTo("new");
        read.accept(page(new RetainedPage.Cursor(2, 3), "replay.a", "replay.b"));
        session.expect("read replay.* after 2").accept(page(null, "replay.c"));
        assertThat(List.of(client.receive().topic(), client.receive().topic())).containsExactly("replay/b", "replay/c");
    }

    @Test
    void retainedAndQueuedMessagesShareTheReceiveMaximum() throws Exception {
        connect(Connect.of(V5, "window").with(Property.RECEIVE_MAXIMUM, 1));
        client.subscribe("window", 1);
        session.expect("read window after 0").accept(page(null, "window"));
        Packet retained = client.expect(Packet.Type.PUBLISH);
        session.listener.deliver(new Delivery(1, 1, 1, false, null, message("window")));
        client.send(Publish.of("barrier", "", 1), 5);
        session.expect("publish barrier").accept(QUEUED);
        client.expect(Packet.Type.PUBACK, 5);
        client.send(new byte[] {(byte) 0xC0, 0});
        assertThat(client.read().type()).isEqualTo(Packet.Type.PINGRESP);
        client.send(Packet.Type.PUBACK, retained.id());
        assertThat(client.receive().id()).isEqualTo(1);
        session.expect("PUBACK 1");
    }

    @Test
    void aQueuedMessageKeepsItsRetainFlagOnlyWithRetainAsPublished() throws Exception {
        connect(Connect.of(V5, "flags"));
        client.subscribe("cleared", NO_RETAINED | 1);
        client.subscribe("kept", NO_RETAINED | RETAIN_AS_PUBLISHED | 1);
        byte[] retained = PublishHeaders.with(PublishHeaders.plain(1, false), MqttHeaders.RETAIN, "1");
        session.listener.deliver(new Delivery(1, 1, 1, false, null, new MqttMessage("cleared", retained, new byte[1])));
        session.listener.deliver(new Delivery(2, 2, 1, false, null, new MqttMessage("kept", retained, new byte[1])));
        session.listener.deliver(new Delivery(3, 3, 1, false, null, message("kept")));
        assertThat(Stream.generate(() -> client.expect(Packet.Type.PUBLISH)).limit(3))
                .extracting(Packet::retained)
                .containsExactly(false, true, false);
    }

    @Test
    void lostPermissionsEndTheWillSharedGroupsAndQueuedMessages() throws Exception {
        connect(Connect.of(V5, "denied").will(Publish.of("denied/will", "", 0)));
        client.subscribe("denied/a", NO_RETAINED | 1);
        client.subscribe("$share/g/denied/b", 1);
        SubjectPermission none = new SubjectPermission(List.of(), List.of("denied.>"));
        connection("denied").updatePermissions(new Permissions(none, none, null));
        session.expect("drop will");
        session.expect("unsubscribe [$share/g/denied/b]");
        session.listener.deliver(new Delivery(4, 1, 1, false, null, message("denied.a")));
        session.expect("DELIVERY_DENIED");
        session.expect("DISCARD 4");
        assertThat(connection("denied").subscriptionCount()).isZero();
        client.close();
        session.expect("detach");
    }

    /** Routes the live copies of queued messages, with their sequences as payloads. */
    private static void routeCopies(String clientId, String subject, long... sequences) {
        InternalClient server = connection(clientId).account().internalClient(ConnectionKind.JETSTREAM);
        for (long sequence : sequences) {
            byte[] headers = PublishHeaders.with(
                    PublishHeaders.with(
                            PublishHeaders.plain(1, false), MqttHeaders.QUEUED, MqttHeaders.queuedMark(7, subject)),
                    MqttHeaders.SEQUENCE,
                    Long.toString(sequence));
            server.publish(subject, null, headers, Long.toString(sequence).getBytes(StandardCharsets.UTF_8));
        }
        server.flush();
    }

    /** Returns what answers the SUBSCRIBE with the first sequence of the change. */
    private LongConsumer beginSubscribe(String filter, int qos) throws InterruptedException {
        client.sendSubscribe(filter, NO_RETAINED | qos);
        Consumer<Result<?>> done = session.expect("subscribe " + filter);
        return from -> {
            done.accept(new Result.Done<>(from));
            client.expect(Packet.Type.SUBACK);
        };
    }

    private List<String> payloads(int count) {
        return Stream.generate(() -> client.expect(Packet.Type.PUBLISH).payload())
                .limit(count)
                .toList();
    }

    @Test
    void aRaisedSubscriptionGetsLiveCopiesUpToTheQueuesFirstMessage() throws Exception {
        connect(Connect.of(V5, "raised"));
        beginSubscribe("slow/raised", 0).accept(1);
        LongConsumer answer = beginSubscribe("slow/raised", 1);
        routeCopies("raised", "slow.raised", 3, 5);
        answer.accept(5);
        routeCopies("raised", "slow.raised", 4, 6);
        session.listener.deliver(new Delivery(1, 5, 1, false, null, message("slow.raised")));
        session.listener.deliver(new Delivery(2, 6, 1, false, null, message("slow.raised")));
        client.publish("slow/raised", "end", 0);
        assertThat(payloads(5))
                .containsExactlyInAnyOrder("3", "4", "stored", "stored", "end")
                .startsWith("3")
                .endsWith("end");
    }

    @Test
    void aLoweredSubscriptionGetsLiveCopiesAfterTheQueuesLastMessage() throws Exception {
        connect(Connect.of(V5, "lowered"));
        beginSubscribe("slow/lowered", 1).accept(1);
        LongConsumer answer = beginSubscribe("slow/lowered", 0);
        routeCopies("lowered", "slow.lowered", 3, 5);
        answer.accept(5);
        routeCopies("lowered", "slow.lowered", 4, 6);
        session.listener.deliver(new Delivery(1, 3, 1, false, null, message("slow.lowered")));
        session.listener.deliver(new Delivery(2, 4, 1, false, null, message("slow.lowered")));
        assertThat(payloads(4))
                .containsExactlyInAnyOrder("stored", "stored", "5", "6")
                .containsSubsequence("5", "6");
    }

    @Test
    void aChangeWithoutASequenceLosesNoLiveCopy() throws Exception {
        connect(Connect.of(V5, "unknown"));
        beginSubscribe("slow/unknown", 0).accept(1);
        LongConsumer answer = beginSubscribe("slow/unknown", 1);
        routeCopies("unknown", "slow.unknown", 3);
        answer.accept(0);
        assertThat(payloads(1)).containsExactly("3");
    }

    @Test
    void aLiveMessageDoesNotWaitForEverForOneThatTheQueueDropped() {
        connect(Connect.of(V5, "dropped"));
        client.subscribe("dropped", NO_RETAINED | 1);
        routeCopies("dropped", "dropped", 3);
        client.publish("dropped", "live", 0);
        assertThat(payloads(1)).containsExactly("live");
    }

    @Test
    void aSubscriptionThatStorageRefusesLeavesNothingBehind() {
        connect(Connect.of(V5, "full"));
        assertThat(client.subscribe("full", 1)).isEqualTo(0x97);
        assertThat(connection("full").subscriptionCount()).isZero();
    }

    @Test
    void userPropertiesComeBackUnchangedAndForgeNoHeader() throws Exception {
        listen("properties");
        connect(Connect.of(V5, "properties"));
        client.subscribe("properties", NO_RETAINED);
        List<Object> pairs =
                List.of("a=1", "nats-rollup=all", "a=%41", "b=x\r\nNats-TTL: 1", "é:= é ", "=", "Content-Type=x");
        Publish publish = Publish.of("properties", "x", 0).with(Property.CONTENT_TYPE, "a\r\nNats-TTL: 1");
        for (Object pair : pairs) {
            publish = publish.with(Property.USER_PROPERTY, pair);
        }
        client.send(publish, 0);
        Packet received = client.receive();
        assertThat(received.values(Property.USER_PROPERTY)).isEqualTo(pairs);
        assertThat(connection("properties").outBytes())
                .as("metered with its properties")
                .isGreaterThan(100);
        assertThat(received.values(Property.CONTENT_TYPE)).containsExactly("a\r\nNats-TTL: 1");
        assertThat(nats.message().headers())
                .contains("\r\na: 1\r\n")
                .doesNotContainIgnoringCase("\nNats-")
                .isASCII();
    }

    @Test
    void aWildcardSkipsSubjectsThatAreNoTopicNames() throws Exception {
        listen("unused");
        connect(Connect.of(V3, "wildcard"));
        client.subscribe("odd/#", 0);
        nats.publish("odd.c++", "", "x");
        nats.publish("odd", "", "x");
        assertThat(client.receive().topic()).isEqualTo("odd");
    }

    @Test
    void readsPacketsOfAnySizeCutAtAnyByte() {
        connect(Connect.of(V5, "cut"));
        client.subscribe("cut/+", NO_RETAINED);
        Random random = new Random(1);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        List<String> payloads = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            payloads.add(Integer.toString(i % 10).repeat(random.nextInt(1 << random.nextInt(17))));
            all.writeBytes(Publish.of(i % 2 == 0 ? "cut/a" : "cut/a.b", payloads.get(i), 0)
                    .bytes(V5, 0));
        }
        byte[] bytes = all.toByteArray();
        // TCP would join the pieces again, so they enter the pipeline directly.
        ChannelPipeline pipeline =
                ((MqttConnection) connection("cut")).channel().pipeline();
        pipeline.channel().eventLoop().execute(() -> {
            int at = 0;
            while (at < bytes.length) {
                int length = Math.min(bytes.length - at, 1 + random.nextInt(at < 20_000 ? 2 : 5000));
                pipeline.fireChannelRead(Unpooled.wrappedBuffer(bytes, at, length));
                at += length;
            }
            pipeline.fireChannelReadComplete();
        });
        payloads.forEach(payload -> assertThat(client.receive().payload()).isEqualTo(payload));
    }
}
