package io.penstock.broker.tracing;

import static io.penstock.broker.tracing.TestingTracer.DEST;
import static io.penstock.broker.tracing.TestingTracer.JSON;
import static io.penstock.broker.tracing.TestingTracer.PARENT;
import static io.penstock.broker.tracing.TestingTracer.client;
import static io.penstock.broker.tracing.TestingTracer.publish;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What tracing refuses to do, beyond the rules of nats-server. */
class TraceBoundsTest {
    @AutoClose
    private static TestingBroker node;

    private static Account global;

    @BeforeAll
    static void start() throws Exception {
        node = TestingBroker.node(AuthConfig.OPEN, "one");
        global = node.broker().accounts().find(AuthConfig.GLOBAL_ACCOUNT);
    }

    @Test
    void anEventIsCutButEveryReceiverGetsTheMessage() throws Exception {
        String[] many = Collections.nCopies(200, "wide").toArray(String[]::new);
        try (TestingWire receiver = client(node.port(), "", "n".repeat(2000), many);
                TestingWire events = client(node.port(), "", "t", "tr");
                TestingWire from = client(node.port(), "", "p")) {
            publish(from, "wide", "Large: " + "x".repeat(TraceHeaders.MAX_SHOWN_BYTES), DEST);

            String text = events.message().payload();
            JsonNode event = JSON.readTree(text);

            assertThat(text.length()).isBetween(TraceEvent.MAX_STEP_BYTES - 4096, TraceEvent.MAX_STEP_BYTES + 1024);
            assertThat(event.path("truncated").asBoolean()).isTrue();
            assertThat(event.at("/request/header").has("Large")).isFalse();
            for (String subject : many) {
                assertThat(receiver.message().subject()).isEqualTo(subject);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"_INBOX._penstock.a", "$JS.API.STREAM.DELETE.S", "$SYS.REQ.USER.AUTH", "$NRG.x"})
    void theSubjectsOfServerAndControlPlaneAreNoDestination(String subject) throws Exception {
        try (TestingWire from = client(node.port(), "", "p")) {
            publish(from, "x", "Nats-Trace-Dest: " + subject);
            assertThat(from.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"" + subject + "\"'");
        }
    }

    @Test
    void theHeadersOfAStoredMessageStartNoTraceOnAnotherNode() throws Exception {
        try (TestingBroker other = TestingBroker.node(AuthConfig.OPEN, "two", node);
                TestingWire receiver = client(other.port(), "", "r", "tr", "delivery")) {
            TestingSide.await(() -> global.hasInterest("delivery"));
            byte[] headers =
                    ("NATS/1.0\r\n" + DEST + "\r\nNats-Trace-Hop: 1\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
            InternalClient stream = global.internalClient(ConnectionKind.JETSTREAM);

            stream.publish("delivery", null, headers, new byte[0]);
            stream.publish("delivery", null, headers, new byte[0]);
            stream.flush();

            assertThat(receiver.message().subject()).isEqualTo("delivery");
            assertThat(receiver.message().subject()).isEqualTo("delivery");
        }
    }

    @Test
    void aMessageThatSamplingPassesOverIsMarked() throws Exception {
        global.updateTraceSampling(new TraceSampling("sampled", 50));
        try (TestingWire receiver = client(node.port(), "", "r", "sampled", "work");
                TestingWire from = client(node.port(), "", "p")) {
            int traced = 0;
            for (int i = 0; i < 100; i++) {
                publish(from, "work", PARENT.replace("traceparent", "TraceParent"));
                if (!receiver.message().headers().contains("Nats-Trace-Dest: trace disabled")) {
                    assertThat(receiver.message().subject()).isEqualTo("sampled");
                    traced++;
                }
            }
            assertThat(traced).isBetween(10, 90);
        } finally {
            global.updateTraceSampling(null);
        }
    }
}
