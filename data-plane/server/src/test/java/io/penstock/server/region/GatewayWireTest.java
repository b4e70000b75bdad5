package io.penstock.server.region;

import static io.penstock.server.TestingClient.text;
import static io.penstock.server.TestingProgram.OURS;
import static io.penstock.server.TestingProgram.REFERENCE;
import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.await;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.server.TestingSites.received;
import static io.penstock.server.TestingSites.settle;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.claims.AccountLimits;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.server.monitor.MonitoringFieldsTest;
import io.penstock.testkit.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two regions of ours and two of nats-server, with TLS and a password. West names east, which learns of west. */
@Tag("wire")
class GatewayWireTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ACCOUNTS = """
            accounts {
              A { users: [{user: a, password: p}], exports: [{service: "quote"}, {stream: "news"}] }
              B { users: [{user: b, password: p}],
                  imports: [{service: {account: A, subject: quote}}, {stream: {account: A, subject: news}, prefix: of}] }
              SYS { users: [{user: sys, password: p}] }
            }
            system_account: SYS
            """;

    private record Pair(TestingNodeProcess east, TestingNodeProcess west, int eastPort) {}

    private static final Map<TestingProgram, Pair> PAIRS = new EnumMap<>(TestingProgram.class);

    @TempDir
    static Path home;

    @AutoClose
    private static TestingSites shared;

    private static String trusted;
    private static String tls;

    @TempDir
    Path directory;

    @AutoClose
    private TestingSites sites;

    @BeforeAll
    static void start() throws Exception {
        TestingAuthority authority = new TestingAuthority(home.resolve("ca"));
        trusted = authority.trusted();
        tls = tls(authority);
        shared = new TestingSites(home);
        for (TestingProgram program : TestingProgram.values()) {
            List<Integer> ports = FreePorts.take(2);
            TestingNodeProcess east =
                    shared.start(program, program + "-east", ACCOUNTS + gateway("east", ports.get(0), tls, ""));
            TestingNodeProcess west = shared.start(
                    program,
                    program + "-west",
                    ACCOUNTS + gateway("west", ports.get(1), tls, remote("east", ports.get(0))));
            PAIRS.put(program, new Pair(east, west, ports.get(0)));
        }
        for (Pair pair : PAIRS.values()) {
            await(
                    "the gateways",
                    () -> !outbound(pair.east(), "west").isEmpty()
                            && !outbound(pair.west(), "east").isEmpty());
        }
    }

    @BeforeEach
    void open() {
        sites = new TestingSites(directory);
    }

    private static String tls(TestingAuthority issuer) throws Exception {
        return "tls { %s, %s, timeout: 5 }"
                .formatted(
                        issuer.issue(TestingAuthority.EC, "/CN=node", TestingAuthority.LOCAL)
                                .settings(),
                        trusted);
    }

    private static String gateway(String name, int port, String tls, String remotes) {
        return """
                authorization { timeout: 10 }
                gateway { name: %s, listen: "127.0.0.1:%d", authorization { user: g, password: s, timeout: 5 }
                  %s
                  gateways: [%s] }
                """.formatted(name, port, tls, remotes);
    }

    private static String remote(String name, int port) {
        return "{name: %s, url: \"nats://g:s@127.0.0.1:%d\"}".formatted(name, port);
    }

    private static JsonNode outbound(TestingNodeProcess node, String region) throws Exception {
        return node.json("gatewayz").path("outbound_gateways").path(region);
    }

    /** The bytes that an account has sent over gateways. */
    private static long crossed(TestingNodeProcess node, String account) throws Exception {
        return node.json("accstatz?unused=1")
                .path("account_statz")
                .valueStream()
                .filter(one -> one.path("acc").asText().equals(account))
                .mapToLong(one -> one.at("/sent/gateways/bytes").asLong())
                .sum();
    }

    @ParameterizedTest
    @EnumSource
    void onlyWhatItsOwnAccountWantsCrosses(TestingProgram program) throws Exception {
        Pair pair = PAIRS.get(program);
        Connection publisher = sites.connect(pair.east(), "a");
        Connection subscriber = sites.connect(pair.west(), "a");
        Connection other = sites.connect(pair.west(), "b");
        Subscription wanted = subscriber.subscribe("orders.wanted");
        Subscription spying = other.subscribe("orders.>");
        settle(publisher, subscriber);
        settle(sites.connect(pair.east(), "b"), other);
        long before = crossed(pair.east(), "A");

        publisher.publish("orders.unwanted", bytes("secret"));
        publisher.publish("orders.wanted", bytes("one"));
        settle(publisher, subscriber);

        assertThat(received(wanted)).containsExactly("one");
        assertThat(crossed(pair.east(), "A") - before).isEqualTo(3);
        other.flush(PATIENCE);
        assertThat(received(spying)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aQueueGroupStaysInItsRegionUntilItHasNoMemberThere(TestingProgram program) throws Exception {
        Pair pair = PAIRS.get(program);
        Connection east = sites.connect(pair.east(), "a");
        Connection west = sites.connect(pair.west(), "a");
        Subscription near = east.subscribe("work", "q");
        Subscription far = west.subscribe("work", "q");
        settle(east, west);

        IntStream.range(0, 20).forEach(_ -> east.publish("work", bytes("near")));
        east.flush(PATIENCE);
        assertThat(received(near)).hasSize(20);
        near.unsubscribe();
        east.publish("work", bytes("far"));
        settle(east, west);

        assertThat(received(far)).containsExactly("far");
    }

    @ParameterizedTest
    @EnumSource
    void importsAndTheirRepliesCross(TestingProgram program) throws Exception {
        Pair pair = PAIRS.get(program);
        Connection exporter = sites.connect(pair.west(), "a");
        Connection importer = sites.connect(pair.east(), "b");
        exporter.createDispatcher(request -> exporter.publish(request.getReplyTo(), bytes("for " + text(request))))
                .subscribe("quote");
        Subscription news = importer.subscribe("of.news");
        importer.flush(PATIENCE);
        Connection own = sites.connect(pair.east(), "a");
        settle(own, exporter);
        settle(exporter, own);

        assertThat(text(importer.request("quote", bytes("b"), PATIENCE))).isEqualTo("for b");
        assertThat(text(own.request("quote", bytes("a"), PATIENCE))).isEqualTo("for a");
        exporter.publish("news", bytes("today"));
        assertThat(text(news.nextMessage(PATIENCE))).isEqualTo("today");
    }

    @ParameterizedTest
    @EnumSource
    void theSystemAccountHearsAndAsksTheOtherRegion(TestingProgram program) throws Exception {
        Pair pair = PAIRS.get(program);
        Connection system = sites.connect(pair.east(), "sys");
        Subscription events = system.subscribe("$SYS.ACCOUNT.B.CONNECT");
        settle(sites.connect(pair.west(), "sys"), system);

        sites.connect(pair.west(), "b");

        assertThat(JSON.readTree(events.nextMessage(PATIENCE).getData())
                        .at("/server/cluster")
                        .asText())
                .isEqualTo("west");
        JsonNode page = askWest(system, "GATEWAYZ");
        assertThat(page.at("/data/name").asText()).isEqualTo("west");
        assertThat(page.at("/data/outbound_gateways/east/configured").asBoolean())
                .isTrue();
        assertThat(page.at("/data/outbound_gateways/east/connection/tls_version")
                        .asText())
                .isEqualTo("1.3");
        JsonNode gateway = askWest(system, "STATSZ").at("/statsz/gateways/0");
        assertThat(gateway.fieldNames())
                .toIterable()
                .containsExactly("gwid", "name", "sent", "received", "inbound_connections");
        assertThat(gateway.path("inbound_connections").asInt()).isEqualTo(1);
    }

    private static JsonNode askWest(Connection system, String page) throws Exception {
        return JSON.readTree(system.request("$SYS.REQ.SERVER.PING." + page, bytes("{\"cluster\":\"west\"}"), PATIENCE)
                .getData());
    }

    @ParameterizedTest
    @EnumSource
    void aTraceFollowsTheMessageAcross(TestingProgram program) throws Exception {
        Pair pair = PAIRS.get(program);
        Connection east = sites.connect(pair.east(), "a");
        Connection west = sites.connect(pair.west(), "a");
        Subscription traced = west.subscribe("traced", "q");
        Subscription events = east.subscribe("events");
        settle(east, west);
        settle(west, east);

        east.publish(
                "traced", new Headers().add("Nats-Trace-Dest", "events").add("Nats-Trace-Only", "true"), bytes("x"));

        List<String> steps = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            JsonNode event = JSON.readTree(events.nextMessage(PATIENCE).getData());
            event.path("events")
                    .forEach(step -> steps.add(String.join(
                                    " ",
                                    event.at("/server/cluster").asText(),
                                    step.path("type").asText(),
                                    step.path("kind").asText(),
                                    step.path("name").asText(),
                                    step.path("hop").asText())
                            .strip()));
        }
        assertThat(steps)
                .containsExactlyInAnyOrder(
                        "east in 0", "east eg 2 " + program + "-west 1", "west in 2 " + program + "-east", "west eg 0");
        settle(east, west);
        assertThat(received(traced)).isEmpty();
    }

    @Test
    void monitoringHasTheFieldsOfTheReference() throws Exception {
        for (Pair pair : PAIRS.values()) {
            Connection east = sites.connect(pair.east(), "a");
            east.subscribe("listed", "q");
            settle(sites.connect(pair.west(), "a"), east);
        }
        TestingNodeProcess ours = PAIRS.get(OURS).west();
        TestingNodeProcess theirs = PAIRS.get(REFERENCE).west();

        for (String page : List.of(
                "gatewayz",
                "gatewayz?gw_name=none",
                "gatewayz?acc_name=none",
                "gatewayz?accs=1",
                "gatewayz?acc_name=A&subs=1",
                "gatewayz?acc_name=A&subs=detail")) {
            assertThat(MonitoringFieldsTest.fields(ours.json(page)))
                    .as(page)
                    .isEqualTo(MonitoringFieldsTest.fields(theirs.json(page)));
        }
        assertThat(MonitoringFieldsTest.fields(ours.json("varz").path("gateway")))
                .isEqualTo(MonitoringFieldsTest.fields(
                        theirs.json("varz").withObjectProperty("gateway").without("tls_cert_not_after")));
        assertThat(ours.get("metrics").body())
                .contains("penstock_gateway_connected{region=\"east\"} 1", "penstock_gateway_dropped_messages_total 0");
    }

    @Test
    void aNatsServerIsRefusedByNameInBothLogsWhoeverDials() throws Exception {
        Pair ours = PAIRS.get(OURS);
        int port = FreePorts.take(1).getFirst();
        String refusal = "Rejecting gateway \"%1$s\", server \"%1$s\" is nats-server 2.";
        ours.east().allowError(refusal.formatted("caller")).allowError(refusal.formatted("dialled"));

        TestingNodeProcess caller =
                sites.start(REFERENCE, "caller", gateway("caller", -1, tls, remote("east", ours.eastPort())));
        caller.awaitLog(refusal.formatted("caller"));
        ours.east().awaitLog(refusal.formatted("caller"));

        TestingNodeProcess dialled = sites.start(REFERENCE, "dialled", gateway("dialled", port, tls, ""));
        shared.reload(
                ours.east(), "OURS-east", ACCOUNTS + gateway("east", ours.eastPort(), tls, remote("dialled", port)));
        try {
            dialled.awaitLog(refusal.formatted("dialled"));
            ours.east().awaitLog(refusal.formatted("dialled"));
            assertThat(ours.east().json("gatewayz").path("outbound_gateways").fieldNames())
                    .toIterable()
                    .containsExactly("west");
            assertThat(ours.east().json("gatewayz").path("inbound_gateways").fieldNames())
                    .toIterable()
                    .containsExactly("west");
        } finally {
            shared.reload(ours.east(), "OURS-east", ACCOUNTS + gateway("east", ours.eastPort(), tls, ""));
        }
    }

    @Test
    void aCertificateOfAnotherAuthorityFailsTheHandshake() throws Exception {
        Pair ours = PAIRS.get(OURS);
        String foreign = tls(new TestingAuthority(directory.resolve("other")));
        TestingNodeProcess stranger =
                sites.start(OURS, "stranger", gateway("stranger", -1, foreign, remote("east", ours.eastPort())));

        ours.east().allowError("TLS gateway handshake error").awaitLog("TLS gateway handshake error");

        stranger.allowError("Error connecting to gateway \"east\"").awaitLog("Error connecting to gateway \"east\"");
        assertThat(ours.east().json("gatewayz").path("inbound_gateways").has("stranger"))
                .isFalse();
    }

    @Test
    void aRegionLearnsAnAccountThatWasPushedWhileItWasAway() throws Exception {
        TestingIdentities identities = new TestingIdentities(directory);
        int port = FreePorts.take(1).getFirst();
        TestingNodeProcess east = sites.start(
                OURS, "east", identities.configuration(directory.resolve("e")) + gateway("east", port, "", ""));
        Callable<Options.Builder> tenant = () ->
                Options.builder().credentialPath(identities.credentials("a").toString());
        Connection system = sites.connect(
                east,
                Options.builder().credentialPath(identities.credentials("sys").toString()));
        system.request("$SYS.REQ.CLAIMS.UPDATE", bytes(identities.accountJwt(AccountLimits.UNLIMITED)), PATIENCE);
        Connection subscriber = sites.connect(east, tenant.call());
        Subscription early = subscriber.subscribe("early");
        subscriber.flush(PATIENCE);

        TestingNodeProcess west = sites.start(
                OURS,
                "west",
                identities.configuration(directory.resolve("w")) + gateway("west", -1, "", remote("east", port)));
        west.awaitLog("JWT of account " + identities.account() + " taken from another node");

        Connection publisher = sites.connect(west, tenant.call());
        settle(publisher, subscriber);
        publisher.publish("early", bytes("known"));
        assertThat(text(early.nextMessage(PATIENCE))).isEqualTo("known");
    }
}
