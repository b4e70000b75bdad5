package io.penstock.server.cluster;

import static io.penstock.server.TestingClient.PATIENCE;
import static io.penstock.server.TestingClient.numbers;
import static io.penstock.server.TestingSites.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.Republish;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishes of batches, short connections, edge sites and other accounts, while a stream's leader pauses or dies. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResendsWireTest {
    private static final Duration ANSWER = Duration.ofSeconds(30);

    private final List<Integer> leafPorts = FreePorts.take(3);
    private TestingProcessCluster nodes;

    @BeforeAll
    void form(@TempDir Path directory) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.accounts("""
                accounts {
                  $SYS { users: [ { user: sys, password: sys } ] }
                  A {
                    jetstream: enabled, users: [ { user: a, password: a } ]
                    imports: [ { stream: { account: B, subject: "out.>" }, prefix: "from" }
                      { stream: { account: B, subject: "out.twice" }, prefix: "also" }
                      { stream: { account: B, subject: "out.*.*" }, prefix: "pair" } ]
                  }
                  B { jetstream: enabled, users: [ { user: b, password: b } ], exports: [ { stream: "out.>" } ] }
                  %s
                }
                no_auth_user: a
                """.formatted(
                IntStream.range(0, 9).mapToObj(n -> """
                        I%d { jetstream: enabled, users: [ { user: i%d, password: i%d } ]
                          imports: [ { stream: { account: B, subject: "out.many" } } ] }
                        """.formatted(n, n, n)).collect(Collectors.joining())));
        for (int node = 0; node < 3; node++) {
            start(node);
        }
        nodes.awaitReady();
    }

    private void start(int node) throws Exception {
        nodes.configure("leafnodes { listen: \"127.0.0.1:%d\", no_advertise: true, authorization { timeout: 5 } }"
                .formatted(leafPorts.get(node)));
        nodes.start(node);
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    /** Returns the node that leads the new stream. */
    private int create(String stream, String settings) throws Exception {
        try (TestingClient client = connect(0, "a")) {
            client.stream(stream, "'num_replicas':3," + settings);
        }
        nodes.awaitWhole(0, stream, 3);
        return Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
    }

    private TestingClient connect(int node, String user) throws Exception {
        return TestingClient.connect(nodes.node(node % 3), user);
    }

    private static void pace(int first, int last, IntConsumer publish) throws InterruptedException {
        for (int number = first; number <= last; number++) {
            publish.accept(number);
            TimeUnit.MILLISECONDS.sleep(10); // tidy: allowed, paces the load
        }
    }

    /** Runs a load, and kills the leader while some publishes are under way. */
    private void killDuring(int leader, int messages, IntConsumer publish) throws Exception {
        pace(1, 20, publish);
        nodes.node(leader).signal("STOP");
        pace(21, 30, publish);
        nodes.node(leader).kill();
        pace(31, messages, publish);
        nodes.node(leader).awaitExit();
        start(leader);
        nodes.awaitReady();
    }

    private static void assertStored(TestingClient client, String stream, int messages) throws Exception {
        client.awaitMessages(stream, messages);
        assertThat(client.texts(stream, messages)).isEqualTo(numbers(1, messages));
    }

    @Test
    void aBatchStaysBehindAnEarlierPublishWhileTheMajorityPauses() throws Exception {
        int leader = create("BATCH", "'allow_atomic':true");
        Headers batch = new Headers()
                .put("Nats-Batch-Id", "b")
                .put("Nats-Batch-Sequence", "1")
                .put("Nats-Batch-Commit", "1");
        try (TestingClient client = connect(leader + 1, "a")) {
            nodes.node((leader + 2) % 3).signal("STOP");
            nodes.node(leader).signal("STOP");
            try {
                client.nats().publish("BATCH", bytes("1"));
                client.nats().publish("BATCH", batch, bytes("2"));
                pace(1, 180, _ -> {});
            } finally {
                nodes.node(leader).signal("CONT");
                nodes.node((leader + 2) % 3).signal("CONT");
            }

            assertStored(client, "BATCH", 2);
        }
    }

    @Test
    void batchesKeepTheirPlaceAmongPublishesThroughMovesAndALostLeader() throws Exception {
        int leader = create("PLACE", "'allow_atomic':true");
        try (TestingClient client = connect(leader + 1, "a")) {
            AtomicInteger sent = new AtomicInteger();
            IntConsumer publish = _ -> {
                for (int i = 0; i < 5; i++) {
                    String id = Integer.toString(sent.incrementAndGet());
                    Headers batch = new Headers()
                            .put("Nats-Batch-Id", id)
                            .put("Nats-Batch-Sequence", "1")
                            .put("Nats-Batch-Commit", "1");
                    client.nats().publish("PLACE", batch, bytes(id));
                    client.nats().publish("PLACE", bytes(Integer.toString(sent.incrementAndGet())));
                }
            };
            killDuring(leader, 100, publish);
            for (int replicas : List.of(1, 3)) {
                String config = "{'name':'PLACE','subjects':['PLACE'],'allow_atomic':true,'num_replicas':%d}";
                client.nats()
                        .publish(
                                "$JS.API.STREAM.UPDATE.PLACE",
                                "_INBOX.x",
                                bytes(config.formatted(replicas).replace('\'', '"')));
                pace(1, 300, publish);
            }
            nodes.awaitWhole(0, "PLACE", 3);
            int count = (int) client.nats()
                    .jetStream()
                    .publish("PLACE", bytes(Integer.toString(sent.get() + 1)))
                    .getSeqno();

            List<Integer> stored =
                    client.texts("PLACE", count).stream().map(Integer::valueOf).toList();
            assertThat(stored).isSorted().doesNotHaveDuplicates().hasSizeGreaterThan(sent.get() * 3 / 4);
            assertThat(stored.stream().filter(number -> number % 2 == 0)).hasSize(sent.get() / 2);
        }
    }

    @Test
    void aFastBatchSurvivesPlannedTransfers() throws Exception {
        int leader = create("FAST", "'allow_batched':true");
        try (TestingClient client = connect(leader + 1, "a")) {
            pace(0, 299, round -> {
                if (round % 100 == 20) {
                    client.nats().publish("$JS.API.STREAM.LEADER.STEPDOWN.FAST", "_INBOX.x", bytes(""));
                }
                for (int number = round * 10 + 1; number <= round * 10 + 10; number++) {
                    String reply = "_INBOX.f.b.100.fail.%d.%d.$FI".formatted(number, number == 1 ? 0 : 1);
                    client.nats().publish("FAST", reply, bytes(Integer.toString(number)));
                }
            });

            assertStored(client, "FAST", 3000);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, a, MIXED1", "3, a, MIXED3", "3, b, out.mixed"})
    void publishesKeepTheirPlaceInAFastBatchOfTheirConnection(int replicas, String user, String subject)
            throws Exception {
        String stream = user.equals("a") ? subject : "MIXED";
        try (TestingClient owner = connect(0, "a")) {
            owner.stream(
                    stream,
                    "'num_replicas':%d,'allow_batched':true,'subjects':['%s']"
                            .formatted(replicas, user.equals("a") ? subject : "from." + subject));
            nodes.awaitWhole(0, stream, replicas);
            for (int node = 0; node < 3; node++) {
                try (TestingClient client = connect(node, user);
                        TestingClient exporter = connect(node, "b")) {
                    awaitImport(exporter, owner);
                    for (int n = 1, sequence = 0; n <= 202; n++) {
                        String reply = n % 101 == 0
                                ? null
                                : "_INBOX.f.b%d.100.fail.%d.%d.$FI".formatted(node, ++sequence, n == 1 ? 0 : 1);
                        client.nats().publish(subject, reply, bytes("" + (202 * node + n)));
                    }
                    owner.awaitMessages(stream, 202L * (node + 1));
                }
            }

            assertStored(owner, stream, 606);
        }
    }

    @Test
    void publishesStayBehindAFastBatchOverALeafLink(@TempDir Path directory) throws Exception {
        int leader = create("LINKED", "'subjects':['linked'],'allow_batched':true");
        try (TestingSites sites = new TestingSites(directory);
                TestingClient client = connect(leader + 1, "a")) {
            String remote = "leafnodes { remotes: [{url: \"nats://a:a@127.0.0.1:%d\", first_info_timeout: 10s}] }"
                    .formatted(leafPorts.get((leader + 1) % 3));
            Connection edge = sites.connect(sites.start(TestingProgram.REFERENCE, "edge", remote), (String) null);
            Subscription atEdge = edge.subscribe("linked.back");
            TestingSites.settle(edge, client.nats());
            for (int n = 1; n <= 110; n++) {
                String reply = n > 100 ? null : "_INBOX.f.edge.100.fail.%d.%d.$FI".formatted(n, n == 1 ? 0 : 1);
                edge.publish("linked", reply, bytes("" + n));
            }
            assertStored(client, "LINKED", 110);

            try (TestingClient marked = connect(leader, "a")) {
                TestingSites.settle(edge, marked.nats());
                marked.nats().publish("linked.back", "_INBOX.f.back.100.fail.1.0.$FI", bytes("marked"));
                assertThat(TestingClient.text(atEdge.nextMessage(ANSWER))).isEqualTo("marked");
            }
        }
    }

    @Test
    void tracedPublishesKeepTheirPlaceWhenTheLeaderDies() throws Exception {
        int leader = create("TRACED", "'subjects':['traced']");
        Headers traced = new Headers().put("Nats-Trace-Dest", "events");
        try (TestingClient client = connect(leader + 1, "a")) {
            killDuring(leader, 100, n -> client.nats().publish("traced", n % 2 == 0 ? traced : null, bytes("" + n)));
            assertStored(client, "TRACED", 100);

            nodes.awaitWhole(0, "TRACED", 3);
            for (int node = 0; node < 3; node++) {
                try (TestingClient tracer = connect(node, "a")) {
                    Subscription events = tracer.nats().subscribe("events." + node);
                    for (int other = 0; other < 3; other++) {
                        try (TestingClient asker = connect(other, "a")) {
                            TestingSites.settle(tracer.nats(), asker.nats());
                        }
                    }
                    tracer.nats().publish("traced", new Headers().put("Nats-Trace-Dest", "events." + node), bytes(""));
                    String event;
                    do {
                        event = TestingClient.text(events.nextMessage(ANSWER));
                    } while (!event.contains("\"stream\":\"TRACED\""));
                    assertThat(event).doesNotContain("error");
                }
            }
            for (int sequence : List.of(40, 101, 102, 103)) {
                assertThat(client.nats()
                                .jetStreamManagement()
                                .getMessage("TRACED", sequence)
                                .getHeaders()
                                .get("Nats-Trace-Dest"))
                        .containsExactly("trace disabled");
            }
        }
    }

    @Test
    void connectionsThatFollowEachOtherKeepTheirOrder() throws Exception {
        int leader = create("TURNS", "'storage':'file'");
        try (TestingClient client = connect(leader + 1, "a")) {
            nodes.node(leader).signal("STOP");
            try {
                for (String text : numbers(1, 12)) {
                    try (TestingClient brief = connect(leader + 1, "a")) {
                        brief.nats().publish("TURNS", bytes(text));
                        brief.nats().flush(PATIENCE);
                    }
                }
                TestingClient.eventually()
                        .until(() -> client.attempt("STREAM.INFO.TURNS").has("state"));
            } finally {
                nodes.node(leader).signal("CONT");
            }

            assertStored(client, "TURNS", 12);
        }
    }

    @Test
    void anEdgePublisherGetsEveryAckWhenTheLeaderDies(@TempDir Path directory) throws Exception {
        int leader = create("EDGE", "'subjects':['edge.>']");
        try (TestingSites sites = new TestingSites(directory);
                TestingClient client = connect(leader + 1, "a")) {
            String remote = "leafnodes { remotes: [{url: \"nats://a:a@127.0.0.1:%d\", first_info_timeout: 10s}] }"
                    .formatted(leafPorts.get((leader + 1) % 3));
            Connection edge = sites.connect(sites.start(TestingProgram.OURS, "edge", remote), (String) null);
            TestingSites.settle(edge, client.nats());
            List<CompletableFuture<Message>> acks = new ArrayList<>();

            killDuring(leader, 200, n -> acks.add(edge.requestWithTimeout("edge.x", bytes("" + n), ANSWER)));

            assertThat(acks)
                    .map(ack -> ack.handle((answer, _) -> answer == null ? "failed" : TestingClient.text(answer))
                            .join())
                    .allMatch(ack -> ack.contains("\"seq\""));
            assertStored(client, "EDGE", 200);

            client.require("STREAM.DELETE.EDGE", "");
            Subscription answers = edge.subscribe("answer");
            TestingSites.await("no responders", () -> {
                edge.publish("edge.x", "answer", bytes(""));
                Message answer = answers.nextMessage(Duration.ofMillis(100));
                return answer != null
                        && answer.isStatusMessage()
                        && answer.getStatus().isNoResponders();
            });
        }
    }

    @Test
    void anImportingStreamStoresEachPublishOnceWhenItsLeaderDies() throws Exception {
        int leader = create("IMPORT", "'subjects':['from.out.killed']");
        try (TestingClient exporter = connect(leader + 1, "b");
                TestingClient importer = connect(leader + 2, "a")) {
            Subscription plain = importer.nats().subscribe("from.out.killed");
            awaitImport(exporter, importer);

            Headers traced = new Headers().put("Nats-Trace-Dest", "events");
            killDuring(
                    leader,
                    200,
                    n -> exporter.nats().publish("out.killed", n > 21 && n % 2 == 0 ? traced : null, bytes("" + n)));

            assertStored(importer, "IMPORT", 200);
            awaitImport(exporter, importer);
            assertThat(TestingSites.received(plain)).isEqualTo(numbers(1, 200));
        }
    }

    @Test
    void aSubjectThatIsImportedTwiceOrByManyReachesEachStreamOnceWhenALeaderDies() throws Exception {
        int leader = create("TWICE", "'subjects':['from.out.twice','also.out.twice']");
        for (int n = 0; n < 9; n++) {
            try (TestingClient importer = connect(0, "i" + n)) {
                importer.stream("MANY", "'num_replicas':3,'subjects':['out.many']");
            }
        }
        try (TestingClient exporter = connect(leader + 1, "b");
                TestingClient importer = connect(leader + 2, "a")) {
            awaitImport(exporter, importer);
            killDuring(leader, 60, n -> {
                exporter.nats().publish("out.twice", bytes("" + n));
                exporter.nats().publish("out.many", bytes("" + n));
            });

            importer.awaitMessages("TWICE", 120);
            assertThat(importer.texts("TWICE", 120))
                    .isEqualTo(numbers(1, 60).stream()
                            .flatMap(n -> Stream.of(n, n))
                            .toList());
        }
        for (int n = 0; n < 9; n++) {
            try (TestingClient importer = connect(0, "i" + n)) {
                assertStored(importer, "MANY", 60);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"a, lost.own, lost.own", "b, out.lost, from.out.lost"})
    void aStreamRepublishesWhatItsLostLeaderDidNot(String user, String destination, String subject) throws Exception {
        String origin = "LOST" + user;
        String target = "FOUND" + user;
        create(target, "'subjects':['%s']".formatted(subject));
        int leader;
        try (TestingClient owner = connect(0, user)) {
            owner.stream(
                    origin,
                    "'num_replicas':3,'max_msgs':1,'republish':{'src':'%s','dest':'%s'}"
                            .formatted(origin, destination));
            leader = Integer.parseInt(owner.require("STREAM.INFO." + origin, "")
                    .at("/cluster/leader")
                    .asText()
                    .substring(1));
        }
        try (TestingClient publisher = connect(leader + 1, user);
                TestingClient atLeader = connect(leader, user);
                TestingClient exporter = connect(leader + 1, "b");
                TestingClient reader = connect(leader + 2, "a")) {
            Subscription plain = reader.nats().subscribe(subject);
            awaitImport(exporter, reader);
            IntFunction<Headers> id = n -> new Headers().put("Nats-Msg-Id", origin + n);
            List<Integer> followers = List.of((leader + 1) % 3, (leader + 2) % 3);
            for (int follower : followers) {
                nodes.node(follower).signal("STOP");
            }
            pace(1, 20, n -> atLeader.nats().publish(origin, id.apply(n), bytes("" + n)));
            nodes.node(leader).kill();
            for (int follower : followers) {
                nodes.node(follower).signal("CONT");
            }
            nodes.node(leader).awaitExit();
            start(leader);
            nodes.awaitReady();
            for (int n = 1; n <= 25; n++) {
                assertThat(publisher
                                .nats()
                                .request(origin, id.apply(n), bytes("" + n), ANSWER)
                                .getData())
                        .asString()
                        .doesNotContain("error");
            }

            assertStored(reader, target, 25);
            Message first = plain.nextMessage(ANSWER);
            assertThat(first.getReplyTo()).isNull();
            assertThat(first.getHeaders().keySet()).allMatch(name -> name.startsWith("Nats-"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aStreamThatImportsARepublishedMessageTwiceKeepsBoth(int replicas) throws Exception {
        String name = "PAIR" + replicas;
        try (TestingClient importer = connect(0, "a");
                TestingClient owner = connect(1, "b")) {
            importer.stream(
                    name,
                    "'num_replicas':%d,'subjects':['from.out.%2$s.*','pair.out.%2$s.*']".formatted(replicas, name));
            owner.stream(
                    name, "'subjects':['%1$s.*'],'republish':{'src':'%1$s.*','dest':'out.%1$s.$1'}".formatted(name));
            nodes.awaitWhole(0, name, replicas);
            for (int node = 0; node < 3; node++) {
                try (TestingClient exporter = connect(node, "b")) {
                    awaitImport(exporter, importer);
                }
            }
            owner.publish(name + ".a", 1, 2);
            owner.publish(name + ".b", 3, 3);

            importer.awaitMessages(name, 6);
            assertThat(importer.texts(name, 6)).containsExactly("1", "1", "2", "2", "3", "3");
        }
    }

    @Test
    void aBucketRepublishesABurstAndItsDeletionsIntoAnother() throws Exception {
        try (TestingClient client = connect(0, "a")) {
            Republish copy = new Republish("$KV.FIRST.>", "$KV.SECOND.>", false);
            client.nats()
                    .keyValueManagement()
                    .create(KeyValueConfiguration.builder("SECOND").replicas(3).build());
            client.nats()
                    .keyValueManagement()
                    .create(KeyValueConfiguration.builder("FIRST")
                            .replicas(3)
                            .republish(copy)
                            .build());
            KeyValue first = client.nats().keyValue("FIRST");
            first.update("kept", "2", first.create("kept", bytes("1")));
            first.put("gone", "1");
            first.delete("gone");
            first.put("purged", "1");
            first.purge("purged");
            byte[] large = new byte[256 << 10];
            IntStream.range(0, 60).forEach(_ -> client.nats().publish("$KV.FIRST.large", large));

            client.await("STREAM.INFO.KV_SECOND", "/state/last_seq", 66);
            KeyValue second = client.nats().keyValue("SECOND");
            assertThat(second.keys()).containsExactlyInAnyOrder("kept", "large");
            KeyValueEntry kept = second.get("kept");
            assertThat(List.of(kept.getBucket(), kept.getKey(), kept.getValueAsString()))
                    .containsExactly("SECOND", "kept", "2");
        }
    }

    /** Creates a stream with one replica, and one with three whose leader is on another node. Returns that leader. */
    private int createApart(String user, String origin, String destination, String target, String subject)
            throws Exception {
        int leader = create(target, "'subjects':['%s']".formatted(subject));
        try (TestingClient owner = connect(0, user)) {
            owner.stream(origin, "'republish':{'src':'%s','dest':'%s'}".formatted(origin, destination));
            String holder = owner.require("STREAM.INFO." + origin, "")
                    .at("/cluster/leader")
                    .asText();
            while (holder.equals("n" + leader)) {
                try (TestingClient client = connect(0, "a")) {
                    client.require("STREAM.LEADER.STEPDOWN." + target, "");
                }
                TestingClient.eventually()
                        .until(() -> !nodes.awaitLeader(0, target).equals(holder));
                nodes.awaitWhole(0, target, 3);
                leader = Integer.parseInt(nodes.awaitLeader(0, target).substring(1));
            }
        }
        return leader;
    }

    @ParameterizedTest
    @CsvSource({"a, again.own, again.own", "b, out.again, from.out.again"})
    void aStreamStoresEachRepublishedMessageOnceWhenItsLeaderDies(String user, String destination, String subject)
            throws Exception {
        String origin = "ORIGIN" + user;
        String target = "AGAIN" + user;
        int leader = createApart(user, origin, destination, target, subject);
        try (TestingClient publisher = connect(leader + 1, user);
                TestingClient exporter = connect(leader + 1, "b");
                TestingClient reader = connect(leader + 2, "a")) {
            Subscription plain = reader.nats().subscribe(subject);
            awaitImport(exporter, reader);

            killDuring(leader, 200, n -> publisher.nats().publish(origin, bytes("" + n)));

            assertStored(reader, target, 200);
            assertThat(TestingSites.received(plain)).isEqualTo(numbers(1, 200));
        }
    }

    /** Returns when the importer's subscriptions so far are known to the exporter's node, and its messages have arrived. */
    private static void awaitImport(TestingClient exporter, TestingClient importer) {
        String subject = "out.probe." + System.nanoTime();
        Subscription probe = importer.nats().subscribe("from." + subject);
        TestingSites.await("the import", () -> {
            exporter.nats().publish(subject, bytes(""));
            return probe.nextMessage(Duration.ofMillis(20)) != null;
        });
        probe.unsubscribe();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theStreamsOfExporterAndImporterStoreAPublishFromAnyNodeOnce(int replicas) throws Exception {
        String name = "BOTH" + replicas;
        try (TestingClient importer = connect(0, "a");
                TestingClient owner = connect(0, "b")) {
            importer.stream(name, "'num_replicas':%d,'subjects':['from.out.%s']".formatted(replicas, name));
            owner.stream(name, "'num_replicas':3,'subjects':['out.%s']".formatted(name));
            nodes.awaitWhole(0, name, replicas);
            for (int node = 0; node < 3; node++) {
                try (TestingClient exporter = connect(node, "b");
                        TestingClient reader = connect(node, "a")) {
                    exporter.awaitMessages(name, 10L * node);
                    reader.awaitMessages(name, 10L * node);
                    exporter.publish("out." + name, 10 * node + 1, 10 * node + 10);
                }
            }

            assertStored(importer, name, 30);
            assertStored(owner, name, 30);
        }
    }
}
