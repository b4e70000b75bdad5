package io.penstock.jetstream.stream;

import static io.penstock.jetstream.TestingSimCluster.GROUP;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.ReadMarks;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Node;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.source.Failover;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which replicas answer direct gets, and with how old a value. */
class ReplicaReadsTest {
    private static final String GET = "$JS.API.DIRECT.GET.S.s.1";

    private final TestingSimCluster nodes = new TestingSimCluster(7);
    private int written;

    @BeforeEach
    void fill() {
        nodes.create("S", "\"subjects\":[\"s.>\"],\"allow_direct\":true");
        write(3);
        nodes.settle();
        nodes.cluster.run(SECOND);
    }

    private void write(int values) {
        for (int i = 0; i < values; i++) {
            written++;
            assertThat(nodes.publish("s.1", newest(), newest()).get("error")).isNull();
        }
    }

    private String newest() {
        return "v" + written;
    }

    /** The value a client of a node gets, or the status, or that nobody answered. */
    private String get(String node, String... headers) {
        Message got = nodes.requestAt(node, 5 * SECOND, GET, "", headers);
        return got == null ? "no answer" : got.status() + got.payload();
    }

    private static void assertNoData(Message answer) {
        assertThat(answer == null || TestingSimNode.json(answer).has("error"))
                .as("%s", answer)
                .isTrue();
    }

    private String linearizable(String node) {
        return get(node, "Penstock-Consistency", "linearizable");
    }

    /** Whether the node's own replica takes direct gets. */
    private boolean takesGets(String node) {
        return nodes.router.subscribes(node, GET);
    }

    private void assertOnlyTheNewestUntilItTakesGets(String node) {
        long end = nodes.cluster.now() + 10 * SECOND;
        while (!takesGets(node)) {
            assertThat(get(node)).isEqualTo(newest());
            assertThat(nodes.cluster.now()).isLessThan(end);
        }
        assertThat(get(node)).isEqualTo(newest());
    }

    private void requireReplicas(int minimum) {
        nodes.nodes.forEach((name, node) ->
                node.hosts.enable("A", nodes.router.client(name), TestingSimNode.UNLIMITED.withPolicy(minimum, true)));
        nodes.cluster.run(SECOND);
    }

    @Test
    void underAMinimumOfReplicasALaggingFollowersClientsReadTheNewest() {
        requireReplicas(3);
        String slow = nodes.follower();
        nodes.cluster.deafen(slow, GROUP);
        write(5);
        assertThat(get(slow)).isEqualTo(newest());
        assertThat(takesGets(slow)).isFalse();

        requireReplicas(1);
        assertThat(takesGets(slow))
                .as("a stream without a record may have been raised")
                .isFalse();
    }

    @Test
    void aLaggingFollowerMakesOnlyTheWriterWait() {
        String slow = nodes.follower();
        String old = newest();
        nodes.cluster.run(3 * SECOND);
        nodes.cluster.deafen(slow, GROUP);
        write(5);

        assertThat(get(slow, ReadMarks.ACKED, Long.toString(3 * SECOND))).isEqualTo(old);
        assertThat(get(slow, ReadMarks.ACKED, "0", "Penstock-Consistency", "stale"))
                .isEqualTo(old);
        assertThat(get(slow, ReadMarks.ACKED, "soon")).isEqualTo(old);
        nodes.cluster.loop(slow).schedule(SECOND, nodes::heal);
        assertThat(get(slow, ReadMarks.ACKED, "0")).isEqualTo(newest());
    }

    @Test
    void aStuckFollowerPassesItsWritersGetsOn() {
        String stuck = nodes.follower();
        nodes.cluster.deafen(stuck, GROUP);
        write(5);

        assertThat(get(stuck, ReadMarks.ACKED, "0")).isEqualTo(newest());
        assertThat(takesGets(stuck)).isFalse();
        nodes.heal();
        assertOnlyTheNewestUntilItTakesGets(stuck);
    }

    @Test
    void theLastReplicaAnswersNoClientThatMayHaveWritten() {
        String last = nodes.awaitLeader().name;
        nodes.crash(nodes.follower(), false);
        nodes.crash(nodes.follower(), false);
        nodes.cluster.run(4 * SECOND);

        assertThat(get(last, ReadMarks.CONNECTED, "0")).isEqualTo("503 No Leader");
        assertThat(get(last, ReadMarks.ACKED, "0")).isEqualTo("503 No Leader");
    }

    @Test
    void aCutOffReplicaShowsNoOldValueUnderAPromotedStreamsNewName() {
        var config = nodes.stream("S").machine().config().toBuilder();
        nodes.assign("S", config.metadata(Map.of(Failover.NAMES_KEY, "FIRST")).build(), GROUP, "");
        nodes.cluster.run(SECOND);
        String alone = nodes.awaitLeader().name;
        nodes.isolate(alone);
        write(1);
        nodes.cluster.run(60 * SECOND);
        assertThat(get(alone)).isEqualTo("503 No Leader");
    }

    @Test
    void aWriterReadsItsWritesDuringAMove() {
        assertNewestDuringAMove(ReadMarks.ACKED, "0");
    }

    @Test
    void underAMinimumOfReplicasADeposedLeaderShowsNoOldValue() {
        requireReplicas(3);
        String alone = nodes.awaitLeader().name;
        String other = nodes.follower();
        nodes.isolate(alone);
        write(1);

        assertThat(get(alone)).doesNotStartWith("v");
        assertThat(get(other)).isEqualTo(newest());
        nodes.heal();
        nodes.settle();
        assertThat(get(alone)).isEqualTo(newest());
    }

    @Test
    void underAMinimumOfReplicasEveryGetDuringAMoveShowsTheNewest() {
        requireReplicas(3);
        assertNewestDuringAMove();
    }

    private void assertNewestDuringAMove(String... headers) {
        String old = nodes.awaitLeader().name;
        String next = nodes.follower();
        nodes.cluster.runUntil(() -> nodes.cluster.moveLeader(TestingSimCluster.OTHER, next), 20 * SECOND);
        nodes.lateness.put(old, SECOND / 2);
        nodes.move("S", TestingSimCluster.OTHER);

        long end = nodes.cluster.now() + 4 * SECOND;
        while (nodes.cluster.now() < end) {
            write(1);
            nodes.nodes.keySet().forEach(node -> assertThat(get(node, headers)).isEqualTo(newest()));
        }
        assertThat(nodes.group("S")).isEqualTo(TestingSimCluster.OTHER);
    }

    @Test
    void aStreamsMetadataOverridesTheAccountsChoiceOfReaders() {
        for (boolean leader : new boolean[] {true, false}) {
            if (!leader) {
                requireReplicas(3);
            }
            nodes.create(
                    "T" + leader, "\"allow_direct\":true,\"metadata\":{\"penstock.leader_reads\":\"" + leader + "\"}");
            nodes.cluster.run(SECOND);

            assertThat(nodes.nodes.keySet())
                    .filteredOn(node -> nodes.router.subscribes(node, "$JS.API.DIRECT.GET.T" + leader))
                    .hasSize(leader ? 1 : 3);
        }
    }

    @Test
    void everyReplicaAnswers() {
        for (String node : nodes.nodes.keySet()) {
            assertThat(takesGets(node)).isTrue();
            assertThat(get(node)).isEqualTo(newest());
        }
    }

    @Test
    void readsGoOnThroughAnElection() {
        nodes.crash(nodes.awaitLeader().name, false);
        for (int i = 0; i < 300; i++) {
            for (String node : nodes.nodes.keySet()) {
                assertThat(takesGets(node)).isTrue();
                assertThat(get(node)).isEqualTo(newest());
            }
            nodes.cluster.run(SECOND / 20);
        }
        assertThat(nodes.leader()).isNotNull();
    }

    @Test
    void theLastReplicaAnswersOnlyThoseWhoAcceptAnOldValue() {
        String last = nodes.awaitLeader().name;
        nodes.crash(nodes.follower(), false);
        nodes.crash(nodes.follower(), false);
        nodes.cluster.run(60 * SECOND);
        assertThat(nodes.leader()).isNull();
        assertThat(get(last)).isEqualTo("503 No Leader");
        assertThat(get(last, "Penstock-Consistency", "stale")).isEqualTo(newest());
        assertThat(linearizable(last)).isEqualTo("503 No Leader");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatIsCutOffShowsNoValueOlderThanTenSeconds(boolean led) {
        String alone = led ? nodes.awaitLeader().name : nodes.follower();
        String other = led ? nodes.follower() : nodes.awaitLeader().name;
        String old = newest();
        nodes.isolate(alone);
        long cut = nodes.cluster.now();
        assertThat(linearizable(alone)).isEqualTo("503 No Leader");
        write(200);
        nodes.cluster.run(cut + 10 * SECOND - nodes.cluster.now());
        for (int i = 0; i < 3; i++) {
            assertThat(get(alone)).isIn("503 No Leader", "no answer");
            if (led) {
                assertThat(get(alone, "Penstock-Consistency", "stale")).isEqualTo(old);
            }
            nodes.cluster.run(20 * SECOND);
        }
        // Message gets, and the consumers that list keys and read objects, need the leader.
        assertThat(nodes.requestAt(alone, 5 * SECOND, "$JS.API.STREAM.MSG.GET.S", "{\"last_by_subj\":\"s.1\"}"))
                .satisfies(ReplicaReadsTest::assertNoData);
        assertThat(nodes.requestAt(alone, 5 * SECOND, "$JS.API.STREAM.SUBJECTS.S", "{}"))
                .satisfies(ReplicaReadsTest::assertNoData);
        assertThat(nodes.requestAt(
                        alone, 5 * SECOND, "$JS.API.CONSUMER.CREATE.S.keys", "{\"stream_name\":\"S\",\"config\":{}}"))
                .satisfies(ReplicaReadsTest::assertNoData);
        assertThat(linearizable(alone)).isIn("503 No Leader", "no answer");
        assertThat(linearizable(other)).isEqualTo(newest());

        nodes.heal();
        nodes.cluster.runUntil(() -> !nodes.nodes.get(alone).log.leader().isEmpty(), 10 * SECOND);
        nodes.cluster.run(SECOND / 1000);
        assertOnlyTheNewestUntilItTakesGets(alone);
    }

    @Test
    void aReplicaThatReachesTheOthersAndFindsNoLeaderLeavesTheGetsToThem() {
        Node deaf = nodes.awaitLeader();
        nodes.isolate(deaf.name);
        write(5);
        nodes.cluster.runUntil(() -> !deaf.engine.leading(), 20 * SECOND);
        nodes.heal();
        nodes.cluster.deafen(deaf.name, GROUP);
        nodes.cluster.run(13 * SECOND);
        assertThat(deaf.log.leader()).isEmpty();
        assertThat(get(deaf.name)).isEqualTo(newest());
    }

    @Test
    void aReplicaThatComesBackAnswersOnlyOnceItHasCaughtUp() {
        String away = nodes.follower();
        nodes.crash(away, false);
        write(200);
        nodes.cluster.deafen(away, GROUP);
        nodes.restart(away);
        nodes.cluster.run(SECOND);
        assertThat(get(away)).isEqualTo(newest());
        nodes.heal();
        assertOnlyTheNewestUntilItTakesGets(away);
    }

    @Test
    void aReplicaThatFallsBehindLeavesTheGetsToTheOthers() {
        String slow = nodes.follower();
        nodes.cluster.deafen(slow, GROUP);
        write(5);
        nodes.cluster.run(13 * SECOND);
        assertThat(get(slow)).isEqualTo(newest());
        nodes.heal();
        assertOnlyTheNewestUntilItTakesGets(slow);
    }

    @Test
    void aReplicaThatIsRepairedLeavesTheGetsToTheOthers() {
        Node follower = nodes.nodes.get(nodes.follower());
        long id = nodes.stream("S").machine().id();
        follower.engine.damaged(id, "a.seg", "as a test wants it");
        nodes.cluster.runUntil(() -> follower.engine.streams().repairing(id), SECOND);
        assertOnlyTheNewestUntilItTakesGets(follower.name);
        assertThat(follower.hosts.repairCounts().repaired()).isEqualTo(1);
    }

    @Test
    void aCopyThatIsOnItsWayToAnotherGroupIsNotRead() {
        for (int i = 0; i < 20; i++) {
            nodes.publish("s.2", "x".repeat(100_000), "large" + i);
        }
        write(1);
        nodes.settle();
        nodes.move("S", TestingSimCluster.OTHER);
        long end = nodes.cluster.now() + 10 * SECOND;
        while (nodes.cluster.now() < end) {
            nodes.nodes.keySet().forEach(node -> assertThat(get(node)).isEqualTo(newest()));
            nodes.cluster.run(nodes.moving("S") ? SECOND / 1000 : SECOND / 10);
        }
        assertThat(nodes.group("S")).isEqualTo(TestingSimCluster.OTHER);
    }

    @Test
    void aLinearizableGetShowsNothingOfTheGroupAStreamHasLeft() {
        // The old group's leader hears late that the move is over, and keeps its fenced copy so long.
        String old = nodes.awaitLeader().name;
        String next = nodes.follower();
        nodes.cluster.runUntil(() -> nodes.cluster.moveLeader(TestingSimCluster.OTHER, next), 20 * SECOND);
        nodes.lateness.put(old, SECOND / 2);
        nodes.move("S", TestingSimCluster.OTHER);
        long end = nodes.cluster.now() + 4 * SECOND;
        while (nodes.cluster.now() < end) {
            write(1);
            nodes.nodes.keySet().forEach(node -> assertThat(linearizable(node)).isIn(newest(), "503 No Leader"));
        }
        assertThat(nodes.group("S")).isEqualTo(TestingSimCluster.OTHER);
        nodes.nodes.keySet().forEach(node -> assertThat(linearizable(node)).isEqualTo(newest()));
    }

    @Test
    void aClientSeesWhatItWroteAtTheReplicaThatAcknowledgedIt() {
        nodes.crash(nodes.follower(), false);
        String follower = nodes.follower();
        for (int i = 0; i < 30; i++) {
            write(1);
            assertThat(get(follower)).isEqualTo(newest());
        }
    }

    @Test
    void aLinearizableGetWaitsForTheNextLeader() {
        String follower = nodes.follower();
        nodes.crash(nodes.awaitLeader().name, false);
        assertThat(linearizable(follower)).isEqualTo(newest());
    }

    @Test
    void aLinearizableGetSeesEverythingAcknowledged() {
        for (int i = 0; i < 30; i++) {
            write(1);
            assertThat(linearizable("n" + (1 + i % 3))).isEqualTo(newest());
        }
    }

    @Test
    void aLinearizableGetAtAReplicaThatLagsWaitsForItOrFails() {
        String slow = nodes.follower();
        String old = newest();
        nodes.cluster.deafen(slow, GROUP);
        write(5);
        assertThat(get(slow)).isEqualTo(old);
        assertThat(linearizable(slow)).isEqualTo("503 No Leader");
        nodes.cluster.loop(slow).schedule(SECOND, nodes::heal);
        assertThat(takesGets(slow)).isTrue();
        assertThat(linearizable(slow)).isEqualTo(newest());
    }
}
