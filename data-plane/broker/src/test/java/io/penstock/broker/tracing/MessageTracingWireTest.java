package io.penstock.broker.tracing;

import static io.penstock.broker.tracing.TestingTracer.DEST;
import static io.penstock.broker.tracing.TestingTracer.JSON;
import static io.penstock.broker.tracing.TestingTracer.ONLY;
import static io.penstock.broker.tracing.TestingTracer.PARENT;
import static io.penstock.broker.tracing.TestingTracer.awaitInterest;
import static io.penstock.broker.tracing.TestingTracer.publish;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.compression.SnappyFrameDecoder;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.testkit.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The same traces from real nats-servers and from ours: two routed nodes, and one with JetStream. */
@Tag("wire")
@ParameterizedClass
@EnumSource(TestingSide.class)
class MessageTracingWireTest {
    private static final String ACCOUNTS = """
            accounts {
              A {
                users: [{ user: a }, { user: r, permissions: { publish: { deny: [denied, acct] }, subscribe: { deny: w.secret } } }]
                mappings: { m: foo }
                msg_trace: { dest: acct, sampling: 100 }
                exports: [{ stream: "ev.>" }]
                imports: [{ service: { account: B, subject: svc }, to: open }, { service: { account: C, subject: svc }, to: shut }]
                JS
              }
              B {
                users: [{ user: b }]
                mappings: { svc: svc2 }
                exports: [{ service: svc, allow_trace: true }]
                imports: [{ stream: { account: A, subject: "ev.>" }, prefix: b, allow_trace: true }]
              }
              C {
                users: [{ user: c }]
                exports: [{ service: svc }]
                imports: [{ stream: { account: A, subject: "ev.>" }, prefix: c }]
                JS
              }
            }
            """;

    @TempDir
    static Path folder;

    private static final List<AutoCloseable> OPEN = new ArrayList<>();
    private static ServerProcess one;
    private static ServerProcess alone;
    private static TestingTracer tracer;
    private static TestingWire publisher;
    private static TestingWire restricted;
    private static List<TestingWire> inA;
    private static List<TestingWire> inB;
    private static List<TestingWire> inC;

    @Parameter
    TestingSide side;

    @BeforeParameterizedClassInvocation
    static void start(TestingSide side) throws IOException {
        int route = ServerProcess.freePort();
        String node = "cluster { name: c, listen: \"127.0.0.1:%d\", routes: [\"nats://127.0.0.1:" + route + "\"] }\n";
        one = start(side, "s1", node.formatted(route) + ACCOUNTS.replace("JS", ""));
        ServerProcess two = start(side, "s2", node.formatted(ServerProcess.freePort()) + ACCOUNTS.replace("JS", ""));
        alone = start(
                side, "js", "jetstream { store_dir: \"@STORE@\" }\n" + ACCOUNTS.replace("JS", "jetstream: enabled"));
        tracer = new TestingTracer(client(one, "a", "t", "tr", "acct"));
        publisher = client(one, "a", "p", "echo", "inbox");
        restricted = client(one, "r", "r", "w.*");
        inA = List.of(client(one, "a", "a1", "foo", "near g"), client(two, "a", "a2", "foo", "far g"));
        inB = List.of(client(one, "b", "b1", "b.ev.*", "svc2"), client(two, "b", "b2", "b.ev.x", "svc2"));
        inC = List.of(client(one, "c", "c1", "c.ev.>", "svc"), client(two, "c", "c2", "c.ev.x", "svc"));
        for (List<TestingWire> account : List.of(inB, inC, inA)) {
            awaitInterest(account.getLast(), account.getFirst());
            awaitInterest(account.getFirst(), account.getLast());
        }
    }

    private static ServerProcess start(TestingSide side, String name, String config) {
        ServerProcess server = side.start(folder.resolve(side + name), "server_name: " + name + "\n" + config);
        OPEN.add(server);
        return server;
    }

    private static TestingWire client(ServerProcess server, String user, String name, String... subscriptions)
            throws IOException {
        TestingWire wire = TestingTracer.client(server.port(), user, name, subscriptions);
        OPEN.add(wire);
        return wire;
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        for (AutoCloseable open : OPEN.reversed()) {
            open.close();
        }
        OPEN.clear();
    }

    private static void assertQuiet(List<TestingWire> clients) throws IOException {
        for (TestingWire client : clients) {
            assertThat(client.isQuiet()).isTrue();
        }
    }

    @Test
    void anEventShowsServerAndRequest() throws Exception {
        publish(publisher, "none", DEST, "X: 1", "X: 2");

        JsonNode event = JSON.readTree(tracer.events().message().payload());

        assertThat(event.fieldNames()).toIterable().containsExactly("server", "request", "events");
        assertThat(event.at("/server/cluster").asText()).isEqualTo("c");
        assertThat(event.path("request")).isEqualTo(JSON.readTree("""
                {"header": {"Nats-Trace-Dest": ["tr"], "X": ["1", "2"]}, "msgsize": 47}"""));
    }

    @Test
    void followsMappingsAndRoutes() throws Exception {
        String[] steps = {
            "s1 in acc=A kind=0 name=p subj=m",
            "s1 sm to=foo",
            "s1 eg kind=0 name=a1 sub=foo",
            "s1 eg hop=1 kind=1 name=s2",
            "s2 in acc=A kind=1 name=s1 subj=foo",
            "s2 eg kind=0 name=a2 sub=foo"
        };
        assertThat(tracer.trace(publisher, "m", DEST, ONLY)).containsExactlyInAnyOrder(steps);
        assertQuiet(inA);

        assertThat(tracer.trace(publisher, "m", DEST)).containsExactlyInAnyOrder(steps);
        assertThat(inA.getFirst().message().headers()).isEqualTo("NATS/1.0\r\n" + DEST + "\r\n\r\n");
        assertThat(inA.getLast().message().headers())
                .isEqualTo("NATS/1.0\r\n" + DEST + "\r\nNats-Trace-Hop: 1\r\n\r\n");

        // Without a destination the account's is used, and the message is always delivered.
        assertThat(tracer.trace(publisher, "m", PARENT, ONLY)).containsExactlyInAnyOrder(steps);
        for (TestingWire client : inA) {
            assertThat(client.message().payload()).isEqualTo("hi");
        }
    }

    @Test
    void showsTheChosenQueueMember() throws Exception {
        assertThat(tracer.trace(publisher, "near", DEST, ONLY)).endsWith("s1 eg kind=0 name=a1 queue=g sub=near");
        assertThat(tracer.trace(publisher, "far", DEST, ONLY)).contains("s2 eg kind=0 name=a2 queue=g sub=far");
        assertQuiet(inA);
    }

    @Test
    void saysWhyAMessageIsNotDelivered() throws Exception {
        assertThat(tracer.trace(publisher, "echo", DEST))
                .endsWith("s1 eg error=Not delivered because of no echo kind=0 name=p sub=echo");
        assertThat(tracer.trace(publisher, "w.secret", DEST))
                .endsWith("s1 eg error=Not delivered because subscription denies this subject kind=0 name=r sub=w.*");
        assertThat(tracer.trace(restricted, "denied", DEST))
                .containsExactly(
                        "s1 in acc=A error=Permissions Violation for Publish to \"denied\" kind=0 name=r subj=denied");
        assertThat(restricted.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"denied\"'");
        assertThat(tracer.trace(publisher, "none inbox", DEST, ONLY)).hasSize(1);
        assertThat(publisher.message().headers()).startsWith("NATS/1.0 503");
    }

    @Test
    void theDestinationNeedsPublishPermission() throws Exception {
        publish(restricted, "near", "Nats-Trace-Dest: acct");
        assertThat(restricted.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"acct\"'");
        publish(publisher, "near", "Nats-Trace-Dest: _GR_.x");
        assertThat(publisher.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"_GR_.x\"'");
        publish(publisher, "near", "Nats-Trace-Dest: a.*", ONLY);
        assertQuiet(List.of(publisher, tracer.events(), inA.getFirst()));

        publish(restricted, "near", PARENT);
        if (side == TestingSide.REFERENCE) {
            assertThat(restricted.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"acct\"'");
        } else {
            assertThat(inA.getFirst().message().payload()).isEqualTo("hi");
        }
        assertQuiet(List.of(restricted, tracer.events()));
    }

    @Test
    void headersThatAskForNothingChangeNothing() throws Exception {
        for (String header :
                List.of("Nats-Trace-Dest: trace disabled", "nats-trace-dest: tr", "traceparent: 00-a-b-00")) {
            publish(publisher, "near", header, ONLY);
            assertThat(inA.getFirst().message().headers())
                    .isEqualTo("NATS/1.0\r\n" + header + "\r\n" + ONLY + "\r\n\r\n");
        }
        assertQuiet(List.of(publisher, tracer.events()));
    }

    @Test
    void anImporterOfAStreamShowsItsClientsOnlyIfItAllowsTracing() throws Exception {
        assertThat(tracer.trace(publisher, "ev.x", DEST, ONLY))
                .containsExactlyInAnyOrder(
                        "s1 in acc=A kind=0 name=p subj=ev.x",
                        "s1 se acc=B to=b.ev.x",
                        "s1 eg acc=B kind=0 name=b1 sub=ev.*",
                        "s1 se acc=C to=c.ev.x",
                        "s1 eg hop=1 kind=1 name=s2",
                        "s2 in acc=A kind=1 name=s1 subj=ev.x",
                        "s2 se acc=B to=b.ev.x",
                        "s2 eg acc=B kind=0 name=b2 sub=ev.x",
                        "s2 se acc=C to=c.ev.x");
        assertQuiet(inB);
        assertQuiet(inC);

        assertThat(tracer.trace(publisher, "ev.y", DEST)).hasSize(4).noneMatch(step -> step.contains("c1"));
        assertThat(inB.getFirst().message().subject()).isEqualTo("b.ev.y");
        assertThat(inC.getFirst().message().subject()).isEqualTo("c.ev.y");
    }

    @Test
    void aServiceThatAllowsTracingIsFollowedOnAllNodes() throws Exception {
        String[] steps = {
            "s1 in acc=A kind=0 name=p subj=open",
            "s1 si acc=B from=open to=svc2",
            "s1 eg acc=B kind=0 name=b1 sub=svc2",
            "s1 eg hop=1 kind=1 name=s2",
            "s2 in acc=B kind=1 name=s1 subj=svc2",
            "s2 eg kind=0 name=b2 sub=svc2"
        };
        assertThat(tracer.trace(publisher, "open inbox", DEST, ONLY)).containsExactlyInAnyOrder(steps);
        assertQuiet(inB);
        for (String header : List.of(DEST, PARENT)) {
            assertThat(tracer.trace(publisher, "open inbox", header)).containsExactlyInAnyOrder(steps);
            for (TestingWire responder : inB) {
                assertThat(responder.message().headers()).contains("Nats-Trace-Dest: _R_.");
            }
        }
    }

    @Test
    void anyOtherServiceEndsTheTrace() throws Exception {
        String[] steps = {"s1 in acc=A kind=0 name=p subj=shut", "s1 si acc=C from=shut to=svc"};
        assertThat(tracer.trace(publisher, "shut", DEST, ONLY)).containsExactly(steps);
        assertQuiet(inC);
        assertThat(tracer.trace(publisher, "shut", DEST)).containsExactly(steps);
        for (TestingWire responder : inC) {
            assertThat(responder.message().headers()).contains("Nats-Trace-Dest: trace disabled");
        }
    }

    @Test
    void compressesOnRequest() throws Exception {
        publish(publisher, "none", DEST, "Accept-Encoding: gzip");
        TestingWire.Message gzip = tracer.events().message();
        assertThat(gzip.headers()).contains("Content-Encoding: gzip");
        byte[] zipped = gzip.payload().getBytes(StandardCharsets.ISO_8859_1);
        assertThat(JSON.readTree(new GZIPInputStream(new ByteArrayInputStream(zipped)))
                        .has("events"))
                .isTrue();

        publish(publisher, "none", DEST, "Accept-Encoding: s2");
        TestingWire.Message snappy = tracer.events().message();
        assertThat(snappy.headers()).contains("Content-Encoding: snappy");
        EmbeddedChannel decoder = new EmbeddedChannel(new SnappyFrameDecoder(true));
        decoder.writeInbound(Unpooled.copiedBuffer(snappy.payload(), StandardCharsets.ISO_8859_1));
        ByteBuf plain = decoder.readInbound();
        assertThat(JSON.readTree(plain.toString(StandardCharsets.UTF_8)).has("events"))
                .isTrue();
        plain.release();
    }

    private static JsonNode api(String user, String subject, String body) throws IOException {
        try (TestingWire wire = TestingTracer.client(alone.port(), user, "api")) {
            JsonNode reply = JSON.readTree(
                    wire.request("$JS.API.STREAM." + subject, body).payload());
            assertThat(reply.has("error")).as("%s", reply).isFalse();
            return reply;
        }
    }

    private static String storedHeaders(String user, String stream) throws IOException {
        String block = api(user, "MSG.GET." + stream, "{\"seq\":1}")
                .at("/message/hdrs")
                .asText();
        return new String(Base64.getDecoder().decode(block), StandardCharsets.UTF_8);
    }

    @Test
    void streamsReportWhatTheyDoAndStoreNothingThatIsOnlyTraced() throws Exception {
        api("a", "CREATE.S", """
                {"name":"S","subjects":["js.*"],"subject_transform":{"src":"js.*","dest":"t.{{wildcard(1)}}"}}""");
        api("a", "CREATE.I", "{\"name\":\"I\",\"subjects\":[\"int\"],\"retention\":\"interest\"}");
        TestingTracer js = new TestingTracer(client(alone, "a", "t", "tr"));
        TestingWire from = client(alone, "a", "p");

        for (String mode : List.of(ONLY, "X: stored")) {
            assertThat(js.trace(from, "js.a", DEST, mode, "Nats-Msg-Id: 1")).endsWith("js js stream=S subject=t.a");
            assertThat(js.trace(from, "int", DEST, mode)).endsWith("js js nointerest=true stream=I subject=int");
            assertThat(js.trace(from, "js.a", DEST, mode, "Nats-Expected-Stream: Z"))
                    .endsWith("js js error=expected stream does not match stream=S");
        }
        for (String mode : List.of(ONLY, "X: stored")) {
            assertThat(js.trace(from, "js.a", DEST, mode, "Nats-Msg-Id: 1"))
                    .endsWith("js js error=msgid is duplicate stream=S");
        }
        js.trace(from, "$JS.API.STREAM.DELETE.S inbox", DEST, ONLY);

        assertThat(api("a", "INFO.S", "").at("/state/last_seq").asInt()).isEqualTo(1);
        assertThat(storedHeaders("a", "S")).contains("Nats-Trace-Dest: trace disabled", "X: stored");
    }

    @Test
    void theStreamOfAnImporterThatAllowsNoTracingStaysHidden() throws Exception {
        api("c", "CREATE.HIDDEN", "{\"name\":\"HIDDEN\",\"subjects\":[\"c.ev.kept\"]}");
        TestingTracer js = new TestingTracer(client(alone, "a", "t", "tr2"));
        TestingWire from = client(alone, "a", "p");

        for (String mode : List.of(ONLY, "X: stored")) {
            assertThat(js.trace(from, "ev.kept", "Nats-Trace-Dest: tr2", mode))
                    .containsExactly("js in acc=A kind=0 name=p subj=ev.kept", "js se acc=C to=c.ev.kept");
        }

        // The acknowledgement of a later message shows that the first has been stored.
        TestingWire importer = client(alone, "c", "c");
        String ack = importer.request("c.ev.kept", "").payload();
        assertThat(JSON.readTree(ack).path("seq").asInt()).isEqualTo(2);
        assertThat(storedHeaders("c", "HIDDEN")).contains("X: stored");
    }
}
