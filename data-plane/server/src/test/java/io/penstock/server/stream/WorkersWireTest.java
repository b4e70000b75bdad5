package io.penstock.server.stream;

import static io.penstock.server.TestingClient.PATIENCE;
import static io.penstock.server.TestingClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.ConsumeOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Acks, held messages, nak delays and managed fields with the Java client on three nodes. */
@Tag("wire")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WorkersWireTest {
    private static final String HOLD = "'metadata':{'penstock.hold':'15m','penstock.nak_delay':'1h'}";
    private static final String LONG_WAIT = "'ack_wait':600000000000,";
    private static final String SHORT_WAIT = "'ack_wait':3000000000,";

    @TempDir
    private static Path directory;

    private static TestingProcessCluster nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.accounts("""
                accounts {
                  $SYS { users: [{user: sys, password: sys}] }
                  A { jetstream: enabled, users: [{user: a, password: a}], exports: [{stream: shared}] }
                  B { users: [{user: b, password: b}], imports: [{stream: {account: A, subject: shared}}] }
                }
                """);
        nodes.startAll();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    /** Creates a stream with jobs and the consumer {@code c}, and returns the number of its leader. */
    private static int queue(String stream, int jobs, String settings) throws Exception {
        try (TestingClient client = nodes.connect(0, "a")) {
            client.stream(stream, "'num_replicas':3");
            assertThat(client.consumer(stream, "c", settings).get("error")).isNull();
            client.publish(stream, 1, jobs);
        }
        return Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
    }

    private static TestingClient worker(int node) throws Exception {
        return nodes.connect(node % 3, "a");
    }

    private static Subscription pull(TestingClient client, String stream, int batch) throws Exception {
        JetStreamSubscription inbox =
                client.nats().jetStream().subscribe(null, PullSubscribeOptions.fastBind(stream, "c"));
        inbox.pull(batch);
        return inbox;
    }

    private static List<Message> take(Subscription inbox, int count, int delivery) throws InterruptedException {
        List<Message> taken = new ArrayList<>();
        while (taken.size() < count) {
            Message message = inbox.nextMessage(PATIENCE);
            assertThat(message).isNotNull();
            assertThat(message.hasHeaders()).isFalse();
            assertThat(message.metaData().deliveredCount()).isEqualTo(delivery);
            taken.add(message);
        }
        return taken;
    }

    @Test
    void anApplicationDeclaresItsManagedConsumerAgain() throws Exception {
        queue("MANAGED", 1, LONG_WAIT + "'metadata':{'penstock.managed_fields':'ack_wait','penstock.key_token':'1'}");
        try (TestingClient client = worker(1)) {
            ConsumerConfiguration kept = client.nats()
                    .jetStreamManagement()
                    .createConsumer(
                            "MANAGED",
                            ConsumerConfiguration.builder().durable("c").build())
                    .getConsumerConfiguration();
            assertThat(kept.getAckWait()).hasMinutes(10);
            assertThat(kept.getMetadata()).containsKey("penstock.key_token");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextWorkerGetsTheMessagesOfAClosedOne(boolean push) throws Exception {
        String stream = push ? "PUSH" : "PULL";
        queue(stream, 3, (push ? "'deliver_subject':'to','deliver_group':'g'," : "") + LONG_WAIT + HOLD);
        for (int delivery = 1; delivery <= 4; delivery++) {
            try (TestingClient client = worker(delivery)) {
                take(push ? client.nats().subscribe("to", "g") : pull(client, stream, 3), 3, delivery);
            }
        }
    }

    @Test
    void aPoolsPrefetchThatOutlastsTheClientsHeartbeatAlarmIsDoneOnce() throws Exception {
        queue("PREFETCH", 200, LONG_WAIT + HOLD);
        try (TestingClient client = worker(1)) {
            // The client checks for silence every 4.5 s, and pulls again only after 25 jobs.
            ConsumeOptions options =
                    ConsumeOptions.builder().batchSize(100).expiresIn(3000).build();
            for (int worker = 0; worker < 2; worker++) {
                AtomicInteger done = new AtomicInteger();
                client.nats().getConsumerContext("PREFETCH", "c").consume(options, job -> {
                    TimeUnit.SECONDS.sleep(done.incrementAndGet() <= 10 ? 1 : 0);
                    job.ack();
                });
            }
            client.await("CONSUMER.INFO.PREFETCH.c", "/ack_floor/stream_seq", 200);
            client.await("CONSUMER.INFO.PREFETCH.c", "/delivered/consumer_seq", 200);
        }
    }

    @ParameterizedTest
    @CsvSource({"workqueue,1,0", "workqueue,3,0", "workqueue,3,1", "interest,3,2"})
    void infosIncludeTheConnectionsEarlierAcks(String retention, int replicas, int nodesFromLeader) throws Exception {
        String stream = retention + replicas + nodesFromLeader;
        try (TestingClient client = worker(0)) {
            client.stream(stream, "'retention':'" + retention + "','num_replicas':" + replicas);
            assertThat(client.consumer(stream, "c", "'max_deliver':1").get("error"))
                    .isNull();
        }
        int leader = Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
        try (TestingClient client = worker(leader + nodesFromLeader)) {
            for (int round = 0; round < 20; round++) {
                client.publish(stream, 1, 10);
                take(pull(client, stream, 10), 10, 1).forEach(Message::ack);
                client.nats().flush(PATIENCE);
                assertThat(client.require("CONSUMER.INFO." + stream + ".c", "").get("num_ack_pending"))
                        .hasToString("0");
                assertThat(client.require("STREAM.INFO." + stream, "").at("/state/messages"))
                        .hasToString("0");
            }
        }
    }

    @Test
    void aHungWorkerLosesItsMessageAtTheBoundUntilItIsADeadLetter() throws Exception {
        try (TestingClient client = worker(1)) {
            client.stream("DEAD", "'subjects':['dead']");
            queue(
                    "HUNG",
                    1,
                    LONG_WAIT + "'max_deliver':2,"
                            + "'metadata':{'penstock.hold':'1s','penstock.dead_letter_subject':'dead'}");
            Subscription inbox = pull(client, "HUNG", 2);
            take(inbox, 1, 1);
            take(inbox, 1, 2);
            client.awaitMessages("DEAD", 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRaisedHoldKeepsARunningJobUntilItsWorkerCloses(int nodesFromLeader) throws Exception {
        String stream = "RAISED" + nodesFromLeader;
        String shortHold = LONG_WAIT + "'metadata':{'penstock.hold':'4s'}";
        int node = queue(stream, 1, shortHold) + nodesFromLeader;
        queue(stream + "_CLOCK", 1, shortHold);
        try (TestingClient spare = worker(node + 1)) {
            try (TestingClient client = worker(node)) {
                take(pull(client, stream, 1), 1, 1);
                assertThat(client.consumer(stream, "c", LONG_WAIT + HOLD).get("error"))
                        .isNull();
                // A later job under the old hold shows that the old bound has passed.
                Subscription clock = pull(client, stream + "_CLOCK", 2);
                take(clock, 1, 1);
                take(clock, 1, 2);
                assertThat(client.require("CONSUMER.STATUS." + stream + ".c", "")
                                .get("naks"))
                        .hasToString("0");
            }
            take(pull(spare, stream, 1), 1, 2);
        }
    }

    @Test
    void aSubscriberInAnotherAccountHoldsNothing() throws Exception {
        int leader = queue("SHARED", 1, "'deliver_subject':'shared','ack_wait':1000000000," + HOLD);
        try (TestingClient guest = nodes.connect((leader + 1) % 3, "b")) {
            Subscription inbox = guest.nats().subscribe("shared");
            take(inbox, 1, 1);
            take(inbox, 1, 2);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aKilledLeaderRepeatsOnlyTheJobOfItsOwnWorker() throws Exception {
        int leader = queue("SLOW", 502, SHORT_WAIT + HOLD);
        try (TestingClient lost = worker(leader);
                TestingClient slow = worker(leader + 1);
                TestingClient spare = worker(leader + 2)) {
            Subscription prefetch = pull(slow, "SLOW", 501);
            List<Message> jobs = take(prefetch, 501, 1);
            prefetch.unsubscribe();
            take(pull(lost, "SLOW", 1), 1, 1);
            jobs.removeFirst().nak();
            // The answer shows that the log has the deliveries and the nak.
            jobs.removeFirst().ackSync(PATIENCE);
            nodes.kill(leader);

            // The last delivery has timed out, so the earlier ones would have too.
            eventually()
                    .until(() -> spare.request(
                                    "$JS.API.CONSUMER.STATUS.SLOW.c", null, "{'after':'501'}", Duration.ofSeconds(2))
                            .at("/pending/0/state")
                            .asText()
                            .equals("awaiting_redelivery"));
            assertThat(take(pull(spare, "SLOW", 502), 1, 2))
                    .extracting(TestingClient::text)
                    .containsExactly("502");
            jobs.forEach(Message::ack);
            spare.await("CONSUMER.INFO.SLOW.c", "/num_ack_pending", 2);
            assertThat(spare.require("CONSUMER.STATUS.SLOW.c", "")
                            .get("redeliveries")
                            .asInt())
                    .isOne();
        }
    }
}
