package io.penstock.broker.mqtt;

import static io.penstock.broker.testing.TestingSide.await;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.penstock.broker.UserLimits;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.ResponsePermission;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a device's PUBLISH becomes, and how it is refused. */
class MqttPublishTest extends MqttFixture {
    private static Publish plain() {
        return Publish.of("a", "", 0);
    }

    private static Arguments violation(Publish publish, int code) {
        return arguments(publish.bytes(V5, 1), code);
    }

    static Stream<Arguments> violations() {
        return Stream.of(
                violation(plain().dup(), 0x82),
                violation(Publish.of("a", "", 3), 0x81),
                violation(plain().with(Property.SUBSCRIPTION_ID, 1), 0x82),
                violation(plain().with(Property.PAYLOAD_FORMAT, 2), 0x82),
                violation(plain().with(Property.RESPONSE_TOPIC, "a/#"), 0x82),
                violation(plain().with(Property.RESPONSE_TOPIC, "a/+"), 0x82),
                violation(plain().with(Property.TOPIC_ALIAS, 0), 0x94),
                violation(plain().with(Property.TOPIC_ALIAS, 17), 0x94),
                violation(Publish.of("", "", 0).with(Property.TOPIC_ALIAS, 1), 0x82),
                violation(Publish.of("", "", 0), 0x82),
                violation(Publish.of("a", "x".repeat(MAX_MESSAGE), 0).with(Property.USER_PROPERTY, "a=b"), 0x95),
                arguments(Publish.of("a", "", 1).bytes(V5, 0), 0x81),
                arguments(Connect.of(V5, "again").bytes(), 0x82),
                arguments(hex("d000"), 0x82),
                arguments(hex("30 ffffffff"), 0x81),
                arguments(hex("3003 0005 61"), 0x81),
                // Only the fixed headers, of packets that are one byte too large.
                arguments(hex("40 fdff03"), 0x95),
                arguments(hex("82 fdff0f"), 0x95),
                arguments(hex("a2 fdff0f"), 0x95),
                arguments(hex("30 808001"), 0x95));
    }

    @ParameterizedTest
    @MethodSource("violations")
    void aViolationClosesTheConnectionWithItsCode(byte[] packet, int code) {
        connect(Connect.of(V5, "c"));
        client.send(packet);
        assertThat(client.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(code);
        assertThat(client.read()).hasToString("CLOSED");
    }

    @ParameterizedTest
    @CsvSource({"-1, 3840", "100, 100"})
    void aMessageMayReachTheLowerOfTheUsersAndTheNodesLimit(int ofUser, int most) throws Exception {
        limits = new UserLimits(-1, ofUser);
        connect(Connect.of(V5, "c"));
        assertThat(client.connack().values(Property.MAXIMUM_PACKET_SIZE)).containsExactly(Math.max(most, 1024));
        client.send(Publish.of("a", "x".repeat(most), 1), 1);
        session.expect("publish a");
        client.send(Publish.of("a", "x".repeat(most + 1), 1), 2);
        session.expect("PUBLISH_LIMIT");
        assertThat(client.read()).hasToString("DISCONNECT 0x95");
    }

    @Test
    void theEgressRateHoldsADeviceBackUntilItIsLifted() {
        connect(Connect.of(V5, "c"));
        client.subscribe("a", NO_RETAINED);
        account.rateLimiter().updateEgress(1, System.nanoTime());
        route("a", null, new byte[0], "x".repeat(2000));
        client.receive();
        await("the first message", () -> account.metered().outBytes() == 2000);

        route("a", null, new byte[0], "abc");
        await("a waiting message", () -> connection().pendingBytes() > 0);
        assertThat(account.metered().outBytes()).isEqualTo(2000);

        account.rateLimiter().updateEgress(-1, System.nanoTime());
        account.updateLimits(account.limits());
        assertThat(client.receive().topic()).isEqualTo("a");
    }

    @Test
    void anAliasStandsForItsLatestTopic() {
        connect(Connect.of(V5, "c"));
        client.subscribe("+", NO_RETAINED);
        List<String> topics = List.of("a", "b", "", "", "c", "", "");
        List<Integer> aliases = List.of(1, 16, 1, 16, 1, 1, 16);
        for (int i = 0; i < topics.size(); i++) {
            client.publish(Publish.of(topics.get(i), "", 0).with(Property.TOPIC_ALIAS, aliases.get(i)));
        }
        assertThat(Stream.generate(() -> client.receive().topic()).limit(7))
                .containsExactly("a", "b", "a", "b", "c", "c", "b");
    }

    @Test
    void propertiesBecomeTheDocumentedHeadersAndComeBack() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("a", NO_RETAINED, 300);
        long before = System.currentTimeMillis();
        client.send(
                Publish.of("a", "x", 1)
                        .with(Property.PAYLOAD_FORMAT, 1)
                        .with(Property.MESSAGE_EXPIRY, 3600)
                        .with(Property.RESPONSE_TOPIC, "answer/é")
                        .with(Property.CORRELATION_DATA, "id")
                        .with(Property.USER_PROPERTY, "penstock-schema-id= 12")
                        .with(Property.USER_PROPERTY, "Penstock-Other=1"),
                1);
        session.expect("publish a").accept(QUEUED);
        List<String> lines =
                new String(session.published.headers(), UTF_8).lines().toList();
        assertThat(lines)
                .contains(
                        "Nmqtt-Pub:1",
                        "Penstock-Mqtt-Format: 1",
                        "Penstock-Mqtt-Response-Topic: answer/%C3%A9",
                        "Penstock-Mqtt-Correlation: aWQ=",
                        "Penstock-Schema-Id: 12",
                        "Penstock-Mqtt-Property: Penstock-Other=1");
        MessageProperties stored = MessageProperties.of(session.published.headers());
        assertThat(stored.isExpired(before + 3_599_999)).isFalse();
        assertThat(stored.isExpired(System.currentTimeMillis() + 3_600_000)).isTrue();
        Packet received = client.receive();
        assertThat(received.values(Property.PAYLOAD_FORMAT)).containsExactly(1);
        assertThat((Integer) received.values(Property.MESSAGE_EXPIRY).getFirst())
                .isBetween(3000, 3600);
        assertThat(received.values(Property.RESPONSE_TOPIC)).containsExactly("answer/é");
        assertThat(received.values(Property.CORRELATION_DATA)).containsExactly("id");
        assertThat(received.values(Property.SUBSCRIPTION_ID)).containsExactly(300);
        assertThat(received.values(Property.USER_PROPERTY))
                .containsExactly("Penstock-Schema-Id=12", "Penstock-Other=1");
    }

    @ParameterizedTest
    @CsvSource({"answer/1, answer.1", "$JS/API/INFO,", "_R_/a/b,"})
    void aResponseTopicIsTheReplyUnlessItIsTheServers(String topic, String reply) throws Exception {
        connect(Connect.of(V5, "c"));
        CompletableFuture<String> heard = new CompletableFuture<>();
        var _ = account.subscribe("a", null, message -> heard.complete(message.reply()) ? 1 : 0);
        client.publish(plain().with(Property.RESPONSE_TOPIC, topic));
        assertThat(heard.get(60, TimeUnit.SECONDS)).isEqualTo(reply);
    }

    @Test
    void aUserThatMayOnlyAnswerAnswersARequestOnce() throws Exception {
        permissions = new Permissions(
                new SubjectPermission(List.of("own"), List.of()), SubjectPermission.ALL, ResponsePermission.DEFAULT);
        connect(Connect.of(V5, "c"));
        client.subscribe("ask", NO_RETAINED);
        route("ask", "answer.1", new byte[0], "");
        assertThat(client.receive().values(Property.RESPONSE_TOPIC)).containsExactly("answer/1");
        client.send(Publish.of("answer/1", "", 1), 9);
        session.expect("publish answer.1").accept(QUEUED);
        assertThat(client.expect(Packet.Type.PUBACK, 9).reason()).isZero();
        assertThat(client.publish("answer/1", "", 1)).isEqualTo(0x87);
    }

    @ParameterizedTest
    @CsvSource({"1, this user may not publish to secret/a", "0,"})
    void version5IsToldOfARefusalAndWhyIfItAsks(int wantsProblems, String text) throws Exception {
        permissions = denying("secret.>");
        connect(Connect.of(V5, "c").with(Property.REQUEST_PROBLEM_INFORMATION, wantsProblems));
        client.send(Publish.of("secret/a", "", 1).retained(), 9);
        Packet answer = client.expect(Packet.Type.PUBACK, 9);
        assertThat(answer.reason()).isEqualTo(0x87);
        assertThat(answer.values(Property.REASON_STRING))
                .isEqualTo(Stream.ofNullable(text).toList());
        session.expect("PUBLISH_DENIED");
        assertThat(client.publish("$MQTT/a", "", 1)).isEqualTo(0x90);
        session.expect("PUBLISH_INVALID");
    }

    @ParameterizedTest
    @CsvSource({"secret/a, PUBLISH_DENIED, secret.a,", "$MQTT/a, PUBLISH_INVALID, '', $MQTT/a"})
    void version3HasARefusedMessageKeptUnlessItsQosIs0(String topic, Loss loss, String subject, String invalid)
            throws Exception {
        permissions = denying("secret.>");
        connect(Connect.of(V3, "c"));
        client.publish(topic, "lost", 0);
        session.expect(loss.name());
        client.send(Publish.of(topic, "kept", 1), 9);
        session.expect("keep " + subject).accept(Result.OK);
        client.expect(Packet.Type.PUBACK, 9);
        session.expect(loss.name());
        assertThat(session.kept)
                .extracting(DeadLetter::reason, DeadLetter::clientId, DeadLetter::invalidTopic)
                .containsExactly(loss, "c", invalid);
        assertThat(session.kept.message().payload()).asString(UTF_8).isEqualTo("kept");
    }

    @Test
    void aResendAtQos2ReachesNoDeviceAgainAndItsIdIsReleasedOnce() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("+", NO_RETAINED);
        for (boolean repeated : List.of(false, true)) {
            client.send(Publish.of("a", "", 2), 300);
            session.expect("publish a").accept(new Result.Done<>(new Queued(repeated, "id", false)));
            assertThat(client.expect(Packet.Type.PUBREC, 300).reason()).isZero();
        }
        for (boolean open : List.of(true, false)) {
            client.send(Packet.Type.PUBREL, 300);
            session.expect("release 300").accept(new Result.Done<>(open));
            assertThat(client.expect(Packet.Type.PUBCOMP, 300).reason()).isEqualTo(open ? 0 : 0x92);
        }
        client.publish("end", "", 0);
        assertThat(List.of(client.receive().topic(), client.receive().topic())).containsExactly("a", "end");
        client.send(Packet.Type.PUBREL, 301);
        session.expect("release 301").accept(new Result.Failed<>(Failure.LIMIT, "full"));
        assertThat(client.read()).hasToString("DISCONNECT 0x89");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            400 | 10054 | message size exceeds maximum allowed  | PUBACK 0x83
            503 | 10077 | maximum messages per subject exceeded | PUBACK 0x83
            503 | 10077 | maximum messages exceeded             | PUBACK 0x97
            400 | 10002 | resource limits exceeded for account  | PUBACK 0x97
            500 | 10047 | insufficient storage resources        | PUBACK 0x97
            500 | 10028 | insufficient memory resources         | PUBACK 0x97
            503 | 10023 | insufficient resources                | PUBACK 0x97
            400 | 10120 | no applicable tiered limit            | PUBACK 0x97
            500 | 10051 | general error                         | DISCONNECT 0x89
            429 | 10167 | too many requests                     | DISCONNECT 0x89
            409 | 10000 | conflict                              | DISCONNECT 0x89
            """)
    void aStreamsRefusalIsPassedOnAndItsMessageIsNotRetained(int code, int errCode, String text, String answer)
            throws Exception {
        connect(Connect.of(V5, "c"));
        byte[] refusal = JetStreamJson.write(Map.of("error", new ApiError(code, errCode, text)));
        try (var _ = server.subscribe("stream", (InternalClient.StreamHandler)
                taken -> server.publish(taken.reply(), null, new byte[0], refusal))) {
            client.send(Publish.of("stream", "x", 1).retained(), 1);
            session.expect("delay reads");
            session.expect("publish stream").accept(QUEUED);
            session.expect("resume reads");
            assertThat(client.read()).hasToString(answer);
        }
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void version3IsClosedWithoutAnAcknowledgementWhenItsDeadLetterHasNoRoom(int qos) throws Exception {
        permissions = denying("secret.>");
        connect(Connect.of(V3, "c"));
        client.send(Publish.of("secret/a", "x", qos), 9);
        session.expect("keep secret.a").accept(new Result.Failed<>(Failure.LIMIT, "full"));
        session.expect("PUBLISH_LIMIT");
        assertThat(client.read()).hasToString("CLOSED");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void nothingBehindAResendOfVersion3IsStoredUntilThatIsAcknowledged(boolean room) throws Exception {
        permissions = denying("secret.>");
        connect(Connect.of(V3, "c"));
        ByteArrayOutputStream window = new ByteArrayOutputStream();
        window.write(Publish.of("secret/a", "x", 1).dup().bytes(V3, 1));
        window.write(Publish.of("a", "x", 1).dup().bytes(V3, 2));
        window.write(Publish.of("b", "x", 1).bytes(V3, 3));
        client.send(window.toByteArray());
        session.expect("keep secret.a").accept(room ? Result.OK : new Result.Failed<>(Failure.LIMIT, "full"));
        if (room) {
            session.expect("PUBLISH_DENIED");
            session.expect("publish a").accept(QUEUED);
            session.expect("publish b").accept(QUEUED);
            IntStream.rangeClosed(1, 3).forEach(id -> client.expect(Packet.Type.PUBACK, id));
        } else {
            session.expect("PUBLISH_LIMIT");
            session.expect("detach");
            assertThat(client.read()).hasToString("CLOSED");
        }
    }

    @Test
    void version3IsClosedBeforeItsStreamStoresWhatHasNoRoomToBeRetained() throws Exception {
        connect(Connect.of(V3, "c"));
        session.retainedIsFull = true;
        client.send(Publish.of("stream", "x", 1).retained(), 1);
        session.expect("PUBLISH_LIMIT");
        assertThat(client.read()).hasToString("CLOSED");
        assertThat(session.published).isNull();
    }

    @Test
    void aMessageAtQos0ThatCannotBeRetainedStillReachesSubscribers() throws Exception {
        connect(Connect.of(V5, "c"));
        client.subscribe("a", NO_RETAINED | 0x08);
        client.publish(Publish.of("a", "x", 0).retained());
        session.expect("retain a").accept(new Result.Failed<>(Failure.LIMIT, "full"));
        assertThat(client.receive()).hasToString("a=x q0 retained");
        session.expect("PUBLISH_LIMIT");
    }
}
