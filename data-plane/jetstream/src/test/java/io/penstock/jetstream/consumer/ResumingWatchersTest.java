package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Watchers of the stream K that create their consumer again at a consumer limit. In virtual time. */
class ResumingWatchersTest {
    private static final int LIMIT = 6;
    private static final int REFUSED = 10026;
    private static final int ASK_AGAIN = 10023;

    /** nats.go and the Java client leave the threshold at its default of 5 s. */
    private static final String WATCHER = "'ack_policy':'none','num_replicas':1";

    private static final String PYTHON_WATCHER = WATCHER + ",'inactive_threshold':300000000000";
    private static final String AT_SEQUENCE = ",'deliver_policy':'by_start_sequence','opt_start_seq':1";

    private final TestingMembers cluster = new TestingMembers(3, 3, 3, "").withSoloStreams();
    private final Map<String, InternalSubscription> subscriptions = new HashMap<>();

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
        limit(LIMIT);
        cluster.create("OTHER", 3, "");
    }

    private void limit(int consumers) {
        cluster.limit(new JetStreamLimits(-1, -1, -1, consumers, -1, -1, -1, false, Map.of())
                .withPolicy(3, true)
                .withPlan(true, Restriction.NONE));
    }

    /** Asks for a consumer without waiting. The list gets the error code of the answer, or 0. */
    private List<Integer> ask(String stream, String name, String settings) {
        List<Integer> answers = new ArrayList<>();
        String inbox = "_INBOX." + name;
        var _ = cluster.client.subscribe(inbox, answer -> answers.add(error(TestingSimNode.json(Message.of(answer)))));
        String body = "{'stream_name':'%s','config':{%s}}".formatted(stream, settings);
        cluster.client.publish(
                "$JS.API.CONSUMER.CREATE." + stream + "." + name,
                inbox,
                new byte[0],
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        return answers;
    }

    private int await(List<Integer> answers) {
        cluster.nodes.runUntil(() -> !answers.isEmpty(), 8 * SECOND);
        return answers.getFirst();
    }

    private List<Integer> watch(String name, String settings) {
        return watch("K", name, settings);
    }

    private List<Integer> watch(String stream, String name, String settings) {
        subscriptions.put(name, cluster.client.subscribe("to." + name, _ -> {}));
        return ask(stream, name, settings + ",'deliver_subject':'to." + name + "'");
    }

    /** Unsubscribes from the old consumer and asks for its replacement, as the libraries do. */
    private List<Integer> resume(String old, String settings) {
        subscriptions.get(old).close();
        return watch(old + "again", settings + AT_SEQUENCE);
    }

    private void delete(String name) {
        subscriptions.get(name).close();
        assertThat(error(cluster.api("CONSUMER.DELETE.K." + name, ""))).isZero();
    }

    private List<Integer> durable(String stream, String name) {
        return ask(stream, name, "'durable_name':'" + name + "'");
    }

    /** Creates the watchers w0, w1 and so on, up to the stream's limit or else the account's. */
    private void fill(int ownLimit, String settings) {
        cluster.create("K", 3, "\"max_consumers\":" + ownLimit);
        for (int i = 0; i < (ownLimit > 0 ? ownLimit : LIMIT); i++) {
            assertThat(await(watch("w" + i, settings))).isZero();
        }
        cluster.nodes.run(6 * SECOND);
    }

    /** Asks for another consumer again and again, in vain. */
    private void compete(String stream, long nanos) {
        for (long end = cluster.nodes.now() + nanos; cluster.nodes.now() < end; cluster.nodes.run(SECOND / 100)) {
            assertThat(await(durable(stream, "other"))).isEqualTo(REFUSED);
        }
    }

    private int consumers() {
        return cluster.api("STREAM.INFO.K", "").at("/state/consumer_count").asInt();
    }

    /** Resumes all watchers at once without deleting a consumer, and returns the answers. */
    private List<Integer> resumeAll(int count, String suffix, String settings) {
        List<List<Integer>> answers = IntStream.range(0, count)
                .mapToObj(i -> resume("w" + i + suffix, settings))
                .toList();
        return answers.stream().map(this::await).toList();
    }

    @ParameterizedTest
    @CsvSource({"-1,6,OTHER", "-1,6,K", "1,1,K", "3,3,K"})
    void allWatchersResumeAtALimitAndTheirOldConsumersExpire(int ownLimit, int watchers, String competitor) {
        fill(ownLimit, WATCHER);
        assertThat(resumeAll(watchers, "", WATCHER)).containsOnly(0);
        assertThat(consumers()).isEqualTo(2 * watchers);
        compete(competitor, 7 * SECOND);
        assertThat(consumers()).isEqualTo(watchers);
    }

    @ParameterizedTest
    @CsvSource({"-1,6", "3,3"})
    void oldConsumersWithALongThresholdAreEvictedForTheNextResumption(int ownLimit, int watchers) {
        fill(ownLimit, PYTHON_WATCHER);
        for (int round = 0; round < 3; round++) {
            assertThat(resumeAll(watchers, "again".repeat(round), PYTHON_WATCHER))
                    .containsOnly(0);
            cluster.nodes.run(2 * SECOND);
        }
    }

    @ParameterizedTest
    @CsvSource({"-1,OTHER", "150,K"})
    void manyAbandonedConsumersAboveTheLimitGiveWayAtOnce(int ownLimit, String stream) {
        limit(ownLimit > 0 ? 1_000 : 150);
        cluster.create("K", 3, "\"max_consumers\":" + ownLimit);
        for (int i = 0; i < 149; i++) {
            assertThat(await(watch("w" + i, PYTHON_WATCHER))).isZero();
        }
        assertThat(resumeAll(149, "", PYTHON_WATCHER)).containsOnly(0);
        cluster.nodes.run(2 * SECOND);
        assertThat(await(durable(stream, "last"))).isZero();
        assertThat(await(durable(stream, "more"))).isEqualTo(REFUSED);
    }

    @Test
    void aWatcherResumesAtANewLeaderAndAllReplicasKeepIt() {
        fill(3, WATCHER);
        String lost = cluster.leader("K");
        cluster.crash(lost, false);
        cluster.nodes.runUntil(() -> cluster.led().size() == 3, 10 * SECOND);
        cluster.nodes.run(SECOND);
        assertThat(await(watch("again", WATCHER + AT_SEQUENCE))).isZero();

        cluster.restart(lost);
        cluster.nodes.run(10 * SECOND);
        String preferred = "{\"placement\":{\"preferred\":\"" + lost + "\"}}";
        assertThat(error(cluster.api("STREAM.LEADER.STEPDOWN.K", preferred))).isZero();
        cluster.nodes.run(2 * SECOND);
        assertThat(cluster.leader("K")).isEqualTo(lost);
        assertThat(consumers()).isEqualTo(4);
    }

    @Test
    void concurrentWatchersOnAllNodesStopAtTwiceTheAccountsLimit() {
        List<String> nodes = List.of("n1", "n2", "n3");
        for (String node : nodes) {
            cluster.create(
                    node,
                    1,
                    "\"metadata\":{\"penstock.single_replica\":\"true\"},\"placement\":{\"tags\":[\"node:" + node
                            + "\"]}");
        }
        List<List<Integer>> answers = IntStream.range(0, 5 * LIMIT)
                .mapToObj(i -> watch(nodes.get(i % 3), "w" + i, WATCHER + AT_SEQUENCE))
                .toList();
        List<Integer> codes = answers.stream().map(this::await).toList();
        assertThat(codes)
                .containsOnly(0, ASK_AGAIN)
                .filteredOn(code -> code == 0)
                .hasSize(2 * LIMIT);
    }

    @Test
    void concurrentWatchersStopAtTwiceTheStreamsLimit() {
        fill(2, WATCHER);
        List<List<Integer>> answers = IntStream.range(0, 5)
                .mapToObj(i -> watch("r" + i, WATCHER + AT_SEQUENCE))
                .toList();
        assertThat(answers.stream().map(this::await)).containsExactlyInAnyOrder(0, 0, ASK_AGAIN, ASK_AGAIN, ASK_AGAIN);
        assertThat(consumers()).isEqualTo(4);
    }

    @Test
    void noOtherConsumerPassesTheLimitBesideResumingWatchers() {
        fill(-1, WATCHER);
        List<List<Integer>> answers = List.of(
                watch("OTHER", "resumed", WATCHER + AT_SEQUENCE),
                watch("OTHER", "fresh", WATCHER),
                watch("OTHER", "named", WATCHER + AT_SEQUENCE + ",'durable_name':'named'"),
                watch("OTHER", "acked", WATCHER.replace("none", "explicit") + AT_SEQUENCE),
                ask("OTHER", "pulling", WATCHER + AT_SEQUENCE));
        assertThat(answers.stream().map(this::await)).containsExactly(0, REFUSED, REFUSED, REFUSED, REFUSED);
    }

    @Test
    void aWatcherAboveTwiceALoweredLimitResumesWhenItAsksAgain() {
        fill(-1, WATCHER);
        limit(LIMIT / 2);
        assertThat(await(resume("w0", WATCHER))).isEqualTo(ASK_AGAIN);
        delete("w0");
        assertThat(await(resume("w0again", WATCHER))).isZero();
        assertThat(consumers()).isEqualTo(LIMIT);
    }

    @Test
    void aWatcherWithTheDefaultThresholdIsNotEvictedWhileItsClientReconnects() {
        fill(-1, WATCHER);
        subscriptions.get("w0").close();
        compete("K", 4 * SECOND);
        assertThat(cluster.api("CONSUMER.NAMES.K", "").toString()).contains("w0");
    }
}
