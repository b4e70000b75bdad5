package io.penstock.controlplane.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.penstock.claims.TestingNatsServer;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.web.Ids;
import io.penstock.support.tls.OutgoingTls;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control plane's connections to a real node. */
@Tag("e2e")
class NatsBrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void aCallGetsItsAnswerThoughItsConnectionIsReplacedMeanwhile(@TempDir Path folder) throws Exception {
        try (TestingNatsServer node =
                TestingNatsServer.start(RealBrokerResource.executable(), TestingNatsServer.freePort(), folder, "")) {
            NatsBroker broker = renewingAtEachCall(node.url());
            Connection service = Nats.connect(node.url());
            try {
                Subscription asked = service.subscribe("ask");
                service.flush(PATIENCE);

                CompletableFuture<Broker.Reply> first = ask(broker);
                Message firstCall = asked.nextMessage(PATIENCE);
                CompletableFuture<Broker.Reply> second = ask(broker);
                Message secondCall = asked.nextMessage(PATIENCE);
                service.publish(firstCall.getReplyTo(), "one".getBytes(UTF_8));
                service.publish(secondCall.getReplyTo(), "two".getBytes(UTF_8));

                assertThat(first.join().data()).asString(UTF_8).isEqualTo("one");
                assertThat(second.join().data()).asString(UTF_8).isEqualTo("two");
            } finally {
                broker.closeAll();
                service.close();
            }
        }
    }

    private static CompletableFuture<Broker.Reply> ask(Broker broker) {
        return CompletableFuture.supplyAsync(
                () -> broker.request("acct", "ask", new byte[0]), Thread::startVirtualThread);
    }

    /** Its clock is so far ahead that every credential is near its end. */
    @SuppressWarnings("UnnecessaryAssignment") // No container injects here: it would give this clock to everybody.
    private static NatsBroker renewingAtEachCall(String url) {
        NatsBroker broker = new NatsBroker();
        broker.clock = Clock.offset(Clock.systemUTC(), Duration.ofMinutes(10));
        broker.ids = new Ids(broker.clock);
        broker.accountService = new TestingAccountService();
        broker.addresses = account -> List.of(url);
        broker.tls = OutgoingTls.of(Optional.empty());
        // A node without accounts has no management connections.
        broker.inboxPrefix = "_INBOX.";
        return broker;
    }
}
