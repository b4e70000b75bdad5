package io.penstock.controlplane.clients.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.testkit.ServerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control plane's connections to a real node. */
@Tag("e2e")
class NatsBrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void aCallGetsItsAnswerThoughItsConnectionIsReplacedMeanwhile(@TempDir Path folder) throws Exception {
        try (ServerProcess node = ServerProcess.start(RealBrokerResource.executable(), folder, "")) {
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
        try (ServerProcess node = ServerProcess.start(RealBrokerResource.executable(), folder, "")) {
            AtomicInteger issued = new AtomicInteger();
            NatsBroker broker = NodeAccess.broker(node.url(), Clock.systemUTC(), issued);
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

    @Test
    void theFirstMessageOfAConnectionIsCheckedAgainstTheAccountsLimit() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> announceTheLimitLate(node));
            NatsBroker broker = NodeAccess.broker(
                    "nats://127.0.0.1:" + node.getLocalPort(), Clock.systemUTC(), new AtomicInteger());
            Messaging messaging = new NatsMessaging(broker, new ObjectMapper(), Clock.systemUTC());
            Messaging.Outgoing large = new Messaging.Outgoing("a", Map.of("Unit", List.of("bar")), new byte[1024]);
            try {
                for (ThrowingCallable call : List.<ThrowingCallable>of(
                        () -> messaging.publish("one", large),
                        () -> messaging.store("two", large),
                        () -> messaging.request("three", large, Duration.ofSeconds(1)),
                        () -> broker.request("four", "a", new byte[1025]))) {
                    assertThatThrownBy(call).hasMessageContaining("the broker takes at most 1024");
                }
            } finally {
                broker.closeAll();
            }
        }
    }

    /** Plays a node whose second INFO arrives as late as it can: just before the second PONG. */
    private static void announceTheLimitLate(ServerSocket node) {
        String info = "INFO {\"version\":\"2.15.3\",\"proto\":1,\"headers\":true,\"max_payload\":%d}\r\n";
        try (Socket client = node.accept()) {
            Thread.startVirtualThread(() -> announceTheLimitLate(node));
            client.getOutputStream().write(info.formatted(1 << 20).getBytes(UTF_8));
            BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            int pings = 0;
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.equals("PING")) {
                    client.getOutputStream()
                            .write(((++pings == 2 ? info.formatted(1024) : "") + "PONG\r\n").getBytes(UTF_8));
                }
            }
        } catch (IOException _) {
            // The test has closed the listener or the connection.
        }
    }

    private static CompletableFuture<Broker.Reply> ask(Broker broker) {
        return CompletableFuture.supplyAsync(
                () -> broker.request("acct", "ask", new byte[0]), Thread::startVirtualThread);
    }

    /** Its clock is so far ahead that every credential is near its end. */
    private static NatsBroker renewingAtEachCall(String url) {
        return NodeAccess.broker(url, Clock.offset(Clock.systemUTC(), Duration.ofMinutes(10)), new AtomicInteger());
    }
}
