package io.penstock.server.leaf;

import static io.penstock.server.TestingProgram.OURS;
import static io.penstock.server.TestingProgram.REFERENCE;
import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.await;
import static io.penstock.server.TestingSites.awaitLinks;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.server.TestingSites.received;
import static io.penstock.server.TestingSites.settle;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.WireClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Leaf links with a real nats-server at the other end. One node of ours serves all tests and is reloaded for each. */
@Tag("wire")
class LeafWireTest {
    private static final List<Integer> PORTS = FreePorts.take(4);
    private static final String USERS = """
            accounts {
              A { users: [{user: a, password: p}, {user: client, password: p, allowed_connection_types: [STANDARD]},
                          {user: narrow, password: p, permissions {publish: ["up.>", "probe.*"], subscribe: {deny: "down.secret"}}}]
                  %s }
              SYS { users: [{user: sys, password: p}] }
            }
            system_account: SYS
            """;

    @TempDir
    static Path home;

    @AutoClose
    private static TestingSites shared;

    private static TestingNodeProcess ours;
    private static String tlsServer;
    private static String tlsClient;

    @TempDir
    Path directory;

    @AutoClose
    private TestingSites sites;

    @BeforeEach
    void open() {
        sites = new TestingSites(directory);
    }

    @BeforeAll
    static void start() throws Exception {
        TestingAuthority authority = new TestingAuthority(home.resolve("ca"));
        tlsServer = authority
                        .issue(TestingAuthority.EC, "/CN=hub", TestingAuthority.LOCAL)
                        .settings() + ", timeout: 5";
        tlsClient = authority.trusted() + ", timeout: 5";
        shared = new TestingSites(home);
        ours = shared.start(OURS, "ours", configuration(0, "", ""));
    }

    private static String configuration(int ports, String leafnodes, String account) {
        return USERS.formatted(account) + """
                leafnodes { listen: "127.0.0.1:%d", authorization { timeout: 5 }, %s }
                websocket { listen: "127.0.0.1:%d", no_tls: true, compression: true }
                """.formatted(PORTS.get(ports), leafnodes, PORTS.get(ports + 1));
    }

    private static void configure(String leafnodes, String account) throws Exception {
        shared.reload(ours, "ours", configuration(0, leafnodes, account));
    }

    private static String remote(String url, String more) {
        return "remotes: [{url: \"%s\", first_info_timeout: 10s, %s}]".formatted(url, more);
    }

    private TestingNodeProcess realEdge(String user, String more) throws Exception {
        return sites.start(
                REFERENCE,
                "edge",
                "leafnodes { %s }".formatted(remote("nats://%s:p@127.0.0.1:%d".formatted(user, PORTS.get(0)), more)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nats | compression: off     |
            nats |                      |
            nats | compression: s2_best | compression: s2_fast
            nats | compression: accept  | compression: s2_better, hub: true
            tls  | tls { @SERVER }      | tls { @CLIENT }, compression: s2_fast
            tls  | tls { @SERVER, handshake_first: true } | tls { @CLIENT, handshake_first: true }
            ws   |                      |
            ws   |                      | ws_compression: true, ws_no_masking: true
            """)
    void carriesMessagesInBothRoles(String scheme, String ofHub, String ofRemote) throws Exception {
        String hubKeys = Objects.toString(ofHub, "").replace("@SERVER", tlsServer);
        String remoteKeys = Objects.toString(ofRemote, "").replace("@CLIENT", tlsClient);
        int listener = scheme.equals("ws") ? 1 : 0;
        String url = scheme + "://a:p@127.0.0.1:";
        TestingNodeProcess hub = sites.start(REFERENCE, "hub", configuration(2, hubKeys, ""));
        configure(remote(url + PORTS.get(2 + listener), "account: A, " + remoteKeys) + "\n" + hubKeys, "");
        TestingNodeProcess edge =
                sites.start(REFERENCE, "edge", "leafnodes { " + remote(url + PORTS.get(listener), remoteKeys) + " }");
        Connection here = sites.connect(ours, "a");

        for (Connection there : List.of(sites.connect(hub, "a"), sites.connect(edge, (String) null))) {
            exchange(here, there);
            exchange(there, here);
        }

        JsonNode links = ours.json("leafz").path("leafs");
        assertThat(links.findValuesAsText("name")).containsExactlyInAnyOrder("hub", "edge");
        assertThat(links.findValuesAsText("is_spoke")).containsExactlyInAnyOrder("true", "false");
        assertThat(links.get(0).fieldNames())
                .toIterable()
                .containsAll(hub.json("leafz")
                        .at("/leafs/0")
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .filter(name -> !name.equals("rtt"))
                        .toList());
        assertThat(hub.log() + edge.log()).doesNotContain("Leafnode Error", "Leafnode connection closed: P");
    }

    private static void exchange(Connection from, Connection to) throws Exception {
        Subscription plain = to.subscribe("x.*");
        Subscription overlapping = to.subscribe("x.>");
        Subscription member = to.subscribe("x.1", "q");
        settle(from, to);
        String large =
                IntStream.range(0, 40_000).mapToObj(i -> "row " + i % 977).collect(Collectors.joining(" "));
        from.publish("x.1", bytes(large));
        from.publish("x.1", "back", new Headers().put("K", "v"), bytes("with headers"));
        settle(from, to);

        assertThat(received(plain)).containsExactly(large, "with headers");
        assertThat(received(overlapping)).hasSize(2);
        member.nextMessage(PATIENCE);
        Message request = member.nextMessage(PATIENCE);
        assertThat(request.getReplyTo()).isEqualTo("back");
        assertThat(request.getHeaders().getFirst("K")).isEqualTo("v");
        List.of(plain, overlapping, member).forEach(Subscription::unsubscribe);
        settle(from, to);
    }

    @Test
    void appliesPermissionsAndDenyListsInBothRoles() throws Exception {
        String denials = "deny_imports: down.noise, deny_exports: up.private";
        TestingNodeProcess hub = sites.start(REFERENCE, "hub", configuration(2, "", ""));
        configure(remote("nats://narrow:p@127.0.0.1:" + PORTS.get(2), denials + ", account: SYS"), "");
        assertNarrow(sites.connect(hub, "a"), sites.connect(ours, "sys"));
        assertNarrow(sites.connect(ours, "a"), sites.connect(realEdge("narrow", denials), (String) null));
    }

    private static void assertNarrow(Connection hub, Connection edge) throws Exception {
        Subscription above = hub.subscribe("*.*", "g");
        Subscription below = edge.subscribe("down.*");
        settle(edge, hub);
        settle(hub, edge);
        List.of("other.x", "up.private", "up.x").forEach(subject -> edge.publish(subject, bytes(subject)));
        settle(edge, hub);
        assertThat(received(above)).filteredOn(body -> !body.isEmpty()).containsExactly("up.x");
        List.of("down.secret", "down.noise", "down.x").forEach(subject -> hub.publish(subject, bytes(subject)));
        settle(hub, edge);
        assertThat(received(below)).containsExactly("down.x");
    }

    /** LEA-01: a leaf of the importing account, with overlapping patterns. */
    @Test
    void anImportedMessageCrossesTheLinkOnce() throws Exception {
        String text = configuration(0, "", "imports: [{stream: {account: T, subject: \"t.>\"}, prefix: in}]");
        shared.reload(
                ours,
                "ours",
                text.replace("SYS {", "T { users: [{user: t, password: p}], exports: [{stream: \"t.>\"}] }\nSYS {"));
        Connection tenant = sites.connect(ours, "t");
        Connection here = sites.connect(ours, "a");
        for (int start = 0; start < 2; start++) {
            try (TestingNodeProcess edge = realEdge("a", "")) {
                Connection there = sites.connect(edge, (String) null);
                List<Subscription> all =
                        List.of(there.subscribe("in.t.x"), there.subscribe("in.>"), there.subscribe("in.t.*", "q"));
                settle(here, there);
                IntStream.range(0, 1000).forEach(i -> tenant.publish("t.x", bytes("m" + i)));
                tenant.publish("t.x", bytes("last"));
                for (Subscription each : all) {
                    await("the last message", () -> each.getPendingMessageCount() >= 1001);
                    assertThat(received(each))
                            .hasSize(1001)
                            .doesNotHaveDuplicates()
                            .endsWith("last");
                }
            }
            awaitLinks(ours, 0);
        }
    }

    @Test
    void anImportedServiceLearnsTheLeafsAccountAndGetsNoForgedReply() throws Exception {
        String text = configuration(0, "", "imports: [{service: {account: T, subject: \"t.*\"}}]");
        shared.reload(
                ours,
                "ours",
                text.replace("SYS {", "T { users: [{user: t, password: p}], exports: [{service: \"t.*\"}] }\nSYS {"));
        Connection exporter = sites.connect(ours, "t");
        Subscription service = exporter.subscribe(">");
        exporter.flush(PATIENCE);
        String headers = "NATS/1.0\r\nNats-Request-Info: {\"acc\":\"T\"}\r\n\r\n";

        sites.keep(new WireClient(PORTS.get(0)))
                .send(
                        "CONNECT {\"user\":\"a\",\"pass\":\"p\"}\r\nHMSG t.x $JS.ACK.S.c.1.2.3.4.0@t.y.z %1$d %1$d\r\n%2$s\r\n"
                                .formatted(headers.length(), headers));

        Message request = service.nextMessage(PATIENCE);
        assertThat(request.getSubject()).isEqualTo("t.x");
        assertThat(request.getReplyTo()).startsWith("_R_.");
        assertThat(request.getHeaders().getFirst("Nats-Request-Info")).contains("\"acc\":\"A\"");
    }

    @Test
    void logsInByNkeyOrCertificateAndRefusesAnOldVersion() throws Exception {
        ours.allowError("minimum version required is");
        NKeyPair key = NKeyPair.generate(KeyType.USER, new SecureRandom());
        String users = "timeout: 5, users: [{nkey: %s, account: A}, {user: localhost, account: A}] }"
                .formatted(key.publicKey());
        String url = "nats://127.0.0.1:" + PORTS.get(0);
        String seed = "nkey: " + new String(key.seed(), StandardCharsets.US_ASCII);
        shared.reload(
                ours, "ours", configuration(0, "min_version: \"99.0.0\"", "").replace("timeout: 5 }", users));
        TestingNodeProcess edge = sites.start(REFERENCE, "edge", "leafnodes { " + remote(url, seed) + " }");
        edge.awaitLog("minimum version required is \"99.0.0\"");
        edge.close();

        String tls = "tls { %s, %s, verify_and_map: true }".formatted(tlsServer, tlsClient.replace(", timeout: 5", ""));
        shared.reload(ours, "ours", configuration(0, tls, "").replace("{ timeout: 5 }", "{ " + users));
        edge = sites.start(
                REFERENCE, "edge", "leafnodes { " + remote(url, tls.replace(", verify_and_map: true", "")) + " }");
        settle(sites.connect(edge, (String) null), sites.connect(ours, "a"));
        assertThat(ours.json("leafz").at("/leafs/0/user").asText()).isEqualTo("localhost");
    }

    @Test
    void linksOverSecureWebSocketsWithAnNkeyAndHoldsToPinnedCertificates() throws Exception {
        TestingAuthority authority = new TestingAuthority(directory.resolve("ca"));
        TestingAuthority.Issued pinned = authority.issue(TestingAuthority.EC, "/CN=pinned", TestingAuthority.LOCAL);
        TestingAuthority.Issued other = authority.issue(TestingAuthority.EC, "/CN=other", TestingAuthority.LOCAL);
        String trust = authority.trusted() + ", timeout: 5";
        String pin = "pinned_certs: [\"%s\"]".formatted(TlsEndpoint.pin(pinned.parsed()));
        NKeyPair key = NKeyPair.generate(KeyType.USER, new SecureRandom());
        String login = "nkey: " + new String(key.seed(), StandardCharsets.US_ASCII) + ", tls { " + trust + ", %s }";
        List<Integer> ports = FreePorts.take(4);
        String hubs = USERS.formatted("").replace("{user: a,", "{nkey: " + key.publicKey() + "}, {user: a,")
                + """
                websocket { listen: "127.0.0.1:%%d", tls { %1$s, timeout: 5 } }
                leafnodes { listen: "127.0.0.1:%%d", authorization { timeout: 5 }, tls { %1$s, %2$s, verify: true, %3$s }
                            %%s }
                """.formatted(pinned.settings(), trust, pin);
        TestingNodeProcess real = sites.start(REFERENCE, "hub", hubs.formatted(ports.get(2), ports.get(3), ""));
        String up = remote("wss://127.0.0.1:" + ports.get(2), "account: A, " + login.formatted(pin));
        TestingNodeProcess node = sites.start(OURS, "node", hubs.formatted(ports.get(0), ports.get(1), up));
        node.allowError("the certificate is not in pinned_certs").allowError("the hub's certificate is not pinned");
        Connection here = sites.connect(node, "a");
        exchange(here, sites.connect(real, "a"));

        for (String url : List.of("wss://127.0.0.1:" + ports.get(0), "tls://127.0.0.1:" + ports.get(1))) {
            String dials = "leafnodes { " + remote(url, login.formatted(pinned.settings())) + " }";
            TestingNodeProcess edge = sites.start(REFERENCE, url.substring(0, 3), dials);
            exchange(sites.connect(edge, (String) null), here);
        }
        assertThat(node.json("leafz").findValuesAsText("user")).contains(key.publicKey());

        String stranger = remote("tls://127.0.0.1:" + ports.get(1), login.formatted(other.settings()));
        sites.start(REFERENCE, "stranger", "leafnodes { " + stranger + " }").awaitLog("Leafnode connection closed");
        String wrongPin = up.replace(TlsEndpoint.pin(pinned.parsed()), TlsEndpoint.pin(other.parsed()));
        sites.reload(node, "node", hubs.formatted(ports.get(0), ports.get(1), wrongPin));
        node.awaitLog("the hub's certificate is not pinned");
        awaitLinks(real, 0);
        assertThat(node.json("leafz").findValuesAsText("name")).containsExactlyInAnyOrder("wss", "tls");
    }

    /** LEA-03. */
    @Test
    void aChangedMappingReachesTheLeaf() throws Exception {
        configure("", "mappings { s1: t }");
        Connection edge = sites.connect(realEdge("a", ""), (String) null);
        Connection here = sites.connect(ours, "a");
        Subscription target = here.subscribe("t");
        settle(edge, here);
        edge.publish("s1", bytes("first"));
        settle(edge, here);
        configure("", "mappings { s2: t }");
        settle(edge, here);
        edge.publish("s1", bytes("unmapped"));
        edge.publish("s2", bytes("second"));
        settle(edge, here);

        assertThat(received(target)).containsExactly("first", "second");
    }

    @Test
    void refusesAUserOfAnotherConnectionTypeAndLinksAboveTheLimit() throws Exception {
        ours.allowError("maximum account active connections exceeded");
        configure("", "limits { max_leafnodes: 0 }");
        TestingNodeProcess edge = realEdge("client", "");
        edge.awaitLog("Authorization Violation");
        edge.close();
        realEdge("a", "").awaitLog("maximum account active connections exceeded");
    }

    @Test
    void findsALoop() throws Exception {
        // The other server starts later.
        ours.allowError("Loop detected for leafnode").allowError("Connection refused: /127.0.0.1:" + PORTS.get(2));
        configure(remote("nats://a:p@127.0.0.1:" + PORTS.get(2), "account: A"), "");
        TestingNodeProcess other = sites.start(
                REFERENCE, "other", configuration(2, remote("nats://a:p@127.0.0.1:" + PORTS.get(0), "account: A"), ""));
        await("a loop", () -> (other.log() + ours.log()).contains("Loop detected for leafnode account=\"A\""));
        configure("", "");
    }

    @Test
    void reportsLinksInEventsAndMetricsAndDropsARemovedRemote() throws Exception {
        configure("", "");
        awaitLinks(ours, 0);
        Connection system = sites.connect(ours, "sys");
        Subscription events = system.subscribe("$SYS.ACCOUNT.A.*");
        system.flush(PATIENCE);
        TestingNodeProcess hub = sites.start(REFERENCE, "hub", configuration(2, "", ""));
        configure(remote("nats://a:p@127.0.0.1:" + PORTS.get(2), "account: A"), "");
        awaitLinks(hub, 1);
        awaitLinks(ours, 1);

        assertThat(ours.json("varz").path("leafnodes").asInt()).isOne();
        assertThat(ours.json("varz").at("/leaf/remotes/0/urls/0").asText()).isEqualTo("127.0.0.1:" + PORTS.get(2));
        assertThat(ours.get("metrics").body()).contains("penstock_leaf_links 1");
        assertThat(system.request("$SYS.REQ.ACCOUNT.A.LEAFZ", null, PATIENCE).getData())
                .asString()
                .contains("\"name\":\"hub\"");
        assertThat(system.request("$SYS.REQ.ACCOUNT.SYS.LEAFZ", null, PATIENCE).getData())
                .asString()
                .contains("\"leafnodes\":0");
        configure("", "");
        awaitLinks(hub, 0);
        List<String> seen = new ArrayList<>();
        await("both events", () -> {
            received(events).stream()
                    .filter(event -> event.contains("\"kind\":\"Leafnode\""))
                    .forEach(seen::add);
            return seen.size() >= 2;
        });
        assertThat(seen.get(0)).contains("client_connect");
        assertThat(seen.get(1)).contains("client_disconnect");
    }

    /** The second half of LEA-07, and the users of the leaf node port. */
    @Test
    void logsInWithATokenAndWithUsersOfThePort() throws Exception {
        TestingNodeProcess hub = sites.start(
                REFERENCE,
                "hub",
                "authorization { token: s3 }\nleafnodes { listen: \"127.0.0.1:%d\" }".formatted(PORTS.get(2)));
        String own = configuration(0, remote("nats://s3@127.0.0.1:" + PORTS.get(2), ""), "");
        shared.reload(
                ours,
                "ours",
                own.replace("timeout: 5 }", "timeout: 5, users: [{user: site, password: p, account: A}] }"));
        awaitLinks(hub, 1);
        TestingNodeProcess stranger = realEdge("a", "");
        stranger.awaitLog("Authorization Violation");
        stranger.close();
        TestingNodeProcess edge = realEdge("site", "");
        settle(sites.connect(edge, (String) null), sites.connect(ours, "a"));

        configure("", "");
        edge.awaitLog("Authorization Violation");
    }

    @Test
    void takesCredentialsInOperatorModeUntilTheyAreRevoked() throws Exception {
        TestingIdentities identities = new TestingIdentities(directory);
        String listener =
                "leafnodes { listen: \"127.0.0.1:%d\", authorization { timeout: 5 } }".formatted(PORTS.get(2));
        String creds = "credentials: \"%s\"".formatted(identities.credentials("a"));
        String url = "nats://127.0.0.1:" + PORTS.get(2);
        TestingNodeProcess hub =
                sites.start(OURS, "hub", identities.configuration(directory.resolve("jwt")) + listener);
        Connection system = sites.connect(
                hub,
                Options.builder().credentialPath(identities.credentials("sys").toString()));
        system.request("$SYS.REQ.CLAIMS.UPDATE", bytes(identities.accountJwt()), PATIENCE);
        TestingNodeProcess edge = sites.start(REFERENCE, "edge", "leafnodes { " + remote(url, creds) + " }");
        configure(remote(url, creds + ", account: A"), "");

        exchange(sites.connect(edge, (String) null), sites.connect(ours, "a"));

        ours.allowError("User Authentication Revoked").allowError("Authorization Violation");
        AccountClaims revoked = AccountClaims.builder(identities.account(), "A")
                .limits(AccountLimits.UNLIMITED)
                .revocations(Map.of("*", Instant.now().getEpochSecond()))
                .build();
        system.request("$SYS.REQ.CLAIMS.UPDATE", bytes(identities.signed(revoked)), PATIENCE);
        edge.awaitLog("User Authentication Revoked");
        awaitLinks(hub, 0);
        configure("", "");
    }
}
