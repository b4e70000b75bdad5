package io.penstock.controlplane.clients.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.claims.TestingNatsServer;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.support.tls.OutgoingTls;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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
            Connection service = Nats.connect(Options.builder()
                    .server(node.url())
                    .connectionTimeout(PATIENCE)
                    .build());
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

    @Test
    void connectionsAndThreadsStayBoundedAndCredentialsAreReused(@TempDir Path folder) throws Exception {
        try (TestingNatsServer node =
                TestingNatsServer.start(RealBrokerResource.executable(), TestingNatsServer.freePort(), folder, "")) {
            AtomicInteger issued = new AtomicInteger();
            NatsBroker broker = broker(node.url(), Clock.systemUTC(), issued);
            int accounts = 2 * ConnectionPool.MAX_CONNECTIONS;
            int threads = ManagementFactory.getThreadMXBean().getThreadCount();
            List<Connection> opened = new ArrayList<>();
            try {
                Connection.Status ofLongCall = broker.withConnection("long", held -> {
                    for (int i = 0; i < 2 * accounts; i++) {
                        broker.withConnection("acct" + i % accounts, opened::add);
                    }
                    return held.getStatus();
                });

                assertThat(ofLongCall).isEqualTo(Connection.Status.CONNECTED);
                assertThat(issued).hasValue(accounts + 1);
                assertThat(ManagementFactory.getThreadMXBean().getThreadCount() - threads)
                        .isLessThan(ConnectionPool.MAX_CONNECTIONS);
                Await.until(
                        PATIENCE,
                        () -> opened.stream()
                                                .filter(one -> one.getStatus() != Connection.Status.CLOSED)
                                                .count()
                                        == ConnectionPool.MAX_CONNECTIONS
                                ? true
                                : null);
            } finally {
                broker.closeAll();
            }
        }
    }

    private static CompletableFuture<Broker.Reply> ask(Broker broker) {
        return CompletableFuture.supplyAsync(
                () -> broker.request("acct", "ask", new byte[0]), Thread::startVirtualThread);
    }

    /** Its clock is so far ahead that every credential is near its end. */
    private static NatsBroker renewingAtEachCall(String url) {
        return broker(url, Clock.offset(Clock.systemUTC(), Duration.ofMinutes(10)), new AtomicInteger());
    }

    @SuppressWarnings("UnnecessaryAssignment") // No container injects here: it would give this clock to everybody.
    private static NatsBroker broker(String url, Clock clock, AtomicInteger issued) {
        NatsBroker broker = new NatsBroker(
                new TestingAccountService(),
                new Ids(Clock.systemUTC()),
                clock,
                account -> List.of(url),
                OutgoingTls.of(Optional.empty()),
                account -> issued.incrementAndGet() > 0);
        // It is asked before each credential.
        // A node without accounts has no management connections.
        broker.inboxPrefix = "_INBOX.";
        return broker;
    }
}
