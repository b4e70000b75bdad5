package io.penstock.broker.node;

import static io.penstock.broker.node.TestingHub.messages;
import static io.penstock.broker.node.TestingHub.sendAndEnd;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.UserLimits;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafOptions;
import io.penstock.broker.leaf.ServerVersion;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.testing.TestingSide;
import io.penstock.protocol.SubjectMappings;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a hub sends over an accepted link, what it does with what comes, and how it follows the link's user. */
class LeafLinkTest {
    @AutoClose
    private TestingHub hub;

    private InternalClient server;

    @BeforeEach
    void start() throws Exception {
        hub = new TestingHub(1, options -> options.maxSubscriptionTokens(4).maxConnections(3));
        server = hub.account(0, "A").internalClient(ConnectionKind.JETSTREAM);
    }

    /** A link of user a that wants everything. */
    private RawClient leaf(String fields) throws IOException {
        RawClient leaf = hub.dial(0);
        leaf.send(("CONNECT {'user':'a'," + fields + "}\r\n").replace('\'', '"'));
        leaf.exchange("LS+ >\r\n");
        return leaf;
    }

    private void route(String subject, String headers, int payloadBytes) {
        server.publish(subject, null, headers.getBytes(UTF_8), new byte[payloadBytes]);
        server.flush();
    }

    private Connection link() {
        return hub.node(0).leaves().links().getFirst().connection();
    }

    @Test
    void sendsNothingAboveThePeersLimitAndItsRoomForHeaders() throws Exception {
        RawClient leaf = leaf("'headers':true,'max_payload':10,'max_extra_headers':16");
        String eighteen = "NATS/1.0\r\nA: b\r\n\r\n";
        route("a", "", 10);
        route("b", "", 11);
        route("c", eighteen, 8);
        route("d", eighteen, 9);
        route("end", "", 0);
        assertThat(messages(leaf)).containsExactly("LMSG a 10", "HMSG c 18 26");
    }

    @Test
    void aReturnedJobReachesOnlyItsGroupAndIsNotMappedAgain() throws Exception {
        hub.node(0)
                .accounts()
                .find("A")
                .updateMappings(SubjectMappings.of(
                        List.of(new SubjectMappings.Definition(
                                "job", List.of(SubjectMappings.Destination.all("other")))),
                        null));
        RawClient client = hub.client(0, "a", "job", "job workers", "job auditors", "other");
        RawClient leaf = leaf("'queue_relay':true");

        sendAndEnd(leaf, "LMSG job | workers \0\1" + "1 0\r\n\r\n");

        assertThat(messages(client)).containsExactly("MSG job 1 0");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aReturnedJobGoesToAnotherSiteWithItsMarkIfThatKnowsIt(boolean knowsMarks) throws Exception {
        RawClient other = leaf("'name':'other','cluster':'other','queue_relay':" + knowsMarks);
        other.exchange("LS+ job workers 1\r\n");
        String returned = "LMSG job | workers \0\1" + "1 0";

        sendAndEnd(leaf("'queue_relay':true"), returned + "\r\n\r\n");

        assertThat(messages(other)).containsExactly(knowsMarks ? returned : "LMSG job | workers 0");
    }

    @Test
    void aReturnedRequestDoesNotPassForOneOfTheServicesOwnAccount() throws Exception {
        RawClient worker = hub.client(0, "a", "job workers");
        String headers = "NATS/1.0\r\nNats-Request-Info: {\"acc\":\"B\"}\r\n\r\n";
        String sizes = " " + headers.length() + " " + headers.length();

        leaf("'headers':true").send("HMSG job | workers \0\1" + "1" + sizes + "\r\n" + headers + "\r\n");

        assertThat(worker.until("\r\n\r\n")).endsWith("Nats-Request-Info: {\"acc\":\"\"}");
    }

    @Test
    void aPeerWithoutHeadersGetsThePayloadAndAQueueGroupGetsTheReply() throws Exception {
        RawClient leaf = leaf("'headers':false");
        route("a", "NATS/1.0\r\nA: b\r\n\r\n", 1);
        route("end", "", 0);
        assertThat(messages(leaf)).containsExactly("LMSG a 1");
        leaf.exchange("LS- >\r\nLS+ q g 1\r\nLS+ end\r\n");
        hub.client(0, "a").send("PUB q r 0\r\n\r\nPUB q 0\r\n\r\nPUB end 0\r\n\r\n");
        assertThat(messages(leaf)).containsExactly("LMSG q + r g 0", "LMSG q | g 0");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1, Penstock-Mqtt-Queued: 1, 0",
        "0, 2, Penstock-Mqtt-Queued: 1, 0",
        "9, 1, Penstock-Mqtt-Queued: 1, 1",
        "0, 1, Other: 1, 1",
        "0, 2, Penstock-Mqtt-Queued: 1|Penstock-Mqtt-Repeated: 1, 2",
        "0, 1, Penstock-Mqtt-Queued: 1|Nats-Sequence: 1, 1"
    })
    void onlyANatsServerGetsTheLiveCopyOfAQueuedMessageAtQos0(int extraHeaders, int qos, String lines, int sent)
            throws Exception {
        RawClient leaf = leaf("'headers':true,'max_extra_headers':" + extraHeaders);
        route("a", "NATS/1.0\r\nNmqtt-Pub:" + qos + "\r\n" + lines.replace("|", "\r\n") + "\r\n\r\n", 0);
        assertThat(leaf.until("\r\n\r\n")).contains("Nmqtt-Pub:" + sent);
    }

    @Test
    void theCopyOfASendRequestGoesOnlyToANatsServerAndComesFromNoLink() throws Exception {
        String copy = MqttHeaders.localStart("a") + "\r\n";
        RawClient natsServer = leaf("'headers':true");
        RawClient penstock = leaf("'headers':true,'max_extra_headers':9");
        route("a", copy, 0);
        route("end", "", 0);
        assertThat(messages(natsServer)).hasSize(1);
        assertThat(messages(penstock)).isEmpty();
        RawClient client = hub.client(0, "a", "a");
        sendAndEnd(penstock, "HMSG a %1$d %1$d\r\n%2$s\r\n".formatted(copy.length(), copy));
        assertThat(messages(client)).isEmpty();
    }

    @Test
    void mapsAndCountsWhatComes() throws Exception {
        hub.account(0, "A")
                .updateMappings(SubjectMappings.of(
                        List.of(new SubjectMappings.Definition(
                                "old.*", List.of(SubjectMappings.Destination.all("new.$1")))),
                        ""));
        RawClient client = hub.client(0, "a", "*.x");
        RawClient leaf = hub.leaf(0, "a", "edge", "E", "one");
        sendAndEnd(leaf, "LMSG old.x 3\r\nabc\r\nLMSG other.x 2\r\nab\r\n");
        assertThat(messages(client)).containsExactly("MSG new.x 0 3", "MSG other.x 0 2");
        leaf.exchange("");
        assertThat(List.of(link().inMessages(), link().inBytes())).containsExactly(3L, 5L);
        assertThat(link().subscriptionCount()).isEqualTo(2);
    }

    @Test
    void aManagedAccountDropsAReplyThatTheLinkCouldNeitherSendNorRead() throws Exception {
        hub.account(0, "A").setManaged(true);
        hub.users.add(
                "narrow",
                "A",
                new Permissions(
                        new SubjectPermission(List.of("x", "end", "sent"), List.of()),
                        new SubjectPermission(List.of("end", "read"), List.of()),
                        null),
                UserLimits.UNLIMITED);
        RawClient client = hub.client(0, "a", "x");
        RawClient leaf = hub.leaf(0, "narrow", "edge", "E");
        sendAndEnd(leaf, "LMSG x sent 0\r\n\r\nLMSG x read 0\r\n\r\nLMSG x foreign 0\r\n\r\nLMSG x _INBOX.a 0\r\n\r\n");
        assertThat(messages(client))
                .containsExactly("MSG x 0 sent 0", "MSG x 0 read 0", "MSG x 0 0", "MSG x 0 _INBOX.a 0");
    }

    @Test
    void aNewLinkIsToldAllInterestAndItsOwnIsHeldToTheTokenLimit() throws Exception {
        hub.client(0, "a", IntStream.range(0, 1100).mapToObj(i -> "t." + i).toArray(String[]::new));
        RawClient leaf = hub.dial(0);
        leaf.send(TestingHub.connect("a", "edge", "E"));
        Set<String> told = new HashSet<>();
        while (told.size() < 1100) {
            String line = leaf.line();
            if (line.startsWith("LS+ t.")) {
                assertThat(told.add(line)).as(line).isTrue();
            }
        }
        leaf.send("LS+ a.b.c.d\r\nLS+ a.b.c.d.e\r\n");
        leaf.until("more than 4 tokens");
        assertThat(link().subscriptionCount()).isEqualTo(1);
    }

    @Test
    void aLinkTakesItsUsersNewLimitsAndEndsWithItsPermissionsOrAccount() throws Exception {
        List<RawClient> leaves = new ArrayList<>();
        for (String user : List.of("limited", "narrowed", "moved")) {
            hub.users.add(user, "A", Permissions.ALL, UserLimits.UNLIMITED);
            leaves.add(hub.leaf(0, user, user, user));
        }
        SubjectPermission narrow = new SubjectPermission(List.of("x"), List.of());
        hub.users
                .add("limited", "A", Permissions.ALL, new UserLimits(-1, 2))
                .add("narrowed", "A", new Permissions(narrow, narrow, null), UserLimits.UNLIMITED)
                .add("moved", "B", Permissions.ALL, UserLimits.UNLIMITED);
        hub.node(0).leaves().authenticateAgain();
        assertThat(leaves.get(1).untilClosed()).contains("permissions of this leaf node have changed");
        assertThat(leaves.get(2).untilClosed()).contains("Authorization Violation");
        TestingSide.await(() -> link().limits().maxPayload() == 2);
        leaves.getFirst().exchange("LMSG x 2\r\nab\r\n");
        leaves.getFirst().send("LMSG x 3\r\n");
        assertThat(leaves.getFirst().untilClosed()).contains("Maximum Payload Violation");
    }

    @Test
    void refusesASocketAboveTheNodesLimitAndAPingBeforeTheLogin() throws Exception {
        List<RawClient> admitted = List.of(hub.dial(0), hub.dial(0), hub.dial(0));
        assertThat(admitted).allMatch(peer -> peer.info.startsWith("INFO "));
        assertThat(hub.dial(0).info).contains("maximum connections exceeded");
        admitted.getFirst().send("PING\r\n");
        assertThat(admitted.getFirst().untilClosed()).contains("Authorization Violation");
    }

    @ParameterizedTest
    @CsvSource({"2.10.9, minimum version required", "'', minimum version required", "2.11.0, connect_info"})
    void holdsToItsMinimumVersion(String version, String answer) throws Exception {
        BrokerOptions options = hub.node(0).options();
        LeafListener old = options.leaves().listener();
        LeafListener strict = new LeafListener(
                old.host(), 0, null, false, old.authorization(), null, new ServerVersion(2, 11, 0), old.compression());
        hub.node(0)
                .reload(options.toBuilder()
                        .leaves(LeafOptions.of(strict, List.of()))
                        .build());
        RawClient leaf = hub.dial(0);
        leaf.send("CONNECT {\"user\":\"a\",\"version\":\"" + version + "\"}\r\n");
        assertThat(leaf.line()).contains(answer);
    }

    @Test
    void aMessageForThousandsOfQueueGroupsKeepsItsLink() throws Exception {
        RawClient client = hub.client(0, "a", "other");
        client.exchange("SUB x q1999 9\r\n");
        RawClient leaf = leaf("'headers':true");

        sendAndEnd(
                leaf,
                "LMSG x | "
                        + String.join(
                                " ",
                                IntStream.range(0, 2_000).mapToObj(i -> "q" + i).toList()) + " 0\r\n\r\n");

        assertThat(messages(client)).containsExactly("MSG x 9 0");
    }
}
