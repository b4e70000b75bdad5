package io.penstock.broker.tracing;

import static io.penstock.broker.tracing.TestingTracer.DEST;
import static io.penstock.broker.tracing.TestingTracer.JSON;
import static io.penstock.broker.tracing.TestingTracer.ONLY;
import static io.penstock.broker.tracing.TestingTracer.PARENT;
import static io.penstock.broker.tracing.TestingTracer.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.compression.SnappyFrameDecoder;
import io.penstock.broker.Account;
import io.penstock.broker.auth.AccountConfig;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthorizationConfig;
import io.penstock.broker.auth.PermissionsConfig;
import io.penstock.broker.auth.UserConfig;
import io.penstock.broker.sharing.ExportConfig;
import io.penstock.broker.sharing.ImportConfig;
import io.penstock.broker.sharing.MappingConfig;
import io.penstock.broker.sharing.ShareKind;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingWire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Traces on two nodes in this process. Account B allows tracing into its service and its import, and C does not. */
class MessageTracingTest {
    private static final List<AutoCloseable> OPEN = new ArrayList<>();

    private static TestingTracer tracer;
    private static TestingWire publisher;
    private static TestingWire restricted;
    private static List<TestingWire> inA;
    private static List<TestingWire> inB;
    private static List<TestingWire> inC;

    @BeforeAll
    static void start() throws Exception {
        PermissionsConfig denials =
                new PermissionsConfig(List.of(), List.of("denied"), List.of(), List.of("w.secret"), null);
        AccountConfig a = new AccountConfig(
                "A",
                null,
                List.of(user("A", null), user("r", denials)),
                List.of(export(ShareKind.STREAM, "ev", false)),
                List.of(
                        new ImportConfig(ShareKind.SERVICE, "B", "svc", "open", null, false, false),
                        new ImportConfig(ShareKind.SERVICE, "C", "svc", "shut", null, false, false)),
                List.of(new MappingConfig("m", List.of(new MappingConfig.Destination("foo", 100, null)))),
                AccountConfig.Limits.UNLIMITED,
                null,
                null,
                new TraceSampling("acct", 100));
        AuthConfig config = new AuthConfig(
                AuthorizationConfig.NONE,
                List.of(a, partner("B", true), partner("C", false)),
                List.of(),
                null,
                null,
                false,
                null);
        TestingBroker one = TestingBroker.node(config, "s1");
        TestingBroker two = TestingBroker.node(config, "s2", one);
        OPEN.addAll(List.of(one, two));
        tracer = new TestingTracer(client(one, "A", "t", "tr", "acct"));
        publisher = client(one, "A", "p", "echo");
        restricted = client(one, "r", "r", "w.*");
        inA = List.of(client(one, "A", "a1", "foo"), client(two, "A", "a2", "foo", "far g"));
        inB = List.of(client(one, "B", "b1", "B.ev", "svc"), client(two, "B", "b2", "svc"));
        inC = List.of(client(one, "C", "c1", "C.ev", "svc"), client(two, "C", "c2", "svc"));
        for (List<TestingWire> account : List.of(inB, inC, inA)) {
            TestingTracer.awaitInterest(account.getLast(), account.getFirst());
            TestingTracer.awaitInterest(account.getFirst(), account.getLast());
        }
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable open : OPEN.reversed()) {
            open.close();
        }
    }

    private static UserConfig user(String name, PermissionsConfig permissions) {
        return new UserConfig(name, null, null, permissions, List.of(), false);
    }

    private static ExportConfig export(ShareKind kind, String subject, boolean traced) {
        return new ExportConfig(kind, subject, List.of(), ExportConfig.ResponseType.SINGLETON, null, null, 0, traced);
    }

    private static AccountConfig partner(String name, boolean traced) {
        return new AccountConfig(
                name,
                null,
                List.of(user(name, null)),
                List.of(export(ShareKind.SERVICE, "svc", traced)),
                List.of(new ImportConfig(ShareKind.STREAM, "A", "ev", null, name, false, traced)),
                List.of(),
                AccountConfig.Limits.UNLIMITED,
                null,
                null);
    }

    private static TestingWire client(TestingBroker node, String user, String name, String... subscriptions)
            throws IOException {
        TestingWire wire = TestingTracer.client(node.port(), user, name, subscriptions);
        OPEN.add(wire);
        return wire;
    }

    private static void assertQuiet(List<TestingWire> clients) throws IOException {
        for (TestingWire client : clients) {
            assertThat(client.isQuiet()).isTrue();
        }
    }

    @Test
    void followsMappingsRoutesAndQueueGroups() throws Exception {
        String[] steps = {
            "s1 in acc=A kind=0 name=p subj=m",
            "s1 sm to=foo",
            "s1 eg kind=0 name=a1 sub=foo",
            "s1 eg hop=1 kind=1 name=s2",
            "s2 in acc=A kind=1 name=s1 subj=foo",
            "s2 eg kind=0 name=a2 sub=foo"
        };
        assertThat(tracer.trace(publisher, "m", DEST, ONLY)).containsExactlyInAnyOrder(steps);
        assertThat(tracer.trace(publisher, "far", DEST, ONLY)).contains("s2 eg kind=0 name=a2 queue=g sub=far");
        assertQuiet(inA);
        assertThat(tracer.trace(publisher, "m", DEST)).containsExactlyInAnyOrder(steps);
        assertThat(inA.getFirst().message().headers()).isEqualTo("NATS/1.0\r\n" + DEST + "\r\n\r\n");
        assertThat(inA.getLast().message().headers())
                .isEqualTo("NATS/1.0\r\n" + DEST + "\r\nNats-Trace-Hop: 1\r\n\r\n");
    }

    @Test
    void saysWhyAMessageIsNotDelivered() throws Exception {
        assertThat(tracer.trace(publisher, "echo", DEST))
                .endsWith("s1 eg error=Not delivered because of no echo kind=0 name=p sub=echo");
        assertThat(tracer.trace(publisher, "w.secret", DEST))
                .endsWith("s1 eg error=Not delivered because subscription denies this subject kind=0 name=r sub=w.*");
        String violation = "Permissions Violation for Publish to \"denied\"";
        assertThat(tracer.trace(restricted, "denied", DEST))
                .containsExactly("s1 in acc=A error=" + violation + " kind=0 name=r subj=denied");
        assertThat(restricted.next()).isEqualTo("-ERR '" + violation + "'");
        publish(restricted, "echo", "Nats-Trace-Dest: denied");
        assertThat(restricted.next()).isEqualTo("-ERR '" + violation + "'");
    }

    @Test
    void anImporterShowsItsClientsOnlyIfItAllowsTracing() throws Exception {
        String[] steps = {
            "s1 in acc=A kind=0 name=p subj=ev",
            "s1 se acc=B to=B.ev",
            "s1 eg acc=B kind=0 name=b1 sub=ev",
            "s1 se acc=C to=C.ev"
        };
        assertThat(tracer.trace(publisher, "ev", DEST, ONLY)).containsExactlyInAnyOrder(steps);
        assertQuiet(List.of(inB.getFirst(), inC.getFirst()));
        assertThat(tracer.trace(publisher, "ev", DEST)).containsExactlyInAnyOrder(steps);
        assertThat(inB.getFirst().message().subject()).isEqualTo("B.ev");
        assertThat(inC.getFirst().message().subject()).isEqualTo("C.ev");
    }

    @Test
    void aServiceThatAllowsTracingIsFollowedOnAllNodes() throws Exception {
        String[] steps = {
            "s1 in acc=A kind=0 name=p subj=open", "s1 si acc=B from=open to=svc", "s1 eg acc=B kind=0 name=b1 sub=svc",
            "s1 eg hop=1 kind=1 name=s2", "s2 in acc=B kind=1 name=s1 subj=svc", "s2 eg kind=0 name=b2 sub=svc"
        };
        assertThat(tracer.trace(publisher, "open inbox", DEST, ONLY)).containsExactlyInAnyOrder(steps);
        assertQuiet(inB);
        // Beside the account's destination, the header that stops delivery has no effect.
        assertThat(tracer.trace(publisher, "open inbox", PARENT, ONLY)).containsExactlyInAnyOrder(steps);
        for (TestingWire responder : inB) {
            assertThat(responder.message().headers()).contains("Nats-Trace-Dest: _R_.");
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
    void aTraceOnlyRequestReachesNoServiceOfTheServer() throws Exception {
        BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
        Account account = ((TestingBroker) OPEN.getFirst()).broker().accounts().find("A");
        account.subscribeLocal("own", null, message -> sizes.add(message.headersLength()) ? 1 : 0);
        tracer.trace(publisher, "own", DEST, ONLY);
        assertThat(sizes).isEmpty();
        tracer.trace(publisher, "own", DEST);
        assertThat(sizes).hasSize(1);
    }

    @Test
    void compressesWithSnappyOnRequest() throws Exception {
        publish(publisher, "none", DEST, "Accept-Encoding: gzip, S2");
        TestingWire.Message event = tracer.events().message();
        assertThat(event.headers()).contains("Content-Encoding: snappy");
        EmbeddedChannel decoder = new EmbeddedChannel(new SnappyFrameDecoder(true));
        decoder.writeInbound(Unpooled.copiedBuffer(event.payload(), StandardCharsets.ISO_8859_1));
        ByteBuf plain = decoder.readInbound();
        assertThat(JSON.readTree(plain.toString(StandardCharsets.UTF_8))
                        .at("/events/0/subj")
                        .asText())
                .isEqualTo("none");
        plain.release();
    }
}
