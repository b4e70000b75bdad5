package io.penstock.broker.mqtt;

import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.Identity;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.mqtt.port.UserName;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.claims.KeyType;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What CONNECT settles, and how a connection and its will end. */
class MqttLoginTest extends MqttFixture {
    private static final Publish WILL = Publish.of("last/words", "gone", 1);

    private static Connect v3() {
        return Connect.of(V3, "c");
    }

    private static Connect v5() {
        return Connect.of(V5, "c");
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                arguments(Connect.of(3, "c"), "CONNACK 0x01"),
                arguments(Connect.of(V3, "é".repeat(128) + "x"), "CONNACK 0x02"),
                arguments(Connect.of(V5, "x".repeat(257)), "CONNACK 0x85"),
                arguments(Connect.of(V3, "").persistent(), "CONNACK 0x02"),
                arguments(v3().login("user", "wrong"), "CONNACK 0x05"),
                arguments(v5().login("user", "wrong"), "CONNACK 0x87"),
                arguments(v5().with(Property.AUTHENTICATION_METHOD, "SCRAM"), "CONNACK 0x8C"),
                arguments(v5().with(Property.RECEIVE_MAXIMUM, 0), "CONNACK 0x82"),
                arguments(v5().with(Property.MAXIMUM_PACKET_SIZE, 0), "CONNACK 0x82"),
                arguments(v5().will(Publish.of("a", "", 3)), "CONNACK 0x82"),
                arguments(v5().will(Publish.of("$MQTT/a", "", 0)), "CONNACK 0x90"),
                arguments(v3().will(Publish.of("$MQTT/a", "", 0)), "CLOSED"),
                arguments(v5().will(Publish.of("a", "x".repeat(MAX_MESSAGE + 1), 0)), "CONNACK 0x95"),
                arguments(v5().will(Publish.of("secret/a", "", 0)), "CONNACK 0x87"),
                arguments(v3().will(Publish.of("secret/a", "", 0)), "CONNACK 0x05"),
                arguments(v5().will(Publish.of("$JS/API/STREAM/DELETE/S", "", 0)), "CONNACK 0x87"),
                arguments(v5().will(Publish.of("$SYS/REQ/USER/INFO", "", 0)), "CONNACK 0x87"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void refusesAConnectWithTheCodeOfItsVersion(Connect connect, String answer) {
        permissions = denying("secret.>");
        client = MqttWireClient.open(node.port(), connect.version());
        assertThat(client.handshake(connect)).hasToString(answer);
        assertThat(client.read()).hasToString("CLOSED");
        assertThat(node.attached).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "c000, a first packet that is no CONNECT",
        "100d 00044d515454 04 22 0000 000163, a retained will that is not there",
        "100d 00044d515454 04 0a 0000 000163, the QoS of a will that is not there",
        "1010 00044d515454 04 42 0000 000163 000170, a password without a user"
    })
    void closesWithoutAnAnswerAtAMalformedStart(String packet, String fault) {
        client = MqttWireClient.open(node.port(), V3);
        client.send(hex(packet));
        assertThat(client.read()).as(fault).hasToString("CLOSED");
    }

    private static Attach attach(String clientId, boolean cleanStart, long expirySeconds, int window) {
        return new Attach(clientId, cleanStart, expirySeconds, window, null, "", new UserName("device", List.of()));
    }

    static Stream<Arguments> sessions() {
        String longest = "x".repeat(256);
        return Stream.of(
                arguments(v3().login("user", "right"), attach("c", true, 0, 1024)),
                arguments(Connect.of(V3, longest), attach(longest, true, 0, 1024)),
                arguments(v3().persistent(), attach("c", false, 60, 1024)),
                arguments(v5().persistent(59), attach("c", false, 59, 1024)),
                arguments(v5().persistent(-1), attach("c", false, 60, 1024)),
                arguments(v5().with(Property.RECEIVE_MAXIMUM, 5), attach("c", true, 0, 5)));
    }

    @ParameterizedTest
    @MethodSource("sessions")
    void asksForASessionWithinTheNodesBounds(Connect connect, Attach expected) {
        connect(connect);
        assertThat(session.attach).isEqualTo(expected);
        assertThat(client.connack().sessionPresent()).isFalse();
    }

    @Test
    void connackNamesTheLimitsAndWhatTheServerChose() {
        connect(Connect.of(V5, "").persistent(61));
        Packet connack = client.connack();
        assertThat(connack.values(Property.RECEIVE_MAXIMUM)).containsExactly(128);
        assertThat(connack.values(Property.TOPIC_ALIAS_MAXIMUM)).containsExactly(16);
        assertThat(connack.values(Property.MAXIMUM_PACKET_SIZE)).containsExactly(MAX_MESSAGE);
        assertThat(connack.values(Property.SESSION_EXPIRY)).containsExactly(60);
        assertThat(connack.values(Property.ASSIGNED_CLIENT_ID)).containsExactly(session.attach.clientId());
        assertThat(connack.values(Property.MAXIMUM_QOS)).isEmpty();
        assertThat(session.attach.clientId()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {V3, V5})
    void aResumedSessionHasTheSubscriptionsThatItsUserMayStillHave(int version) throws Exception {
        permissions = denying("secret.>");
        node.stored = Stream.of("secret/a", "$share/g/secret/b", "open")
                .map(filter -> new TopicSubscription(filter, 0, false, false, 0))
                .toList();
        connect(Connect.of(version, "c").persistent(30));
        assertThat(client.connack().sessionPresent()).isTrue();
        assertThat(client.connack().values(Property.SESSION_EXPIRY)).isEmpty();
        session.expect("unsubscribe [$share/g/secret/b]");
        client.ping();
        route("secret.a");
        route("open");
        assertThat(client.receive().topic()).isEqualTo("open");
    }

    @Test
    void aWillKeepsItsFlagsTimesAndProperties() {
        connect(v5().will(Publish.of("last/words", "x".repeat(100), 2)
                .retained()
                .with(Property.WILL_DELAY, 7)
                .with(Property.MESSAGE_EXPIRY, 9)
                .with(Property.CONTENT_TYPE, "text/plain")));
        Will will = session.attach.will();
        assertThat(will).isEqualTo(new Will(will.message(), 2, true, 7, 9));
        assertThat(will.message().subject()).isEqualTo("last.words");
        assertThat(will.message().payload()).hasSize(100);
        assertThat(will.message().headers()).asString(UTF_8).contains("Nmqtt-Pub:2", "Content-Type: text/plain");
    }

    @Test
    void aWillOfTheLargestSizeNeverExpiresAndIsPublishedWhenTheSocketCloses() throws Exception {
        connect(v3().will(Publish.of("a", "x".repeat(MAX_MESSAGE), 0)));
        Will will = session.attach.will();
        assertThat(will).isEqualTo(new Will(will.message(), 0, false, 0, -1));
        client.close();
        session.expect("detach with will");
    }

    @ParameterizedTest
    @CsvSource({
        "4, 30, e000, CLOSED, detach, 60",
        "4, 30, e00100, CLOSED, detach with will, 60",
        "5, 30, e000, CLOSED, detach, 30",
        "5, 30, e00104, CLOSED, detach with will, 30",
        "5, 30, e007 00 05 11 00000005, CLOSED, detach, 5",
        "5, 30, e007 00 05 11 00000100, CLOSED, detach, 60",
        "5, 0, e007 00 05 11 00000000, CLOSED, detach, 0",
        "5, 0, e007 00 05 11 00000001, DISCONNECT 0x82, detach with will, 0"
    })
    void disconnectDecidesTheWillAndTheExpiry(
            int version, int asked, String packet, String answer, String request, long expiry) throws Exception {
        connect(Connect.of(version, "c").persistent(asked).will(WILL));
        client.send(hex(packet));
        assertThat(client.read()).hasToString(answer);
        session.expect(request);
        assertThat(session.detachedExpiry).isEqualTo(expiry);
    }

    @Test
    void aDisconnectBehindAPublishDropsTheWillAtOnceAndWaitsForTheAcknowledgement() throws Exception {
        connect(v5().will(WILL));
        client.send(Publish.of("a", "", 1), 1);
        client.send(hex("e000"));
        var stored = session.expect("publish a");
        session.expect("drop will");
        stored.accept(QUEUED);
        assertThat(client.read()).hasToString("PUBACK");
        session.expect("detach");
    }

    @ParameterizedTest
    @CsvSource({"TAKEN_OVER, 0x8E", "REMOVED, 0x98", "UNAVAILABLE, 0x89", "LIMIT, 0x97", "REJECTED, 0x83"})
    void theEndOfTheSessionIsToldWithItsReason(Failure failure, int code) {
        connect(v5());
        session.listener.ended(failure, "why\n");
        Packet last = client.expect(Packet.Type.DISCONNECT);
        assertThat(last.reason()).isEqualTo(code);
        assertThat(last.values(Property.REASON_STRING)).containsExactly("why?");
    }

    @ParameterizedTest
    @CsvSource({
        "REVOKED, 0x87, detach",
        "AUTHENTICATION_EXPIRED, 0x87, detach",
        "ACCOUNT_SUSPENDED, 0x87, detach",
        "MISSING_ACCOUNT, 0x87, detach",
        "KICKED, 0x98, detach with will",
        "STALE_CONNECTION, 0x8D, detach with will",
        "SERVER_SHUTDOWN, 0x8B, detach with will",
        "MAX_ACCOUNT_CONNECTIONS_EXCEEDED, 0x97, detach with will"
    })
    void aUserWhoLostItsLoginLosesItsWill(ClosedReason reason, int code, String request) throws Exception {
        connect(v5().will(WILL));
        connection().close(reason, "closed");
        assertThat(client.expect(Packet.Type.DISCONNECT).reason()).isEqualTo(code);
        session.expect(request);
    }

    @Test
    void aRestrictedAccountPublishesNeitherMessagesNorWills() throws Exception {
        connect(v5().will(WILL));
        account.restrict(new Restriction(Restriction.Level.STOP_PUBLISH, "other"));
        assertThat(client.publish("a", "", 1)).isEqualTo(0x97);
        session.expect("PUBLISH_LIMIT");
        client.close();
        session.expect("detach");
    }

    @Test
    void aBridgeGetsNoEchoesAndMayAnnounceItsStateWithoutThePermission() throws Exception {
        permissions = denying("$SYS.>");
        String state = "$SYS/broker/connection/site/state";
        connect(Connect.of(0x84, "site").will(Publish.of(state, "0", 1)));
        assertThat(session.attach.will()).isNull();
        client.publish(state, "1", 1);
        client.subscribe("$share/g/a", 1);
        assertThat(session.subscribed).containsExactly(new TopicSubscription("$share/g/a", 1, false, false, 0));
        client.subscribe("a", 1);
        assertThat(session.subscribed).containsExactly(new TopicSubscription("a", 1, true, true, 0));
        session.expect("read a after 0");
        client.send(Publish.of(state + "s", "1", 0), 0);
        session.expect("PUBLISH_DENIED");
    }

    @ParameterizedTest
    @CsvSource({
        "false, Ann Lee, c, UKEY",
        "true, Ann Lee, ~Ann+Lee~c, ''",
        "true, a~b, ~a%7Eb~c, ''",
        "true, , ~UKEY~c, ''"
    })
    void aTenantSignedUserHasSessionsOfItsOwn(boolean tenantSigned, String name, String clientId, String userKey) {
        identity =
                new Identity("UKEY", null, null, "AKEY", name, List.of(), null, "", false, false, null, tenantSigned);
        connect(v5());
        UserName userName = tenantSigned ? UserName.UNKNOWN : new UserName(name, List.of());
        assertThat(session.attach).isEqualTo(new Attach(clientId, true, 0, 1024, null, userKey, userName));
    }

    @Test
    void aUsersNameIncludesItsFormerOnesAndIsUnknownUnlessItLasts() {
        String key = TestingOperator.pair(KeyType.USER).publicKey();
        List<String> tags = List.of("site:1", "penstock-former-name:press-6");
        assertThat(ClientIds.userName(new Identity(key, key, null, "AKEY", "press-7", tags, null, "")))
                .isEqualTo(new UserName("press-7", List.of("press-6")));
        assertThat(ClientIds.userName(new Identity(key, key, null, "AKEY", "", tags, null, "")))
                .isEqualTo(UserName.UNKNOWN);
        assertThat(ClientIds.userName(new Identity(key, key, null, "AKEY", key, List.of(), null, "")))
                .isEqualTo(new UserName(key, List.of()));
        assertThat(ClientIds.userName(Identity.ofUser(Identity.REDACTED))).isEqualTo(UserName.UNKNOWN);
        assertThat(ClientIds.userName(Identity.ANONYMOUS)).isEqualTo(UserName.UNKNOWN);
    }

    @Test
    void aFormerNameThatATenantSignsReachesNoOtherSession() {
        List<String> tags = List.of("penstock-former-name:press-6");
        identity = new Identity("UKEY", null, null, "AKEY", "press-7", tags, null, "", false, false, null, true);
        connect(v5());
        assertThat(session.attach).isEqualTo(new Attach("~press-7~c", true, 0, 1024, null));
    }

    @Test
    void aNameThatIsAnotherUsersKeyIsMarkedAndCountsTowardsTheIdsLength() {
        String key = TestingOperator.pair(KeyType.USER).publicKey();
        Identity user = new Identity("UKEY", null, null, "AKEY", key, List.of(), null, "", false, false, null, true);
        String prefix = "~name:" + key + "~";
        String longest = "x".repeat(256 - prefix.length());
        assertThat(ClientIds.of(user, longest)).isEqualTo(prefix + longest);
        assertThatThrownBy(() -> ClientIds.of(user, longest + "x")).hasMessageContaining("exceed 256 bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "true, ~Ann~c, nothing, CONNACK 0x85",
        "true, ~name:UKEY~c, nothing, CONNACK 0x85",
        "true, ~~c, >, CONNACK 0x85",
        "true, ~~c, nothing, CONNACK",
        "true, c~Ann~c, >, CONNACK",
        "false, ~Ann~c, >, CONNACK"
    })
    void otherUsersCannotTakeThoseSessions(boolean tenantKeys, String clientId, String denied, String answer) {
        account.setTenantKeys(tenantKeys);
        permissions = denied.equals(">") ? denying(denied) : Permissions.ALL;
        client = MqttWireClient.open(node.port(), V5);
        assertThat(client.handshake(Connect.of(V5, clientId))).hasToString(answer);
        assertThat(node.attached.poll() != null).isEqualTo(answer.equals("CONNACK"));
    }

    @Test
    void aNodeWithoutQos2SaysSoLowersSubscriptionsAndClosesPublishers() throws Exception {
        try (TestingMqttNode limited = new TestingMqttNode(TestingMqttNode.options(true));
                MqttWireClient willing = MqttWireClient.open(limited.port(), V5)) {
            assertThat(willing.handshake(v5().will(Publish.of("a", "", 2)))).hasToString("CONNACK 0x9B");
            client = MqttWireClient.connect(limited.port(), v5().will(WILL));
            assertThat(client.connack().values(Property.MAXIMUM_QOS)).containsExactly(1);
            assertThat(client.subscribe("a", NO_RETAINED | 2)).isEqualTo(1);
            client.send(Publish.of("a", "", 2), 1);
            assertThat(client.read()).hasToString("DISCONNECT 0x9B");
        }
    }
}
