package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A publish to a stream gets an answer, and never "no responders", after which nats.go would repeat it out of order. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PublishOrderWireTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int NOT_TAKEN = 10008;

    private TestingProcessCluster nodes;

    @BeforeAll
    void form(@TempDir Path directory) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.configure("max_payload: 8MB");
        nodes.accounts("""
                accounts {
                  $SYS { users: [ { user: sys, password: sys } ] }
                  A { jetstream: enabled, users: [ { user: a, password: a } ], exports: [ { service: "ALONE" } ]
                    imports: [ { stream: { account: C, subject: "FLOOD" } } ] }
                  C { users: [ { user: c, password: c } ], exports: [ { stream: "FLOOD" } ] }
                  B { users: [ { user: b, password: b } ], imports: [ { service: { account: A, subject: "ALONE" } } ] }
                }
                no_auth_user: a
                """);
        for (int node = 0; node < 3; node++) {
            nodes.environment(node, Map.of("PENSTOCK_MEMORY", "512MiB"));
        }
        nodes.startAll();
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    /** Returns the node that leads the new stream. */
    private int create(String stream, int replicas) throws Exception {
        try (TestingClient client = connect(0, "a")) {
            client.stream(stream, "'num_replicas':" + replicas);
        }
        nodes.awaitWhole(0, stream, replicas);
        return Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
    }

    private TestingClient connect(int node, String user) throws Exception {
        return TestingClient.connect(nodes.node(node % 3), user);
    }

    private static Subscription publish(TestingClient client, String subject, int messages, int bytes) {
        String inbox = client.nats().createInbox();
        Subscription answers = client.nats().subscribe(inbox + ".*");
        for (int number = 0; number < messages; number++) {
            client.nats().publish(subject, inbox + "." + number, new byte[bytes]);
        }
        return answers;
    }

    /** The answers in the order of their publishes. */
    private static List<JsonNode> await(Subscription answers, int messages) throws Exception {
        JsonNode[] all = new JsonNode[messages];
        for (int i = 0; i < messages; i++) {
            Message answer = answers.nextMessage(TestingClient.PATIENCE);
            assertThat(answer).as("an answer").isNotNull();
            assertThat(answer.getStatus()).isNull();
            String subject = answer.getSubject();
            all[Integer.parseInt(subject.substring(subject.lastIndexOf('.') + 1))] = JSON.readTree(answer.getData());
        }
        return List.of(all);
    }

    private static int errorOf(TestingClient client, String subject) throws Exception {
        return await(publish(client, subject, 1, 1), 1)
                .getFirst()
                .at("/error/err_code")
                .asInt();
    }

    /** The copies of the small messages use up the spare memory, and a large one does not fit into it. */
    @ParameterizedTest
    @CsvSource({"80, 5, 131072", "1, 2, 8000000"})
    void pipelinedPublishesKeepTheirOrderWhileMemoryIsShortAndTheLeaderPauses(int connections, int messages, int bytes)
            throws Exception {
        String stream = "BURST" + connections;
        int leader = create(stream, 3);
        List<TestingClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < connections; i++) {
                clients.add(connect(leader + 1, "a"));
            }
            List<Subscription> answers;
            nodes.node(leader).signal("STOP");
            try {
                answers = clients.stream()
                        .map(client -> publish(client, stream, messages, bytes))
                        .toList();
                TimeUnit.MILLISECONDS.sleep(2_500); // tidy: allowed, the length of the fault
            } finally {
                nodes.node(leader).signal("CONT");
            }

            for (Subscription ofOne : answers) {
                List<JsonNode> acks = await(ofOne, messages);
                assertThat(acks)
                        .allMatch(ack -> ack.has("error") || ack.path("seq").asLong() > 0);
                assertThat(acks.stream()
                                .filter(ack -> !ack.has("error"))
                                .map(ack -> ack.path("seq").asLong()))
                        .isSorted();
            }
        } finally {
            clients.forEach(TestingClient::close);
        }
    }

    @Test
    void importedPublishesKeepTheirOrderWhenTheLeaderDiesAndMemoryIsShort() throws Exception {
        int leader = create("FLOOD", 3);
        try (TestingClient exporter = connect(leader + 1, "c");
                TestingClient owner = connect(leader + 1, "a")) {
            AtomicInteger sent = new AtomicInteger();
            Runnable publish = () -> exporter.nats()
                    .publish(
                            "FLOOD",
                            ByteBuffer.allocate(32 << 10)
                                    .putInt(sent.incrementAndGet())
                                    .array());
            nodes.node(leader).signal("STOP");
            publish.run();
            exporter.nats().flush(TestingClient.PATIENCE);
            nodes.kill(leader);
            for (int i = 0; i < 2_000; i++) {
                publish.run();
                TimeUnit.MILLISECONDS.sleep(i < 1_000 ? 0 : 3); // tidy: allowed, paces the load
            }
            exporter.nats().flush(TestingClient.PATIENCE);
            nodes.awaitLeader((leader + 1) % 3, "FLOOD");

            long count =
                    owner.require("STREAM.INFO.FLOOD", "").at("/state/last_seq").asLong();
            List<Integer> stored = new ArrayList<>();
            for (long sequence = 1; sequence <= count; sequence++) {
                byte[] data = owner.nats()
                        .jetStreamManagement()
                        .getMessage("FLOOD", sequence)
                        .getData();
                stored.add(ByteBuffer.wrap(data).getInt());
            }
            assertThat(stored).startsWith(1).isSorted().doesNotHaveDuplicates();
        } finally {
            nodes.start(leader);
            nodes.awaitReady();
        }
    }

    @Test
    void aStreamWhoseOnlyNodeIsDownAnswersWithAnError() throws Exception {
        int holder = create("ALONE", 1);
        try (TestingClient owner = connect(holder + 1, "a");
                TestingClient importer = connect(holder + 1, "b")) {
            owner.awaitMessages("ALONE", 0);
            nodes.kill(holder);
            TestingClient.eventually()
                    .until(() ->
                            !nodes.node((holder + 1) % 3).get("routez").body().contains("\"n" + holder + "\""));

            assertThat(errorOf(owner, "ALONE")).isEqualTo(NOT_TAKEN);
            assertThat(errorOf(importer, "ALONE")).isEqualTo(NOT_TAKEN);
        } finally {
            nodes.start(holder);
            nodes.awaitReady();
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aPutsRequestsAreAnsweredWhenTheOnlyNodeOfItsBucketDies(boolean leaderReads) throws Exception {
        String bucket = "OBJ_" + leaderReads;
        String prefix = "$O." + leaderReads;
        String describe = "$JS.API.DIRECT.GET." + bucket + "." + prefix + ".M.name";
        try (TestingClient client = connect(0, "a")) {
            client.stream(
                    bucket,
                    "'subjects':['%s.>'],'allow_direct':true,'metadata':{'penstock.leader_reads':'%s'}"
                            .formatted(prefix, leaderReads));
        }
        int holder = Integer.parseInt(nodes.awaitLeader(0, bucket).substring(1));
        try (TestingClient client = connect(holder + 1, "a")) {
            client.awaitMessages(bucket, 0);
            Message absent = publish(client, describe, 1, 0).nextMessage(TestingClient.PATIENCE);
            assertThat(absent.getStatus().getCode()).isEqualTo(404);
            assertThat(await(publish(client, prefix + ".C.upload", 4, 131_072), 4))
                    .noneMatch(ack -> ack.has("error"));
            nodes.node(holder).signal("STOP");
            Subscription chunk = publish(client, prefix + ".C.upload", 1, 1);
            Subscription get = publish(client, describe, 1, 0);
            Subscription purge = client.nats().subscribe(client.nats().createInbox());
            byte[] filter = "{\"filter\":\"%s.C.earlier\"}".formatted(prefix).getBytes(StandardCharsets.UTF_8);
            client.nats().publish("$JS.API.STREAM.PURGE." + bucket, purge.getSubject(), filter);
            client.nats().flush(TestingClient.PATIENCE);
            nodes.kill(holder);

            assertThat(await(chunk, 1).getFirst().at("/error/err_code").asInt()).isEqualTo(19050);
            assertThat(get.nextMessage(TestingClient.PATIENCE).getStatus().isNoResponders())
                    .isTrue();
            assertThat(purge.nextMessage(TestingClient.PATIENCE)).isNotNull();
        } finally {
            nodes.start(holder);
            nodes.awaitReady();
        }
    }

    @Test
    void onlyASubjectWithoutAStreamHasNoResponders() throws Exception {
        create("SECRET", 3);
        try (TestingClient other = connect(0, "b")) {
            assertThat(publish(other, "SECRET", 1, 1)
                            .nextMessage(TestingClient.PATIENCE)
                            .getStatus()
                            .isNoResponders())
                    .isTrue();
            assertThat(errorOf(other, "$O.elsewhere.C.upload")).isEqualTo(NOT_TAKEN);
        }
    }

    @Test
    void publishesFailWithErrorsWhileTheMajorityIsAway() throws Exception {
        int leader = create("AWAY", 3);
        try (TestingClient client = connect(leader + 1, "a")) {
            nodes.node(leader).signal("STOP");
            nodes.node((leader + 2) % 3).signal("STOP");
            try {
                assertThat(errorOf(client, "AWAY")).isEqualTo(19050);
                assertThat(errorOf(client, "AWAY")).isEqualTo(NOT_TAKEN);
                client.nats().subscribe("AWAY");
                assertThat(errorOf(client, "AWAY")).as("beside a subscriber").isEqualTo(NOT_TAKEN);
            } finally {
                nodes.node(leader).signal("CONT");
                nodes.node((leader + 2) % 3).signal("CONT");
                nodes.awaitReady();
            }
        }
    }
}
