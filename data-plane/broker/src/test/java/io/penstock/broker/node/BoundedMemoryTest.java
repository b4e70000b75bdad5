package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionSnapshot;
import io.penstock.broker.UserLimits;
import io.penstock.broker.memory.MemoryKind;
import io.penstock.broker.memory.MemoryStats;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.ResponsePermission;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.testing.TestingSide;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each thing that a tenant can grow is pushed past its bound, while another account goes on. */
class BoundedMemoryTest {
    private static final int MIB = 1024 * 1024;
    private static final String REFUSED =
            "-ERR 'maximum subscriptions exceeded: the account holds most of the memory for subscriptions on this node'";

    private final List<RawClient> clients = new ArrayList<>();
    private TestingServer server;

    private void start(BrokerOptions.Builder options) throws Exception {
        Permissions responder = new Permissions(
                new SubjectPermission(List.of("none"), List.of()),
                SubjectPermission.ALL,
                new ResponsePermission(1, Duration.ofHours(1)));
        server = TestingServer.start(
                options.writeDeadline(Duration.ofMinutes(5)).build(),
                broker -> broker.setAuthenticator(new TestingServer.Users(broker, false)
                        .add("a", "A", Permissions.ALL, UserLimits.UNLIMITED)
                        .add("responder", "A", responder, UserLimits.UNLIMITED)
                        .add("b", "B", Permissions.ALL, UserLimits.UNLIMITED)));
    }

    private RawClient connect(String user) throws Exception {
        RawClient client = server.connect("\"user\":\"" + user + "\"");
        clients.add(client);
        return client;
    }

    private MemoryStats.Usage usage(MemoryKind kind) {
        return server.broker.memory().of(kind);
    }

    private List<ClosedReason> closed(String account) {
        return server.broker.closedConnections().stream()
                .filter(one -> one.account().equals(account))
                .map(ConnectionSnapshot::reason)
                .toList();
    }

    private void assertThatAccountBWorks() throws Exception {
        assertThat(connect("b").exchange("SUB b 1\r\n" + Traffic.publish("b", 0, 100_000)))
                .isEqualTo("MSG b 1 100000\r\n" + Traffic.payload(0, 100_000) + "\r\n");
        assertThat(closed("B")).isEmpty();
    }

    private static String subscriptions(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "SUB " + prefix + "." + i + " " + prefix + i + "\r\n")
                .collect(Collectors.joining());
    }

    @AfterEach
    void everythingIsReleased() throws Exception {
        try (TestingServer running = server) {
            for (RawClient client : clients) {
                client.close();
            }
            for (MemoryKind kind : List.of(MemoryKind.OUTPUT, MemoryKind.INPUT, MemoryKind.SUBSCRIPTIONS)) {
                TestingSide.await(
                        "an end of " + kind,
                        () -> running.broker.memory().of(kind).used() == 0);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 60_000})
    void cutsOffTheSlowReadersOfTheAccountThatHoldsMost(int size) throws Exception {
        start(TestingServer.options().maxPendingMemory(16 * MIB));
        RawClient lagging = connect("b");
        lagging.exchange("SUB late 1\r\n");
        RawClient ofB = connect("b");
        Account b = server.broker.accounts().find("B");
        // B has a reader that lags as well, by less than A's will.
        for (int i = 0; b.memory().output().charged() < MIB; i++) {
            ofB.exchange(Traffic.publish("late", i, 100_000));
        }
        List<RawClient> slow = List.of(connect("a"), connect("a"));
        for (RawClient reader : slow) {
            reader.exchange("SUB flood 1\r\n");
        }
        RawClient publisher = connect("a");
        AtomicLong peak = new AtomicLong();

        Traffic.flood(publisher, "flood", size, () -> {
            peak.accumulateAndGet(usage(MemoryKind.OUTPUT).used(), Math::max);
            return closed("A").size() == 2;
        });

        assertThat(closed("A")).containsOnly(ClosedReason.SLOW_CONSUMER_NODE_MEMORY);
        assertThat(peak.get()).isLessThan(24L * MIB);
        assertThat(usage(MemoryKind.OUTPUT).evictions()).isGreaterThanOrEqualTo(2);
        assertThat(Traffic.afterMessages(slow.getLast().untilClosed(), "flood", size))
                .isEqualTo("-ERR 'Slow Consumer'\r\n");
        assertThat(publisher.exchange("")).isEmpty();
        assertThat(Traffic.afterMessages(lagging.exchange(""), "late", 100_000)).isEmpty();
        assertThatAccountBWorks();
    }

    @Test
    void chargesALargeMessageOnceForAllItsReceivers() throws Exception {
        start(TestingServer.options().maxPendingMemory(4 * MIB));
        RawClient reader = connect("a");
        reader.exchange(
                IntStream.range(0, 20).mapToObj(i -> "SUB wide " + i + "\r\n").collect(Collectors.joining()));

        connect("a").exchange(Traffic.publish("wide", 0, MIB));

        assertThat(reader.exchange("").length()).isGreaterThan(20 * MIB);
        assertThat(usage(MemoryKind.OUTPUT).evictions()).isZero();
    }

    @Test
    void refusesSubscriptionsAndConnectionsOfTheAccountThatHoldsMost() throws Exception {
        start(TestingServer.options().maxSubscriptionMemory(MIB));
        RawClient greedy = connect("a");

        assertThat(greedy.exchange(subscriptions("s", 2000))).startsWith(REFUSED);

        assertThat(usage(MemoryKind.SUBSCRIPTIONS).used()).isBetween(MIB / 2L, (long) MIB);
        assertThat(connect("a").untilClosed()).isEqualTo("-ERR 'maximum account active connections exceeded'\r\n");
        assertThatAccountBWorks();
        assertThat(greedy.exchange("PUB s.0 0\r\n\r\n")).isEqualTo("MSG s.0 s0 0\r\n\r\n");
    }

    @Test
    void closesTheLargestHolderWhenAnotherAccountNeedsTheMemory() throws Exception {
        start(TestingServer.options().maxSubscriptionMemory(MIB));
        RawClient modest = connect("a");
        modest.exchange("SUB one 1\r\n");
        RawClient greedy = connect("a");
        greedy.exchange(subscriptions("s", 2000));

        assertThat(connect("b").exchange(subscriptions("t", 300))).isEmpty();

        assertThat(greedy.untilClosed()).endsWith("-ERR 'Subscription Memory Exceeded'\r\n");
        assertThat(modest.exchange("")).isEmpty();
        Account a = server.broker.accounts().find("A");
        TestingSide.await("an end of its subscriptions", () -> a.subscriptionCount() == 1);
        assertThat(server.broker.closedConnections().getFirst().subscriptions()).hasSize(1000);
    }

    @Test
    void cutsOffConnectionsThatHoardPartialMessages() throws Exception {
        start(TestingServer.options().maxPayload(256 * 1024).maxInputMemory(MIB));
        for (int i = 0; i < 8; i++) {
            RawClient hoarder = connect("a");
            hoarder.exchange("");
            hoarder.send("PUB x 262144\r\n" + "x".repeat(1000));
        }

        TestingSide.await("connections cut off", () -> closed("A").size() >= 5);

        assertThat(closed("A")).containsOnly(ClosedReason.INPUT_MEMORY_EXCEEDED);
        assertThatAccountBWorks();
    }

    @Test
    void dropsTheOldestReplyEntriesOfAResponder() throws Exception {
        start(TestingServer.options().maxSubscriptionMemory(256 * 1024));
        RawClient responder = connect("responder");
        responder.exchange("SUB ask 1\r\n");
        RawClient asking = connect("a");
        asking.exchange(IntStream.range(0, 5000)
                .mapToObj(i -> "PUB ask r." + i + " 0\r\n\r\n")
                .collect(Collectors.joining()));
        responder.until("r.4999 0\r\n\r\n");

        assertThat(responder.exchange("PUB r.4999 0\r\n\r\nPUB r.0 0\r\n\r\n"))
                .isEqualTo("-ERR 'Permissions Violation for Publish to \"r.0\"'\r\n");
        assertThat(usage(MemoryKind.SUBSCRIPTIONS).used()).isLessThan(256 * 1024);
        assertThatAccountBWorks();
    }

    @Test
    void dropsCachedPlansAndClosesNobody() throws Exception {
        start(TestingServer.options().maxSubscriptionMemory(MIB));
        String subject = "x".repeat(2000);

        connect("a")
                .exchange(IntStream.range(0, 1000)
                        .mapToObj(i -> "PUB " + subject + i + " 0\r\n\r\n")
                        .collect(Collectors.joining()));

        assertThat(usage(MemoryKind.PLANS).evictions()).isPositive();
        assertThat(usage(MemoryKind.PLANS).used()).isLessThanOrEqualTo(MIB / 4);
        assertThat(closed("A")).isEmpty();
    }

    @Test
    void forgetsClosedConnectionsThatTakeTooMuch() throws Exception {
        start(TestingServer.options().maxSubscriptionMemory(MIB));
        for (int i = 0; i < 4; i++) {
            try (RawClient client = connect("a")) {
                assertThat(client.exchange(subscriptions("s", 1000))).isEmpty();
            }
            TestingSide.await(
                    "an end of it", () -> usage(MemoryKind.SUBSCRIPTIONS).used() == 0);
        }
        TestingSide.await(
                "the last in the log",
                () -> server.broker.closedConnections().getLast().id() == 4);
        assertThat(server.broker.closedConnections()).hasSize(1);
    }
}
