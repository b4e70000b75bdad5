package io.penstock.controlplane.clients.broker;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.support.problem.ProblemException;
import io.penstock.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes, requests and tails on a real node. */
@Tag("e2e")
class NatsMessagingTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static ServerProcess node;
    private static NodeAccess access;
    private static Messaging messaging;

    @BeforeAll
    static void startNode(@TempDir Path folder) throws Exception {
        node = ServerProcess.start(
                RealBrokerResource.executable(), folder, "jetstream { store_dir: \"" + folder.resolve("js") + "\" }");
        access = new NodeAccess(node.url());
        messaging = new NatsMessaging(access.broker(), new ObjectMapper(), Clock.systemUTC());
    }

    @AfterAll
    static void stopNode() throws Exception {
        access.close();
        node.close();
    }

    @Test
    void everyTailGetsAMessageWithItsHeadersUntilItIsClosed() throws InterruptedException {
        BlockingQueue<RawMessage> received = new LinkedBlockingQueue<>();
        Messaging.Receiver receiver = (_, _, _, message) -> received.add(message.get());
        Messaging.Feed first = messaging.subscribe("acct", "tail.*", receiver);
        try (first;
                Messaging.Feed second = messaging.subscribe("acct", "tail.*", receiver)) {
            messaging.publish("acct", message("tail.a", "hello"));

            for (Messaging.Feed feed : List.of(first, second)) {
                RawMessage got = received.poll(60, TimeUnit.SECONDS);
                assertThat(got.subject()).isEqualTo("tail.a");
                assertThat(got.payload()).asString(UTF_8).isEqualTo("hello");
                assertThat(Messages.headers(got.headers())).isEqualTo(Map.of("City", List.of("Łódź", "Köln")));
                assertThat(feed.isBroken()).isFalse();
            }
        }
        assertThat(first.isBroken()).isTrue();
    }

    @Test
    void storingGivesTheAcknowledgementTheRefusalOrNothing() {
        access.jetStream().call("acct", "STREAM.CREATE.S", json("name:'S',subjects:['s'],max_msg_size:100"));

        assertThat(messaging
                        .store("acct", message("s", "x"))
                        .orElseThrow()
                        .path("seq")
                        .asInt())
                .isOne();
        assertThat(refusal(() -> messaging.store("acct", message("s", "x".repeat(100)))))
                .isEqualTo("BROKER_REJECTED");
        assertThat(messaging.store("acct", message("nobody", "x"))).isEmpty();
    }

    @Test
    void aRequestIsAnsweredUnheardOrLate() {
        assertThat(messaging.request("acct", message("$JS.API.INFO", ""), PATIENCE))
                .isInstanceOfSatisfying(
                        Messaging.Answer.Replied.class,
                        answer -> assertThat(answer.reply().payload())
                                .asString(UTF_8)
                                .startsWith("{")
                                .contains("account_info_response"));
        assertThat(messaging.request("acct", message("nobody", ""), PATIENCE))
                .isInstanceOf(Messaging.Answer.NoResponders.class);
        try (Messaging.Feed _ = messaging.subscribe("acct", "silent", (_, _, _, _) -> {})) {
            assertThat(messaging.request("acct", message("silent", ""), Duration.ofMillis(1)))
                    .isInstanceOf(Messaging.Answer.TimedOut.class);
        }
    }

    @Test
    void aMessageMayFillThePayloadLimit() {
        messaging.publish("acct", new Messaging.Outgoing("a", Map.of(), new byte[1 << 20]));

        assertThatThrownBy(() ->
                        messaging.publish("acct", new Messaging.Outgoing("a", Map.of(), new byte[(1 << 20) + 1])))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        refused -> assertThat(NatsBroker.isTooLarge(refused)).isTrue());
    }

    private static Messaging.Outgoing message(String subject, String payload) {
        return new Messaging.Outgoing(subject, Map.of("City", List.of("Łódź", "Köln")), payload.getBytes(UTF_8));
    }
}
