package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingSites;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One pull for five messages gets two from its leader and three from the next one, and nothing else. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenPullsWireTest {
    enum Fault {
        KILL(3),
        KILL_UNDER_A_DOMAIN(3),
        FREEZE(3),
        STOP(3),
        STEP_DOWN(3),
        KILL_THE_ONLY_REPLICA(1),
        STOP_THE_ONLY_REPLICA(1),
        SCALE_UP(1);

        final int replicas;

        Fault(int replicas) {
            this.replicas = replicas;
        }
    }

    private TestingProcessCluster nodes;

    @BeforeAll
    void form(@TempDir Path directory) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.jetStream("domain: hub");
        nodes.startAll();
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @ParameterizedTest
    @EnumSource
    void aPullContinuesAtTheNextLeader(Fault fault) throws Exception {
        String stream = fault.name();
        try (TestingClient client = nodes.connect(0, "a")) {
            client.stream(stream, "'num_replicas':" + fault.replicas);
            client.consumer(stream, "w", "'ack_wait':600000000000");
            client.publish(stream, 1, 2);
        }
        int leader = Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
        int home = (leader + 1) % 3;
        String info = "CONSUMER.INFO." + stream + ".w";
        try (TestingClient worker = nodes.connect(home, "a")) {
            Subscription inbox = worker.nats().subscribe("worker." + stream);
            worker.nats()
                    .publish(
                            (fault == Fault.KILL_UNDER_A_DOMAIN ? "$JS.hub" : "$JS") + ".API.CONSUMER.MSG.NEXT."
                                    + stream + ".w",
                            inbox.getSubject(),
                            TestingSites.bytes("{\"batch\":5,\"expires\":600000000000}"));
            expect(inbox, 1, 2);

            inflict(fault, worker, leader, home);
            nodes.awaitReady();
            worker.await(info, "/num_waiting", 1);
            worker.publish(stream, 3, 9);

            expect(inbox, 3, 5);
            var consumer = worker.require(info, "");
            assertThat(consumer.path("num_waiting").asInt()).isZero();
            assertThat(consumer.path("num_pending").asInt()).isEqualTo(4);
            assertThat(inbox.getPendingMessageCount()).isZero();
        }
    }

    private static void expect(Subscription inbox, int first, int last) throws Exception {
        for (String number : TestingClient.numbers(first, last)) {
            Message message = inbox.nextMessage(TestingClient.PATIENCE);
            assertThat(message.getStatus()).isNull();
            assertThat(TestingClient.text(message)).isEqualTo(number);
            message.ackSync(Duration.ofMinutes(1));
        }
    }

    private void inflict(Fault fault, TestingClient client, int leader, int home) throws Exception {
        String stream = fault.name();
        switch (fault) {
            case KILL, KILL_UNDER_A_DOMAIN, KILL_THE_ONLY_REPLICA -> {
                nodes.kill(leader);
                nodes.start(leader);
            }
            case STOP, STOP_THE_ONLY_REPLICA -> {
                nodes.node(leader).terminate();
                nodes.node(leader).awaitExit();
                nodes.start(leader);
            }
            case FREEZE -> {
                nodes.node(leader).signal("STOP");
                try {
                    TestingClient.eventually()
                            .untilAsserted(
                                    () -> assertThat(nodes.leader(home, stream)).isNotIn("", "n" + leader));
                } finally {
                    nodes.node(leader).signal("CONT");
                }
                nodes.awaitWhole(home, stream, 3);
            }
            case STEP_DOWN -> client.require("STREAM.LEADER.STEPDOWN." + stream, "");
            case SCALE_UP -> {
                client.require("STREAM.UPDATE." + stream, "{'name':'" + stream + "','num_replicas':3}");
                nodes.awaitWhole(home, stream, 3);
            }
        }
    }
}
