package io.penstock.broker.node;

import static io.penstock.broker.testing.TestingSide.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.UserLimits;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.HoldMark;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The side of a worker's node. The test plays the consumer's leader. */
class WorkerHoldsTest {
    private static final long HOUR = 3_600_000_000_000L;
    private static final int BUDGET = 8 << 20;
    private static final String OWN = "NATS/1.0\r\nA: b\r\n\r\n";

    private static TestingHub hub(int nodes) throws Exception {
        return new TestingHub(nodes, options -> options.maxSubscriptionMemory(BUDGET));
    }

    private static String ack(int sequence) {
        return "$JS.ACK.S.c.1." + sequence + ".1.1800000000000000000.0";
    }

    private static String marked(int sequence, String headers) {
        return marked(new HoldMark(ack(sequence), HOUR, HOUR, 7, 0), headers);
    }

    private static String marked(HoldMark mark, String headers) {
        return new String(mark.addTo(headers.getBytes(ISO_8859_1)), ISO_8859_1);
    }

    private static void deliver(Account account, int sequence, String headers) {
        account.internalClient(ConnectionKind.JETSTREAM)
                .deliver("in", "job", ack(sequence), headers.getBytes(ISO_8859_1), new byte[] {'!'});
    }

    private static RawClient client(TestingHub hub, String language) throws Exception {
        return RawClient.connect(hub.node(0).clientAddress().getPort(), "\"user\":\"a\",\"lang\":\"" + language + "\"");
    }

    private static long charged(Account account) {
        return account.memory().subscriptions().charged();
    }

    @Test
    void returnsTheUnansweredMessagesOfAWorkerInAnotherRegion() throws Exception {
        try (TestingRegions regions = new TestingRegions(UnaryOperator.identity())) {
            Broker east = regions.add("east");
            Broker west = regions.add("west", east);
            regions.awaitAll();
            RawClient leader = regions.client(east, "a", "$JS.ACK.>");
            RawClient worker = regions.client(west, "a", "in");
            deliver(east.accounts().find("A"), 1, marked(1, ""));
            deliver(east.accounts().find("A"), 2, marked(2, OWN));
            assertThat(worker.until("!\r\n")).isEqualTo("MSG job 0 " + ack(1) + " 1\r\n");
            assertThat(worker.until("!\r\n")).isEqualTo("HMSG job 0 " + ack(2) + " 18 19\r\n" + OWN);
            worker.publish(ack(1), "+ACK");
            leader.until("+ACK\r\n");
            worker.close();
            assertThat(leader.until("-HOLD")).startsWith("MSG " + ack(2));
        }
    }

    @Test
    void takesARaisedHoldFromALeaderInAnotherRegion() throws Exception {
        try (TestingRegions regions = new TestingRegions(UnaryOperator.identity())) {
            Broker east = regions.add("east");
            Broker west = regions.add("west", east);
            regions.awaitAll();
            RawClient leader = regions.client(east, "a", "$JS.ACK.>");
            RawClient worker = regions.client(west, "a", "in");
            deliver(east.accounts().find("A"), 1, marked(new HoldMark(ack(1), 1, HOUR, 7, 0), ""));
            worker.until("!\r\n");
            String reply = leader.until("+HOLD").split(" ")[3];
            leader.publish(reply, "");
            leader.publish(reply, "no number");
            leader.publish(reply, "" + 2 * HOUR);
            leader.until(" " + 2 * HOUR + "\r\n");
            worker.close();
            await("the end of the inbox", () -> !east.accounts().find("A").hasInterest(reply));
        }
    }

    @Test
    void holdsNothingForObserversLeavesOtherAccountsOrUsersWhoMayNotAck() throws Exception {
        try (TestingHub hub = hub(1)) {
            SubjectPermission noAcks = new SubjectPermission(List.of(), List.of("$JS.ACK.>"));
            hub.users.add("reader", "A", new Permissions(noAcks, SubjectPermission.ALL, null), UserLimits.UNLIMITED);
            Account a = hub.account(0, "A");
            Account b = hub.account(0, "B");
            var _ = a.subscribe("in", null, message -> message.relay(b, "in", Authority.REPLY));
            List<RawClient> receivers = List.of(
                    hub.client(0, "a", ">"),
                    hub.client(0, "a", "*"),
                    hub.client(0, "reader", "in"),
                    hub.client(0, "b", "in"),
                    hub.leaf(0, "a", "edge", "E", "in"));
            long before = charged(a) + charged(b);
            deliver(a, 1, marked(1, OWN));
            for (RawClient receiver : receivers) {
                assertThat(receiver.until("!\r\n")).endsWith(" 18 19\r\n" + OWN);
            }
            assertThat(charged(a) + charged(b)).isEqualTo(before);
        }
    }

    @Test
    void ignoresTheMarksOfPublishersAndLeafNodes() throws Exception {
        try (TestingHub hub = hub(2)) {
            RawClient leaf = hub.leaf(0, "a", "edge", "E");
            RawClient worker = hub.client(1, "a", "in");
            await("the worker's interest", () -> hub.account(0, "A").hasInterest("in"));
            leaf.send("LMSG in 1\r\n!\r\n");
            worker.until("!\r\n");
            long before = charged(hub.account(1, "A"));
            deliver(hub.account(0, "A"), 1, marked(2, OWN));
            assertThat(worker.until("!\r\n")).endsWith(marked(2, OWN));
            String twice = marked(1, marked(1, OWN));
            leaf.send("HMSG in %s %d %d\r\n%s!\r\n".formatted(ack(1), twice.length(), twice.length() + 1, twice));
            assertThat(worker.until("!\r\n")).doesNotContain("Hold");
            assertThat(charged(hub.account(1, "A"))).isEqualTo(before);
        }
    }

    @Test
    void aMillionDeliveriesStayWithinHalfOfTheBudget() throws Exception {
        try (TestingHub hub = hub(1)) {
            Account a = hub.account(0, "A");
            AtomicLong returned = new AtomicLong();
            var _ = a.subscribe("$JS.ACK.>", null, _ -> {
                returned.incrementAndGet();
                return 1;
            });
            long before = charged(a);
            RawClient worker = hub.client(0, "a", "in");
            for (int sequence = 1; sequence <= 1_000_000; sequence++) {
                deliver(a, sequence, marked(sequence, ""));
                if (sequence % 10_000 == 0) {
                    worker.bytes(10_000 * ack(0).length());
                    worker.send("PONG\r\n");
                }
            }
            assertThat(charged(a)).isBetween(BUDGET / 3L, BUDGET / 2L + 1024);
            try (RawClient another = hub.client(0, "a", "x")) {
                assertThat(another.exchange("SUB y 7\r\n")).isEmpty();
            }
            worker.close();
            await(
                    "the return of all held messages",
                    () -> returned.get() + a.unheldMessages() == 1_000_000 && charged(a) == before);
        }
    }

    @Test
    void countsPublishesThatReachNobody() throws Exception {
        try (TestingHub hub = hub(1)) {
            hub.client(0, "a", "heard");
            RawClient publisher = hub.client(0, "a");
            for (String subject : List.of("heard", "lost", "lost", "_INBOX.late", "$JS.API.INFO")) {
                publisher.publish(subject, "");
            }
            publisher.exchange("");
            assertThat(hub.account(0, "A").unroutedMessages()).isEqualTo(2);
            assertThat(hub.account(0, "B").unroutedMessages()).isZero();
        }
    }

    @Test
    void onlyAMemberOfTheDeliverGroupHolds() throws Exception {
        try (TestingHub hub = hub(1)) {
            Account a = hub.account(0, "A");
            RawClient client = hub.client(0, "a", "in");
            for (String queue : List.of("onlookers", "workers")) {
                client.exchange("SUB in " + queue + " " + queue + "\r\n");
                long before = charged(a);
                deliver(a, 1, marked(new HoldMark(ack(1), HOUR, HOUR, 7, HoldMark.groupOf("workers")), ""));
                client.until("MSG job " + queue);
                assertThat(charged(a) > before).isEqualTo(queue.equals("workers"));
            }
        }
    }

    @Test
    void aSilentWorkerLosesItsMessageUnlessAJobMayBlockItsPongs() throws Exception {
        try (TestingHub hub = hub(1);
                RawClient python = client(hub, "python3");
                RawClient answering = client(hub, "java");
                RawClient silent = client(hub, "go")) {
            RawClient leader = hub.client(0, "a", "$JS.ACK.>");
            answering.exchange("SUB in 0\r\n");
            python.exchange("SUB in 0\r\n");
            deliver(hub.account(0, "A"), 1, marked(1, ""));
            answering.until("!\r\n");
            silent.exchange("SUB in 0\r\n");
            deliver(hub.account(0, "A"), 2, marked(2, ""));
            answering.until("!\r\n");
            for (int pings = 0; pings < 6; pings++) {
                assertThat(answering.bytes(6)).asString(ISO_8859_1).isEqualTo("PING\r\n");
                answering.send("PONG\r\n");
            }
            assertThat(silent.untilClosed()).contains("Stale Connection");
            assertThat(leader.until("-HOLD")).startsWith("MSG " + ack(2));
            assertThat(python.exchange("") + answering.exchange("")).doesNotContain("-ERR");
        }
    }

    /** A Python worker that never reads, with one job of this size on the subject {@code in<sequence>}. */
    private static Channel busyWorker(TestingHub hub, EventLoopGroup loop, int sequence, int bytes) throws Exception {
        Channel channel = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_RCVBUF, 4096)
                .handler(new ChannelInboundHandlerAdapter())
                .connect("127.0.0.1", hub.node(0).clientAddress().getPort())
                .sync()
                .channel();
        String subject = "in" + sequence;
        String login = "CONNECT {\"user\":\"a\",\"lang\":\"python3\"}\r\nSUB " + subject + " 0\r\n";
        channel.writeAndFlush(Unpooled.copiedBuffer(login, ISO_8859_1)).sync();
        Account a = hub.account(0, "A");
        await("the worker's interest", () -> a.hasInterest(subject));
        a.internalClient(ConnectionKind.JETSTREAM)
                .deliver(subject, "job", ack(sequence), marked(sequence, "").getBytes(ISO_8859_1), new byte[bytes]);
        return channel;
    }

    @Test
    void aDeadHostLosesItsJobWithDataInFlightAndABusyWorkerWithAFullWindowDoesNot() throws Exception {
        assumeTrue(Epoll.isAvailable());
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (TestingHub hub = hub(1)) {
            Account a = hub.account(0, "A");
            Set<String> returned = ConcurrentHashMap.newKeySet();
            var _ = a.subscribe("$JS.ACK.>", null, message -> {
                returned.add(message.subject());
                return 1;
            });
            var _ = busyWorker(hub, loop, 1, 30_000);
            // With this option the worker's kernel drops every packet without an answer.
            var minimumTtl = new IntegerUnixChannelOption("IP_MINTTL", 0, 21);
            busyWorker(hub, loop, 2, 1).config().setOption(minimumTtl, 255);
            busyWorker(hub, loop, 3, 30_000).config().setOption(minimumTtl, 255);
            hub.client(0, "a").publish("in2", "in flight");
            await("the return of the dead hosts' jobs", () -> returned.size() >= 2);
            assertThat(returned).containsExactlyInAnyOrder(ack(2), ack(3));
            assertThat(a.hasInterest("in1")).isTrue();
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
