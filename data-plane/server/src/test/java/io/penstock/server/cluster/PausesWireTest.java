package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingSites;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client that never resends publishes, works and reads while three node processes pause and die. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PausesWireTest {
    private static final long PERIOD_MILLIS = 10;
    private static final int DURING_PAUSE = 200;

    enum Fault {
        FOLLOWERS_PAUSE,
        LEADER_PAUSES,
        ALL_PAUSE,
        FOLLOWER_PAUSES,
        LEADER_IS_KILLED,
        LEADER_STOPS
    }

    private TestingProcessCluster nodes;

    @BeforeAll
    void form(@TempDir Path directory) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.startAll();
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    private int create(String stream) throws Exception {
        try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
            client.stream(stream, "'num_replicas':3,'allow_direct':true,'metadata':{'penstock.leader_reads':'true'}");
            client.consumer(stream, "w", "'ack_wait':10000000000");
            client.publish(stream, 1, 1);
        }
        nodes.awaitWhole(0, stream, 3);
        return Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
    }

    /** Publishes at a steady rate, with a get of each kind after every tenth message. */
    private static final class Load {
        final List<CompletableFuture<Message>> acks = new ArrayList<>();
        final List<CompletableFuture<Message>> gets = new ArrayList<>();
        final Connection nats;
        final String stream;

        Load(Connection nats, String stream) {
            this.nats = nats;
            this.stream = stream;
        }

        void run(int messages) throws InterruptedException {
            long start = System.nanoTime();
            for (int i = 1; i <= messages; i++) {
                acks.add(ask(stream, Integer.toString(acks.size() + 2)));
                if (i % 10 == 0) {
                    gets.add(ask("$JS.API.DIRECT.GET." + stream, "{\"seq\":1}"));
                    gets.add(ask("$JS.API.STREAM.MSG.GET." + stream, "{\"seq\":1}"));
                }
                TimeUnit.NANOSECONDS.sleep(
                        start + i * PERIOD_MILLIS * 1_000_000 - System.nanoTime()); // tidy: allowed, paces the load
            }
        }

        CompletableFuture<Message> ask(String subject, String body) {
            return nats.requestWithTimeout(subject, body.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(30));
        }
    }

    private static List<String> outcomes(List<CompletableFuture<Message>> requests) {
        return requests.stream()
                .map(request -> request.handle(
                                (answer, failure) -> failure == null ? TestingClient.text(answer) : "failed")
                        .join())
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void noRequestFails(Fault fault) throws Exception {
        String stream = fault.name();
        int leader = create(stream);
        int home = fault == Fault.FOLLOWERS_PAUSE ? leader : (leader + 1) % 3;
        try (TestingClient client = TestingClient.connect(nodes.node(home), "a");
                TestingClient onlooker = TestingClient.connect(nodes.node((leader + 2) % 3), "a")) {
            List<Subscription> plain = List.of(
                    client.nats().subscribe(stream),
                    onlooker.nats().subscribe(stream),
                    onlooker.nats().subscribe(stream, "q"));
            TestingSites.settle(client.nats(), onlooker.nats());
            Set<String> worked = ConcurrentHashMap.newKeySet();
            client.nats().getConsumerContext(stream, "w").consume(job -> {
                worked.add(TestingClient.text(job));
                job.ack();
            });
            Load load = new Load(client.nats(), stream);
            load.run(50);
            inflict(fault, leader, load);
            load.run(100);

            int last = load.acks.size() + 1;
            assertThat(outcomes(load.acks))
                    .map(ack -> ack.replaceAll("^\\{\"stream\":\"\\w+\",\"seq\":(\\d+)}$", "$1"))
                    .isEqualTo(TestingClient.numbers(2, last));
            assertThat(outcomes(load.gets))
                    .allMatch(answer -> answer.equals("1") || answer.contains("\"data\":\"MQ==\""));
            client.awaitMessages(stream, last);
            assertThat(client.texts(stream, last)).isEqualTo(TestingClient.numbers(1, last));
            client.await("CONSUMER.INFO." + stream + ".w", "/ack_floor/stream_seq", last);
            assertThat(worked).hasSize(last);
            TestingSites.settle(client.nats(), onlooker.nats());
            assertThat(plain).extracting(Subscription::getPendingMessageCount).containsOnly(last - 1L);
        } finally {
            if (fault == Fault.LEADER_IS_KILLED || fault == Fault.LEADER_STOPS) {
                nodes.node(leader).awaitExit();
                nodes.start(leader);
                nodes.awaitReady();
            }
        }
    }

    @Test
    void publishesToOneReplicaAreResentWhenItScalesUp() throws Exception {
        try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
            long before = resent(0);
            for (String stream : List.of("GROWS1", "GROWS2", "GROWS3")) {
                client.stream(stream, "'num_replicas':1");
                var moved = CompletableFuture.runAsync(() -> {
                    client.require("STREAM.UPDATE." + stream, "{'name':'" + stream + "','num_replicas':3}");
                    nodes.awaitWhole(0, stream, 3);
                });
                for (int sequence = 1; !moved.isDone(); sequence++) {
                    var ack = client.request(stream, null, "", TestingClient.PATIENCE);
                    assertThat(ack.path("seq").asInt()).isEqualTo(sequence);
                }
                moved.get();
            }
            assertThat(resent(0)).isGreaterThan(before);
        }
    }

    @Test
    void aMoveStoresEachOfManyIdenticalPublishesWithoutAcks() throws Exception {
        try (TestingClient client = TestingClient.connect(nodes.node(0), "a");
                TestingClient other = TestingClient.connect(nodes.node(1), "a")) {
            String config = "{'name':'SAME','num_replicas':1,'no_ack':true,'placement':{'tags':['az:%c']}}";
            client.require("STREAM.CREATE.SAME", config.formatted('a'));
            other.awaitMessages("SAME", 0);
            var moved = CompletableFuture.runAsync(() -> {
                for (int node : List.of(2, 1, 0)) {
                    client.require("STREAM.UPDATE.SAME", config.formatted('a' + node));
                    client.await("STREAM.INFO.SAME", "/cluster/leader", "n" + node);
                }
            });
            long sent = 0;
            // The source of the last move still listens for a moment.
            for (int after = 0; after < 1_000; after += moved.isDone() ? 1 : 0) {
                (sent++ % 2 == 0 ? client : other).nats().publish("SAME", new byte[1]);
                TimeUnit.MILLISECONDS.sleep(1); // tidy: allowed, paces the load
            }
            moved.get();

            client.awaitMessages("SAME", sent);
        }
    }

    @Test
    void replacingASubjectStoresEachMessageThatBothPatternsCover() throws Exception {
        try (TestingClient client = TestingClient.connect(nodes.node(0), "a");
                TestingClient other = TestingClient.connect(nodes.node(1), "a")) {
            String config = "{'name':'WIDE','num_replicas':1,'no_ack':true,'subjects':['wide.%s']}";
            client.require("STREAM.CREATE.WIDE", config.formatted("*"));
            client.awaitMessages("WIDE", 0);
            other.awaitMessages("WIDE", 0);
            var updated = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 60; i++) {
                    client.require("STREAM.UPDATE.WIDE", config.formatted(i % 2 == 0 ? ">" : "*"));
                }
            });
            long sent = 0;
            while (!updated.isDone()) {
                Connection nats = (sent++ % 2 == 0 ? client : other).nats();
                nats.publish("wide.x", new byte[1]);
                nats.flush(TestingClient.PATIENCE);
            }
            updated.get();

            client.awaitMessages("WIDE", sent);
        }
    }

    private long resent(int node) throws Exception {
        return nodes.node(node)
                .get("metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("penstock_account_resent_requests_total"))
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    @Test
    void anAckThatOnlyAnotherSubscriberTakesGetsNoRefusal() throws Exception {
        try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
            client.stream("IDLE", "'num_replicas':3");
            client.nats().subscribe("$JS.ACK.IDLE.foreign.>");
            Subscription answers = client.nats().subscribe("answer.*");
            client.nats().publish("$JS.ACK.IDLE.foreign.1.1.1.1.0", "answer.foreign", (byte[]) null);
            client.nats().publish("$JS.ACK.IDLE.missing.1.1.1.1.0", "answer.missing", (byte[]) null);
            assertThat(answers.nextMessage(TestingClient.PATIENCE).getSubject()).isEqualTo("answer.missing");
        }
    }

    private void inflict(Fault fault, int leader, Load load) throws Exception {
        switch (fault) {
            case FOLLOWERS_PAUSE -> pause(load, leader + 1, leader + 2);
            case LEADER_PAUSES -> pause(load, leader);
            case ALL_PAUSE -> pause(load, 0, 1, 2);
            case FOLLOWER_PAUSES -> pause(load, leader + 2);
            case LEADER_IS_KILLED -> {
                // Some publishes are under way when it dies.
                nodes.node(leader).signal("STOP");
                load.run(10);
                nodes.node(leader).kill();
            }
            case LEADER_STOPS -> {
                nodes.node(leader).terminate();
                load.run(DURING_PAUSE);
            }
        }
    }

    private void pause(Load load, int... paused) throws Exception {
        for (int node : paused) {
            nodes.node(node % 3).signal("STOP");
        }
        try {
            load.run(DURING_PAUSE);
        } finally {
            for (int node : paused) {
                nodes.node(node % 3).signal("CONT");
            }
        }
    }
}
