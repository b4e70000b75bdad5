package io.penstock.server.leaf;

import static io.penstock.server.TestingProgram.OURS;
import static io.penstock.server.TestingProgram.REFERENCE;
import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.await;
import static io.penstock.server.TestingSites.awaitLinks;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.server.TestingSites.settle;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.Mirror;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** JetStream across a link to a real nats-server, with each of the two as the hub. */
@Tag("wire")
class LeafJetStreamWireTest {
    private static final int SLOW_BYTES_PER_SECOND = 50_000 / 8;

    /** For reads that are polled: a cluster without a leader does not answer. */
    private static final JetStreamOptions POLLED =
            JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(5)).build();

    private static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(TestingSites.PATIENCE).build();

    private final int port = FreePorts.take(1).getFirst();

    @TempDir
    Path directory;

    @AutoClose
    private TestingSites sites;

    @BeforeEach
    void open() {
        sites = new TestingSites(directory);
    }

    private static String withDomain(String domain) {
        return """
                jetstream { store_dir: "@STORE@", domain: %s }
                accounts { A { jetstream: enabled, users: [{user: a, password: p}] }, SYS { users: [{user: sys, password: p}] } }
                system_account: SYS
                """.formatted(domain);
    }

    private String listener() {
        return "leafnodes { listen: \"127.0.0.1:%d\", no_advertise: true, authorization { timeout: 5 } }\n"
                .formatted(port);
    }

    private static String remote(String user, int to, String more) {
        return "leafnodes { remotes: [{url: \"nats://%s:p@127.0.0.1:%d\", first_info_timeout: 10s, %s}] }\n"
                .formatted(user, to, more);
    }

    private static TestingProgram other(TestingProgram program) {
        return program == OURS ? REFERENCE : OURS;
    }

    /** Makes stream {@code name} at the origin, and a mirror and a source of it on the other side. */
    private static void copy(String name, String domain, Connection origin, Connection target) throws Exception {
        origin.jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name(name)
                        .subjects(name + ".*")
                        .build());
        JetStreamManagement there = target.jetStreamManagement();
        there.addStream(StreamConfiguration.builder()
                .name(name + "M")
                .mirror(Mirror.builder().name(name).domain(domain).build())
                .build());
        there.addStream(StreamConfiguration.builder()
                .name(name + "S")
                .sources(Source.builder().name(name).domain(domain).build())
                .build());
    }

    private static long stored(Connection at, String stream) throws Exception {
        return at.jetStreamManagement(POLLED)
                .getStreamInfo(stream)
                .getStreamState()
                .getMsgCount();
    }

    private static void assertCopied(Connection at, String stream, String subjects, int count) throws Exception {
        await(count + " messages in " + stream, () -> stored(at, stream) == count);
        Subscription all = at.jetStream(PATIENT)
                .subscribe(
                        null,
                        PushSubscribeOptions.builder().stream(stream)
                                .ordered(true)
                                .build());
        for (int i = 0; i < count; i++) {
            Message message = all.nextMessage(PATIENCE);
            assertThat(message.getSubject() + " " + new String(message.getData(), StandardCharsets.UTF_8))
                    .isEqualTo(subjects + "." + i % 3 + " " + i);
        }
    }

    @ParameterizedTest
    @EnumSource
    void copiesEveryMessageOnceAndInOrderOverALinkThatIsCut(TestingProgram asHub) throws Exception {
        TestingLink link = sites.keep(new TestingLink(port, 0));
        TestingNodeProcess hubNode = sites.start(asHub, "hub", withDomain("hub") + listener());
        Connection hub = sites.connect(hubNode, "a");
        Connection edge = sites.connect(
                sites.start(other(asHub), "edge", withDomain("edge") + remote("a", link.port(), "account: A")), "a");
        settle(hub, edge);
        settle(edge, hub);
        assertDomainsApart(hub, "hub", edge, "edge");
        assertDomainsApart(edge, "edge", hub, "hub");
        copy("UP", "edge", edge, hub);
        copy("DOWN", "hub", hub, edge);

        int count = 3000;
        List<CompletableFuture<?>> acks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            acks.add(edge.jetStream().publishAsync("UP." + i % 3, bytes(Integer.toString(i))));
            acks.add(hub.jetStream().publishAsync("DOWN." + i % 3, bytes(Integer.toString(i))));
            if (i == count / 6) {
                await("a flow both ways", () -> stored(hub, "UPM") > 0 && stored(edge, "DOWNM") > 0);
            } else if (i == count / 3) {
                link.cut();
                awaitLinks(hubNode, 0);
            } else if (i == count * 2 / 3) {
                link.restore();
            }
        }
        CompletableFuture.allOf(acks.toArray(CompletableFuture<?>[]::new)).get(60, TimeUnit.SECONDS);

        for (String kind : List.of("M", "S")) {
            assertCopied(hub, "UP" + kind, "UP", count);
            assertCopied(edge, "DOWN" + kind, "DOWN", count);
        }
    }

    @Test
    void aClusterKeepsCopyingWhenTheNodeWithTheLinkIsKilled() throws Exception {
        List<Integer> ports = FreePorts.take(6);
        String routes = IntStream.range(0, 3)
                .mapToObj(i -> "\"nats://127.0.0.1:" + ports.get(i) + "\"")
                .collect(Collectors.joining(","));
        List<TestingNodeProcess> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(sites.start(
                    OURS, "hub" + i, withDomain("hub") + """
         cluster { name: HUB, listen: "127.0.0.1:%d", routes: [%s] }
         leafnodes { listen: "127.0.0.1:%d", authorization { timeout: 5 } }
         """.formatted(ports.get(i), routes, ports.get(3 + i))));
        }
        nodes.forEach(TestingNodeProcess::awaitReady);
        // The edge knows one node, and learns the others from it.
        String remote = remote("a", ports.get(3), "account: A");
        Connection edge = sites.connect(sites.start(REFERENCE, "edge", withDomain("edge") + remote), "a");
        Connection hub = sites.connect(nodes.get(2), "a");
        edge.jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("UP")
                        .subjects("UP.*")
                        .build());
        StreamConfiguration mirror = StreamConfiguration.builder()
                .name("UPM")
                .replicas(3)
                .mirror(Mirror.builder().name("UP").domain("edge").build())
                .build();
        hub.jetStreamManagement(PATIENT).addStream(mirror);
        settle(edge, hub);
        assertDomainsApart(hub, "hub", edge, "edge");

        int count = 600;
        for (int i = 0; i < count; i++) {
            edge.jetStream().publish("UP." + i % 3, bytes(Integer.toString(i)));
            if (i == count / 2) {
                await("a flow", () -> stored(hub, "UPM") > 0);
                nodes.getFirst().close();
            }
        }

        assertCopied(hub, "UPM", "UP", count);
    }

    private static void assertDomainsApart(Connection owner, String domain, Connection visitor, String visitorsDomain)
            throws Exception {
        owner.keyValueManagement()
                .create(KeyValueConfiguration.builder().name(domain).build());
        visitor.keyValue(domain, KeyValueOptions.builder().jsDomain(domain).build())
                .put("k", "v");
        visitor.publish("$KV." + domain + ".k", bytes("must not cross"));
        visitor.publish("$JS.API.STREAM.DELETE.KV_" + domain, "nowhere", null);
        settle(visitor, owner);

        assertThat(owner.keyValue(domain).get("k").getValueAsString()).isEqualTo("v");
        assertThat(visitor.keyValue(
                                domain,
                                KeyValueOptions.builder().jsDomain(domain).build())
                        .get("k")
                        .getValueAsString())
                .isEqualTo("v");
        assertThat(visitor.jetStreamManagement().getAccountStatistics().getDomain())
                .isEqualTo(visitorsDomain);
    }

    /** nats-server gives up after 6 s without a PONG. Our backlog takes longer; its own has one long message. */
    @ParameterizedTest
    @EnumSource
    void aBacklogCrossesALinkOf50KilobitsWithoutAReconnect(TestingProgram asOrigin) throws Exception {
        TestingLink link = sites.keep(new TestingLink(port, SLOW_BYTES_PER_SECOND));
        String pings = "ping_interval: 1s\nping_max: 5\n";
        TestingNodeProcess hubNode = sites.start(asOrigin, "hub", withDomain("hub") + listener() + pings);
        TestingNodeProcess edgeNode = sites.start(
                other(asOrigin),
                "edge",
                withDomain("edge") + remote("a", link.port(), "account: A, compression: off") + pings);
        Connection hub = sites.connect(hubNode, "a");
        Connection edge = sites.connect(edgeNode, "a");
        hub.jetStreamManagement()
                .addStream(StreamConfiguration.builder().name("BIG").build());
        int count = asOrigin == OURS ? 80 : 5;
        for (int i = 0; i < count; i++) {
            hub.jetStream().publish("BIG", new byte[asOrigin == REFERENCE && i == 0 ? 3 * SLOW_BYTES_PER_SECOND : 600]);
        }
        settle(edge, hub);
        edge.jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("COPY")
                        .mirror(Mirror.builder().name("BIG").domain("hub").build())
                        .build());

        await("the backlog", () -> stored(edge, "COPY") == count);
        assertThat(hubNode.log() + edgeNode.log()).doesNotContain("Leafnode connection closed");
    }

    /** Each message waits 2 to 3 s for the rate limit, which is longer than a mirror waits for a heartbeat. */
    @Test
    void largeMessagesCrossARateLimitedLinkOnce() throws Exception {
        String limited = withDomain("hub").replace("A {", "A { rate_limits { bytes: 100000 },");
        Connection hub = sites.connect(sites.start(OURS, "hub", limited + listener()), "a");
        TestingNodeProcess edgeNode =
                sites.start(REFERENCE, "edge", withDomain("edge") + remote("a", port, "account: A"));
        Connection edge = sites.connect(edgeNode, "a");
        request(edge, "$JS.API.STREAM.CREATE.BIG", "{'name':'BIG'}");
        for (int i = 0; i < 2; i++) {
            edge.jetStream().publish("BIG", new byte[300_000]);
        }
        settle(hub, edge);

        request(
                hub,
                "$JS.API.STREAM.CREATE.M",
                "{'name':'M','mirror':{'name':'BIG','external':{'api':'$JS.edge.API'}}}");

        await("the backlog", () -> stored(hub, "M") == 2);
        assertThat(edgeNode.json("leafz").at("/leafs/0/out_bytes").asLong()).isBetween(600_000L, 700_000L);
    }

    /** LEA-05, with an account that has no JetStream of its own, and the refusal of an extension. */
    @Test
    void reachesADomainAgainAfterRestartsAndRefusesToExtendOne() throws Exception {
        String hubText = withDomain("hub").replace("SYS {", "B { users: [{user: b, password: p}] }, SYS {") + listener()
                + "default_js_domain { B: edge }";
        String edgeText = withDomain("edge") + remote("b", port, "account: A");
        TestingNodeProcess hub = sites.start(OURS, "hub", hubText);
        TestingNodeProcess edge = sites.start(REFERENCE, "edge", edgeText);
        Connection before = sites.connect(hub, "b");
        settle(before, sites.connect(edge, "a"));
        before.jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("WQ")
                        .retentionPolicy(RetentionPolicy.WorkQueue)
                        .build());

        edge.terminate();
        edge.awaitExit();
        Connection there = sites.connect(sites.start(REFERENCE, "edge", edgeText), "a");
        hub.close();
        String refusal = "extending a JetStream domain over a leaf link is not available";
        Connection after = sites.connect(sites.start(OURS, "hub", hubText).allowError(refusal), "b");
        settle(after, there);

        assertThat(after.jetStream().publish("WQ", bytes("job")).getDomain()).isEqualTo("edge");
        sites.start(REFERENCE, "twin", withDomain("hub") + remote("sys", port, "account: SYS"))
                .awaitLog(refusal);
    }

    private static Message request(Connection at, String subject, String json) throws Exception {
        return at.request(subject, bytes(json.replace('\'', '"')), PATIENCE);
    }

    private static void createConsumer(Connection at, String stream, String name, String more) throws Exception {
        Message made = request(
                at,
                "$JS.API.CONSUMER.CREATE." + stream + "." + name,
                "{'stream_name':'%s','config':{'durable_name':'%s',%s}}".formatted(stream, name, more));
        assertThat(new String(made.getData(), StandardCharsets.UTF_8)).doesNotContain("err_code");
    }

    private static Subscription pull(Connection at, String consumer, String body) {
        Subscription inbox = at.subscribe(at.createInbox());
        at.publish("$JS.API.CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), bytes(body));
        return inbox;
    }

    @Test
    void anAckInAnotherDomainLeavesAJobOfTheSameNamesAlone() throws Exception {
        Connection hub = sites.connect(sites.start(OURS, "hub", withDomain("hub") + listener()), "a");
        Connection edge = sites.connect(
                sites.start(REFERENCE, "edge", withDomain("edge") + remote("a", port, "account: A")), "a");
        request(hub, "$JS.API.STREAM.CREATE.JOBS", "{'name':'JOBS','subjects':['h'],'retention':'workqueue'}");
        request(edge, "$JS.API.STREAM.CREATE.JOBS", "{'name':'JOBS','subjects':['e'],'retention':'workqueue'}");
        createConsumer(hub, "JOBS", "c", "'ack_policy':'explicit'");
        createConsumer(edge, "JOBS", "c", "'ack_policy':'explicit'");
        settle(edge, hub);

        // The hub reads the first job's time from the store, and remembers those of the others.
        for (String answer : List.of("+ACK", "+ACK", "+TERM")) {
            request(hub, "h", "job");
            request(edge, "e", "job");
            Message own = pull(hub, "JOBS.c", "1").nextMessage(PATIENCE);
            request(edge, pull(edge, "JOBS.c", "1").nextMessage(PATIENCE).getReplyTo(), answer);
            settle(edge, hub);

            assertThat(hub.jetStreamManagement().getConsumerInfo("JOBS", "c").getNumAckPending())
                    .isOne();
            request(edge, own.getReplyTo(), answer);
            await("the hub's own ack", () -> stored(hub, "JOBS") == 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMappedMessageFromALinkReachesAQueueGroup(TestingProgram asHub) throws Exception {
        String mapping = withDomain("hub").replace("A {", "A { mappings { old: new },");
        Connection hub = sites.connect(sites.start(asHub, "hub", mapping + listener()), "a");
        Connection edge = sites.connect(
                sites.start(REFERENCE, "edge", withDomain("edge") + remote("a", port, "account: A")), "a");
        Subscription one = hub.subscribe("new", "q");
        Subscription two = hub.subscribe("new", "q");
        settle(edge, hub);
        // The first probe may have been part of the link's initial interest, which has no order.
        settle(edge, hub);

        edge.publish("old", bytes("m"));
        settle(edge, hub);

        assertThat(one.getPendingMessageCount() + two.getPendingMessageCount()).isOne();
    }

    @Test
    void aConsumerGoesOnBehindAMessageThatAClientOrLinkIsDenied() throws Exception {
        String users = withDomain("hub")
                .replace(
                        "{user: a,", "{user: n, password: p, permissions { subscribe { deny: s.hidden } }}, {user: a,");
        TestingNodeProcess node = sites.start(OURS, "hub", users + listener());
        Connection hub = sites.connect(node, "n");
        Connection edge = sites.connect(
                sites.start(REFERENCE, "edge", withDomain("edge") + remote("n", port, "account: A")), "a");
        request(hub, "$JS.API.STREAM.CREATE.S", "{'name':'S','subjects':['s.*']}");
        for (String subject : List.of("s.a", "s.hidden", "s.b")) {
            request(hub, subject, "");
        }

        createConsumer(hub, "S", "c", "'ack_policy':'explicit'");
        Subscription pulled = pull(hub, "S.c", "{\"batch\":3,\"no_wait\":true}");
        assertThat(pulled.nextMessage(PATIENCE).getSubject()).isEqualTo("s.a");
        assertThat(pulled.nextMessage(PATIENCE).getSubject()).isEqualTo("s.b");
        assertThat(pulled.nextMessage(PATIENCE).isStatusMessage()).isTrue();
        assertThat(hub.jetStreamManagement().getConsumerInfo("S", "c").getNumAckPending())
                .isEqualTo(3);

        Subscription pushed = edge.subscribe("push");
        createConsumer(hub, "S", "p", "'ack_policy':'none','deliver_subject':'push'");
        assertThat(pushed.nextMessage(PATIENCE).getReplyTo()).startsWith("$JS.ACK.S.p.1.1.1.");
        assertThat(pushed.nextMessage(PATIENCE).getReplyTo()).startsWith("$JS.ACK.S.p.1.3.2.");
    }

    @ParameterizedTest
    @EnumSource
    void aMessageThatASourceEnlargedLeavesTheLinkOpen(TestingProgram asEdge) throws Exception {
        TestingNodeProcess node = sites.start(OURS, "hub", withDomain("hub") + listener());
        Connection hub = sites.connect(node, "a");
        Connection edge =
                sites.connect(sites.start(asEdge, "edge", withDomain("edge") + remote("a", port, "account: A")), "a");
        request(hub, "$JS.API.STREAM.CREATE.S", "{'name':'S'}");
        request(hub, "$JS.API.STREAM.CREATE.ALL", "{'name':'ALL','sources':[{'name':'S'}]}");
        request(hub, "S", "x".repeat(1 << 20));
        settle(edge, hub);

        request(
                edge,
                "$JS.API.STREAM.CREATE.M",
                "{'name':'M','mirror':{'name':'ALL','external':{'api':'$JS.hub.API'}}}");

        if (asEdge == OURS) {
            await("the copy", () -> stored(edge, "M") == 1);
        } else {
            node.awaitLog("max_payload of 1048576 bytes are not sent");
        }
        settle(hub, edge);
        assertThat(node.log()).doesNotContain("Leafnode connection closed");
    }
}
