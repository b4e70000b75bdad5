package io.penstock.server.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer has four times {@code max_pending} for a worker that reads a message only now and then. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlowLinkWireTest {
    private static final int MESSAGES = 128;
    private static final int MESSAGE_BYTES = 256 << 10;

    private TestingProcessCluster nodes;
    private int leader;

    @BeforeAll
    void form(@TempDir Path directory) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.configure("max_pending: 8MB\nwrite_deadline: 2m");
        nodes.accounts("""
                accounts {
                  $SYS { users: [ { user: sys, password: sys } ] }
                  A { jetstream: enabled, users: [ { user: a, password: a } ]
                      exports: [ { service: "$JS.API.CONSUMER.MSG.NEXT.>", response_type: stream }, { stream: "shared.>" },
                                 { service: "$JS.ACK.>" } ] }
                  C { users: [ { user: c, password: c } ]
                      imports: [ { service: { account: A, subject: "$JS.ACK.>" } }, { stream: { account: A, subject: "shared.>" } } ] }
                  B { users: [ { user: b, password: b } ]
                      imports: [ { service: { account: A, subject: "$JS.API.CONSUMER.MSG.NEXT.>" }, to: "next.>" },
                                 { stream: { account: A, subject: "shared.>" } } ] }
                }
                no_auth_user: a
                """);
        nodes.startAll();
        try (TestingClient client = nodes.connect(0, "a")) {
            client.stream("BIG", "'num_replicas':1");
            for (int i = 0; i < MESSAGES; i++) {
                client.nats().jetStream().publish("BIG", new byte[MESSAGE_BYTES]);
            }
        }
        leader = Integer.parseInt(nodes.awaitLeader(0, "BIG").substring(1));
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({"0,explicit,a", "1,explicit,a", "1,none,a", "1,explicit,b"})
    void aWorkerGetsEachMessageOnceOnOneConnection(int nodesAway, String acks, String user) throws Exception {
        String name = acks + nodesAway + user;
        try (TestingClient observer = nodes.connect(leader, "a");
                Socket worker = connect(nodesAway, user, "in")) {
            create(observer, name, "'ack_policy':'" + acks + "'");
            String next = user.equals("a") ? "$JS.API.CONSUMER.MSG.NEXT" : "next";

            send(worker, "PUB " + next + ".BIG." + name + " in 3\r\n" + MESSAGES + "\r\n");

            readAll(worker, observer, name);
        }
    }

    @ParameterizedTest
    @CsvSource({"0,a", "1,a", "1,b"})
    void aSubscriberGetsEachMessageOnceThoughAWatcherIsFaster(int nodesAway, String user) throws Exception {
        String name = "push" + nodesAway + user;
        try (TestingClient observer = nodes.connect(leader, "a");
                Socket worker = connect(nodesAway, user, "shared." + name)) {
            awaitSubscriber(observer, "shared." + name, worker);
            observer.nats().createDispatcher(_ -> {}).subscribe("shared.*");

            create(observer, name, "'ack_policy':'none','deliver_subject':'shared." + name + "'");

            readAll(worker, observer, name);
        }
    }

    @Test
    void aFasterSubscriberDoesNotOverrunASlowOne() throws Exception {
        try (TestingClient observer = nodes.connect(leader, "a");
                Socket worker = connect(0, "a", "both")) {
            awaitSubscriber(observer, "both", worker);
            observer.nats().createDispatcher(_ -> {}).subscribe("both");

            create(observer, "both", "'ack_policy':'none','deliver_subject':'both'");

            readAll(worker, observer, "both");
        }
    }

    @ParameterizedTest
    @CsvSource({"a", "c"})
    void aSlowMemberOfAQueueGroupLosesNothing(String user) throws Exception {
        String subject = "shared.jobs" + user;
        Set<Long> seen = ConcurrentHashMap.newKeySet();
        try (TestingClient observer = nodes.connect(leader, "a");
                Socket worker = connect(0, user, subject + " team")) {
            awaitSubscriber(observer, subject, worker);
            observer.nats()
                    .createDispatcher(job -> seen.add(job.metaData().streamSequence()))
                    .subscribe(subject, "team");

            create(
                    observer,
                    "team" + user,
                    "'ack_policy':'none','deliver_subject':'" + subject + "','deliver_group':'team'");

            InputStream in = worker.getInputStream();
            StringBuilder read = new StringBuilder();
            TestingClient.eventually().pollInterval(Duration.ofMillis(10)).until(() -> {
                read.append(new String(in.readNBytes(in.available()), ISO_8859_1).replace("\0", ""));
                return seen.size() + read.toString().split("MSG BIG ", -1).length - 1 == MESSAGES;
            });
        }
    }

    @Test
    void aWatcherThatDoesNotReadHoldsNobodyUp() throws Exception {
        try (TestingClient observer = nodes.connect(leader, "a");
                Socket watcher = connect(0, "a", "watched.*")) {
            awaitSubscriber(observer, "watched.x", watcher);

            create(observer, "watched", "'ack_policy':'none','deliver_subject':'watched.x'");
            observer.nats().createDispatcher(_ -> {}).subscribe("watched.x");

            observer.await("CONSUMER.INFO.BIG.watched", "/delivered/stream_seq", MESSAGES);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0,a,>,shared",
        "1,a,*.*,shared",
        "1,a,_INBOX.>,_INBOX",
        "0,b,>,shared",
        "1,b,>,shared",
        "0,a,jobs.>,jobs",
        "1,a,jobs.*,jobs"
    })
    void aWatcherTakesNoMessagesWhileTheWorkerIsAway(int nodesAway, String user, String pattern, String prefix)
            throws Exception {
        String name = "away" + nodesAway + user + prefix;
        String subject = prefix + "." + name;
        try (TestingClient observer = nodes.connect(leader, "a");
                TestingClient watcher = connectAwayFromNewStream(observer, name, nodesAway, user)) {
            Subscription watched = watcher.nats().subscribe(pattern);
            TestingClient.eventually().until(() -> {
                observer.nats().publish(subject, null);
                return watched.getPendingMessageCount() > 0;
            });
            observer.require(
                    "CONSUMER.CREATE." + name + ".d",
                    "{'stream_name':'%s','config':{'durable_name':'d','ack_policy':'none','deliver_subject':'%s'}}"
                            .formatted(name, subject));

            for (int sequence = 1; sequence <= 2; sequence++) {
                TestingClient.eventually()
                        .until(() -> !observer.require("CONSUMER.INFO." + name + ".d", "")
                                .has("push_bound"));
                observer.nats().jetStream().publish(name, null);
                Subscription worker = observer.nats().subscribe(subject);
                assertThat(worker.nextMessage(TestingClient.PATIENCE).metaData().streamSequence())
                        .isEqualTo(sequence);
                worker.unsubscribe();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0,a", "1,a", "1,b"})
    void aSubscriberOutsideTheDeliverGroupTakesNoMessagesWhileItsMembersAreAway(int nodesAway, String user)
            throws Exception {
        String name = "grouped" + nodesAway + user;
        String subject = "shared." + name;
        try (TestingClient observer = nodes.connect(leader, "a");
                TestingClient other = connectAwayFromNewStream(observer, name, nodesAway, user)) {
            Subscription watched = other.nats().subscribe(subject);
            TestingClient.eventually().until(() -> {
                observer.nats().publish(subject, null);
                return watched.getPendingMessageCount() > 0;
            });
            observer.require(
                    "CONSUMER.CREATE." + name + ".d",
                    TestingClient.consumerRequest(
                            name, "d", "'deliver_group':'g','deliver_subject':'" + subject + "'"));
            observer.nats().jetStream().publish(name, null);
            assertThat(observer.require("CONSUMER.INFO." + name + ".d", "").has("push_bound"))
                    .isFalse();

            Subscription member = other.nats().subscribe(subject, "g");
            assertThat(member.nextMessage(TestingClient.PATIENCE).metaData().deliveredCount())
                    .isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aLaterStreamThatTakesTheDeliverSubjectByAWildcardGetsTheMessages(int node) throws Exception {
        String origin = "origin" + node;
        String target = "target" + node;
        try (TestingClient observer = nodes.connect(node, "a")) {
            observer.stream(origin, "'num_replicas':3");
            observer.nats().jetStream().publish(origin, null);
            observer.require(
                    "CONSUMER.CREATE." + origin + ".d",
                    TestingClient.consumerRequest(origin, "d", "'deliver_subject':'" + target + ".in'"));

            observer.require("STREAM.CREATE." + target, "{'name':'%s','subjects':['%<s.>']}".formatted(target));

            observer.await("STREAM.INFO." + target, "/state/messages", 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"narrow,*,''", "same,>,''", "sourcing,*,',\"sources\":[{\"name\":\"absent\"}]'"})
    void aWatcherOnAnotherNodeDoesNotStandInForAStreamThatIsBeingCreated(String late, String wildcard, String more)
            throws Exception {
        String early = "before" + late;
        try (TestingClient observer = nodes.connect(leader, "a");
                TestingClient watcher = connectAwayFromNewStream(observer, early, 1, "a")) {
            Subscription watched = watcher.nats().subscribe(late + "." + wildcard);
            TestingClient.eventually().until(() -> {
                observer.nats().publish(late + ".in", null);
                return watched.nextMessage(Duration.ofMillis(100)) != null;
            });
            observer.nats().jetStream().publish(early, null);
            observer.require(
                    "CONSUMER.CREATE." + early + ".d",
                    "{'stream_name':'%s','config':{'durable_name':'d','deliver_subject':'%s.in','ack_policy':'none'}}"
                            .formatted(early, late));

            observer.require(
                    "STREAM.CREATE." + late,
                    "{'name':'%s','subjects':['%<s.>'],'num_replicas':3%s}".formatted(late, more));

            observer.await("STREAM.INFO." + late, "/state/messages", 1);
        }
    }

    private TestingClient connectAwayFromNewStream(TestingClient admin, String stream, int nodesAway, String user)
            throws Exception {
        admin.stream(stream, "'num_replicas':3");
        int streamLeader = Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
        return nodes.connect((streamLeader + nodesAway) % 3, user);
    }

    @Test
    void anImporterThatMayNotAcknowledgeHoldsNobodyUp() throws Exception {
        try (TestingClient observer = nodes.connect(leader, "a");
                Socket importer = connect(0, "b", "shared.copied others")) {
            awaitSubscriber(observer, "shared.copied", importer);
            observer.nats().createDispatcher(_ -> {}).subscribe("shared.copied");

            create(observer, "copied", "'ack_policy':'none','deliver_subject':'shared.copied'");

            observer.await("CONSUMER.INFO.BIG.copied", "/delivered/stream_seq", MESSAGES);
        }
    }

    @Test
    void aClientCannotAnswerAProbe() throws Exception {
        try (TestingClient observer = nodes.connect(leader, "a")) {
            Subscription worker = observer.nats().subscribe("own");
            create(observer, "own", "'ack_policy':'explicit','max_ack_pending':1,'deliver_subject':'own'");
            Message first = worker.nextMessage(TestingClient.PATIENCE);
            Runnable sayFull = () -> observer.nats()
                    .publish("$JS.FC.BIG.own.link-0-1", new Headers().put("Penstock-Link", "full 1"), null);

            sayFull.run();
            first.ack();

            TestingClient.eventually().pollInterval(Duration.ofMillis(50)).until(() -> {
                sayFull.run();
                return worker.getPendingMessageCount() > 0;
            });
        }
    }

    @Test
    void aSubscriberToEverythingSeesNoProbeAndNoAnswer() throws Exception {
        try (TestingClient observer = nodes.connect(leader, "a")) {
            Subscription everything = observer.nats().subscribe(">");
            observer.nats().subscribe("seen");

            create(observer, "seen", "'ack_policy':'none','deliver_subject':'seen'");

            for (int deliveries = 0; deliveries < MESSAGES; ) {
                Message message = everything.nextMessage(TestingClient.PATIENCE);
                assertThat(message.getSubject() + " " + message.getReplyTo()).doesNotContain("$JS.FC.");
                deliveries += message.getSubject().equals("BIG") ? 1 : 0;
            }
        }
    }

    /** The worker's connection never catches up, because each other message that it reads is followed by a new one. */
    @ParameterizedTest
    @CsvSource({"pull", "push"})
    void otherTrafficOnTheConnectionDoesNotStarveAConsumer(String kind) throws Exception {
        String name = "beside" + kind;
        try (TestingClient observer = nodes.connect(leader, "a");
                Socket worker = connect(0, "a", name)) {
            awaitSubscriber(observer, name, worker);
            byte[] other = new byte[MESSAGE_BYTES];
            for (int i = 0; i < 26; i++) {
                observer.nats().publish(name, other);
            }
            if (kind.equals("push")) {
                create(observer, name, "'ack_policy':'none','deliver_subject':'" + name + "'");
            } else {
                create(observer, name, "'ack_policy':'none'");
                send(worker, "PUB $JS.API.CONSUMER.MSG.NEXT.BIG." + name + " " + name + " 1\r\n6\r\n");
            }

            BufferedReader in = new BufferedReader(new InputStreamReader(worker.getInputStream(), ISO_8859_1));
            AtomicInteger deliveries = new AtomicInteger();
            TestingClient.eventually().pollInterval(Duration.ofMillis(10)).until(() -> {
                if (nextDelivery(in).startsWith("MSG BIG ")) {
                    deliveries.incrementAndGet();
                } else {
                    observer.nats().publish(name, other);
                    observer.nats().flush(TestingClient.PATIENCE);
                }
                assertThat(in.readLine()).hasSize(MESSAGE_BYTES);
                return deliveries.get() == 6;
            });
        }
    }

    private Socket connect(int nodesAway, String user, String subject) throws IOException {
        Socket worker = new Socket();
        worker.setReceiveBufferSize(64 << 10);
        worker.setSoTimeout((int) TestingClient.PATIENCE.toMillis());
        worker.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                nodes.node((leader + nodesAway) % 3).port("nats")));
        send(
                worker,
                "CONNECT {\"verbose\":false,\"headers\":true,\"user\":\"%s\",\"pass\":\"%s\"}\r\nSUB %s 1\r\n"
                        .formatted(user, user, subject));
        return worker;
    }

    /** Sends empty messages until one arrives. */
    private static void awaitSubscriber(TestingClient observer, String subject, Socket worker) {
        StringBuilder read = new StringBuilder();
        TestingClient.eventually().until(() -> {
            observer.nats().publish(subject, null);
            InputStream in = worker.getInputStream();
            read.append(new String(in.readNBytes(in.available()), ISO_8859_1));
            return read.toString().endsWith(" 1 0\r\n\r\n");
        });
    }

    private static void create(TestingClient observer, String name, String settings) {
        observer.require(
                "CONSUMER.CREATE.BIG." + name,
                "{'stream_name':'BIG','config':{'durable_name':'%s','ack_wait':600000000000,%s}}"
                        .formatted(name, settings));
    }

    private static void readAll(Socket worker, TestingClient observer, String name) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(worker.getInputStream(), ISO_8859_1));
        for (int sequence = 1; sequence <= MESSAGES; sequence++) {
            assertThat(nextDelivery(in)).startsWith("MSG BIG 1 $JS.ACK.BIG." + name + ".1." + sequence + ".");
            assertThat(in.readLine()).hasSize(MESSAGE_BYTES);
            int delivered = observer.require("CONSUMER.INFO.BIG." + name, "")
                    .at("/delivered/stream_seq")
                    .asInt();
            assertThat(delivered - sequence).isLessThan(MESSAGES / 2);
        }
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private static String nextDelivery(BufferedReader in) throws IOException {
        String line = in.readLine();
        while (line.startsWith("INFO ") || line.equals("PING") || line.endsWith(" 1 0") || line.isEmpty()) {
            line = in.readLine();
        }
        return line;
    }
}
