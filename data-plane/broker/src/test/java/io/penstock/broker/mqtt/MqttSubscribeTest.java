package io.penstock.broker.mqtt;

import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.penstock.broker.UserLimits;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which subscriptions a device gets, and how live, queued and retained messages reach it. */
class MqttSubscribeTest extends MqttFixture {
    private static final String UNSUBSCRIBE_A = "a206 0009 00 000161";

    private static List<String> filters(int count) {
        return IntStream.range(0, count).mapToObj(i -> "t/" + i).toList();
    }

    @Test
    void eachFilterGetsItsOwnCode() {
        permissions = denying("secret.>");
        connect(Connect.of(V5, "c"));
        assertThat(client.subscribe(List.of("a", "secret/a", "$share/g/b", "a/#/b"), NO_RETAINED | 2))
                .containsExactly(2, 0x87, 1, 0x8F);
        assertThat(session.subscribed)
                .containsExactly(
                        new TopicSubscription("a", 2, false, false, 0),
                        new TopicSubscription("$share/g/b", 1, false, false, 0));
        assertThat(connection().subscriptionCount()).isEqualTo(2);
    }

    @Test
    void version3HasOneCodeForEveryRefusal() {
        permissions = denying("secret.>");
        connect(Connect.of(V3, "c"));
        assertThat(client.subscribe(List.of("secret/a", "a/#/b"), 1)).containsExactly(0x80, 0x80);
    }

    @ParameterizedTest
    @CsvSource({
        "4, 8206 0001 000161 04, CLOSED",
        "5, 8209 0001 020b00 000161 00, DISCONNECT 0x82",
        "5, 8210 0001 00 000a 2473686172652f672f61 04, DISCONNECT 0x82"
    })
    void refusesOptionsThatTheStandardForbids(int version, String packet, String answer) {
        connect(Connect.of(version, "c"));
        client.send(hex(packet));
        assertThat(client.read()).hasToString(answer);
    }

    @Test
    void aSessionHasAThousandSubscriptionsAndAPacketTwoThousandFilters() {
        connect(Connect.of(V5, "c"));
        List<Integer> codes = client.subscribe(filters(2000), NO_RETAINED);
        assertThat(codes.subList(0, 1000)).containsOnly(0);
        assertThat(codes.subList(1000, 2000)).containsOnly(0x97);
        assertThat(client.subscribe("t/0", NO_RETAINED | 1)).isEqualTo(1);
        assertThatThrownBy(() -> client.subscribe(filters(2001), NO_RETAINED)).hasMessageContaining("DISCONNECT 0x97");
    }

    @Test
    void aFinalWildcardCountsTwiceAndARefusedOneLeavesNoHalf() {
        limits = new UserLimits(3, -1);
        connect(Connect.of(V5, "c"));
        assertThat(client.subscribe(List.of("a/#", "b/#", "c", "d"), NO_RETAINED))
                .containsExactly(0, 0x97, 0, 0x97);
    }

    @Test
    void aWildcardSkipsWhatTheUserMayNotReadAndTopicsOfTheServer() {
        permissions = new Permissions(
                SubjectPermission.ALL, new SubjectPermission(List.of("a.>", "*.x"), List.of("a.secret")), null);
        connect(Connect.of(V5, "c"));
        assertThat(client.subscribe(List.of("a/#", "+/x"), NO_RETAINED)).containsExactly(0, 0);
        Stream.of("a", "a.secret", "$other.x", "a.open").forEach(this::route);
        assertThat(client.receive().topic()).isEqualTo("a/open");
    }

    @Test
    void aPresetsFilterGetsNoOtherClientsRepliesLiveOrStored() {
        SubjectPermission preset = new SubjectPermission(List.of(">", "_INBOX.own.>", "_INBOX.$OWN"), List.of());
        permissions = new Permissions(SubjectPermission.ALL, preset, null);
        connect(Connect.of(V5, "c"));
        assertThat(client.subscribe(
                        List.of("_INBOX/#", "_INBOX/+/+", "_INBOX/other/#", "#", "_INBOX/own/#"), NO_RETAINED | 1))
                .containsExactly(0x87, 0x87, 0x87, 1, 1);
        Stream.of("_INBOX.other.1", "_INBOX.own.1").forEach(this::route);
        assertThat(client.receive().topic()).isEqualTo("_INBOX/own/1");
        deliver(1, 1, message("_INBOX.other.2", 1));
        deliver(2, 1, message("_INBOX.own.2", 1));
        assertThat(client.receive().topic()).isEqualTo("_INBOX/own/2");
    }

    @Test
    void overlappingFiltersGiveOneCopyWithAllTheirIdentifiers() {
        connect(Connect.of(V5, "c"));
        client.subscribe("a/+", NO_RETAINED | 0x08, 1);
        client.subscribe("a/b", NO_RETAINED, 2);
        client.subscribe("end", NO_RETAINED);
        route("a.b", null, PublishHeaders.plain(0, true), "x");
        route("end");
        Packet copy = client.receive();
        assertThat(copy).hasToString("a/b=x q0 retained");
        assertThat(copy.values(Property.SUBSCRIPTION_ID)).containsExactlyInAnyOrder(1, 2);
        assertThat(client.receive().topic()).isEqualTo("end");
    }

    @Test
    void anUnsubscribeIsAnsweredOnceItIsStored() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe(List.of("a", "end"), NO_RETAINED);
        client.send(hex(UNSUBSCRIBE_A));
        session.expect("unsubscribe [a]").accept(new Result.Done<>(1L));
        assertThat(client.expect(Packet.Type.UNSUBACK, 9).reasons()).containsExactly(0);
        assertThat(client.unsubscribe("a")).isEqualTo(0x11);
        assertThat(connection().subscriptionCount()).isEqualTo(1);
        route("a");
        route("end");
        assertThat(client.receive().topic()).isEqualTo("end");
    }

    @Test
    void anUnsubscribeThatFailsClosesTheConnection() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("a", NO_RETAINED);
        client.send(hex(UNSUBSCRIBE_A));
        session.expect("unsubscribe [a]").accept(new Result.Failed<>(Failure.LIMIT, "full"));
        assertThat(client.read()).hasToString("DISCONNECT 0x97");
    }

    @Test
    void aRefusedChangeKeepsTheFormerSubscriptionAndAnUncertainOneCloses() throws Exception {
        connect(Connect.of(V5, "c"));
        client.sendSubscribe("slow", NO_RETAINED);
        session.expect("subscribe slow").accept(new Result.Done<>(1L));
        client.expect(Packet.Type.SUBACK);
        client.sendSubscribe("slow", NO_RETAINED | NO_LOCAL);
        session.expect("subscribe slow").accept(new Result.Failed<>(Failure.LIMIT, "full"));
        assertThat(client.read()).hasToString("SUBACK 0x97");
        client.publish("slow", "own", 0);
        assertThat(client.read()).hasToString("slow=own q0");
        client.sendSubscribe("slow", NO_RETAINED | 1);
        session.expect("subscribe slow").accept(new Result.Failed<>(Failure.UNAVAILABLE, "no leader"));
        assertThat(client.read()).hasToString("DISCONNECT 0x89");
    }

    @Test
    void noLocalWithholdsOwnMessagesFromBothSources() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("own", NO_RETAINED | NO_LOCAL | 1);
        client.publish("own", "live", 0);
        client.send(Publish.of("own", "queued", 1), 9);
        session.expect("publish own").accept(QUEUED);
        client.expect(Packet.Type.PUBACK, 9);
        deliver(1, 1, session.published);
        session.expect("DISCARD 1");
        deliver(2, 1, message("own", 1, MqttHeaders.SENDER, "other"));
        assertThat(client.receive()).hasToString("own=x q1");
    }

    @Test
    void anOwnMessageGetsTheQosOfTheSubscriptionWithoutNoLocal() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("a/+", NO_RETAINED | NO_LOCAL | 2);
        client.subscribe("a/b", NO_RETAINED | 1);
        deliver(1, 2, message("a.b", 2, MqttHeaders.SENDER, "c"));
        assertThat(client.receive()).hasToString("a/b=x q1");
        session.expect("DISCARD 1");
    }

    @Test
    void aDeliveryAtQos2IsReleasedByTheSessionAndIgnoresAnswersOutOfTurn() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("a", NO_RETAINED | 2);
        session.listener.deliver(new Delivery(300, 1, 2, true, null, message("a", 2)));
        assertThat(client.expect(Packet.Type.PUBLISH, 300)).hasToString("a=x q2 dup");
        client.send(Packet.Type.PUBACK, 300);
        client.send(Packet.Type.PUBCOMP, 300);
        client.send(Packet.Type.PUBREC, 300);
        session.expect("PUBREC 300");
        session.listener.release(300);
        client.expect(Packet.Type.PUBREL, 300);
        client.send(Packet.Type.PUBREC, 300);
        client.expect(Packet.Type.PUBREL, 300);
        client.send(Packet.Type.PUBCOMP, 300);
        session.expect("PUBCOMP 300");
        deliver(2, 2, message("a", 2));
        client.expect(Packet.Type.PUBLISH, 2);
        client.send(hex("5003 0002 80"));
        session.expect("DISCARD 2");
        assertThat(PacketCodec.success(MqttMessageType.PUBREL, 300)).isEqualTo(hex("6202 012c"));
    }

    @Test
    void anExpiredMessageIsWithheldUnlessItWasSentBefore() throws Exception {
        connect(Connect.of(V5, "c"));
        MqttMessage expired = message("a", 1, MqttHeaders.EXPIRES, "1");
        deliver(1, 1, expired);
        session.expect("DISCARD 1");
        session.listener.deliver(new Delivery(2, 12, 1, true, null, expired));
        Packet resent = client.receive();
        assertThat(resent).hasToString("a=x q1 dup");
        assertThat(resent.values(Property.MESSAGE_EXPIRY)).containsExactly(1);
    }

    @Test
    void aMessageAboveTheClientsPacketSizeIsCountedAndDiscarded() throws Exception {
        connect(Connect.of(V5, "c").with(Property.MAXIMUM_PACKET_SIZE, 100));
        // The fixed header, the topic, the packet id and the empty properties take eight bytes.
        deliver(1, 1, new MqttMessage("a", new byte[0], new byte[93]));
        session.expect("DELIVERY_TOO_LARGE");
        session.expect("DISCARD 1");
        deliver(2, 1, new MqttMessage("a", new byte[0], new byte[92]));
        assertThat(client.receive().id()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSharedMessageHasTheQosOfItsMember(int qos) throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("$share/g/a", qos, 4);
        session.listener.deliver(new Delivery(32_768, 1, 1, false, "$share/g/a", message("a", 1)));
        Packet shared = client.receive();
        assertThat(shared).hasToString("a=x q" + qos);
        assertThat(shared.values(Property.SUBSCRIPTION_ID)).containsExactly(4);
        session.expect("PUBACK 32768");
    }

    @Test
    void aReplayLeavesOutDeniedAndExpiredMessagesAndGoesUpToQos1() throws Exception {
        permissions = denying("a.secret");
        connect(Connect.of(V5, "c"));
        client.subscribe("a/+", 2);
        List<MqttMessage> page = List.of(
                message("a.secret", 1),
                message("a.old", 1, MqttHeaders.EXPIRES, "1"),
                message("a.0", 0),
                message("a.2", 2));
        session.expect("read a.* after 0").accept(new Result.Done<>(new RetainedPage(page, null)));
        assertThat(client.receive()).hasToString("a/0=x q0 retained");
        Packet last = client.receive();
        assertThat(last).hasToString("a/2=x q1 retained");
        assertThat(last.id()).isGreaterThan(Delivery.LAST_SHARED_ID);
    }

    @Test
    void retainHandling1ReplaysOnlyForANewUnsharedSubscription() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("old", NO_RETAINED);
        client.subscribe(List.of("old", "$share/g/a", "new"), 0x10);
        session.expect("read new after 0");
    }

    @Test
    void headersThatMqttCannotCarryAreLeftOut() {
        connect(Connect.of(V5, "c"));
        client.subscribe("a", NO_RETAINED);
        String block = String.join(
                "\r\n",
                "NATS/1.0",
                "Penstock-Mqtt-Format: 2",
                "Penstock-Mqtt-Expires: soon",
                "Penstock-Mqtt-Correlation: *",
                "Penstock-Mqtt-Response-Topic: a/#",
                "Penstock-Mqtt-Property: nul=%00",
                "Penstock-Mqtt-Property: nameless",
                "Nats-Msg-Id: 1",
                "Nmqtt-Subject: b",
                "Content-Type: 100%",
                "Unit: bar",
                "\r\n");
        route("a", null, block.getBytes(UTF_8), "x");
        Packet received = client.receive();
        assertThat(Stream.of(Property.values()).flatMap(property -> received.values(property).stream()))
                .containsExactly("100%", "Unit=bar");
    }
}
