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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Watchers of the stream K that create their consumer again at a consumer limit. In virtual time. */
class ResumingWatchersTest {
    private static final int LIMIT = 6;
    private static final int REFUSED = 10026;

    /** nats.go and the Java client leave the threshold at its default of 5 s. */
    private static final String WATCHER = "'ack_policy':'none','num_replicas':1";

    private static final String PYTHON_WATCHER = WATCHER + ",'inactive_threshold':300000000000";
    private static final String AT_SEQUENCE = ",'deliver_policy':'by_start_sequence','opt_start_seq':1";

    private final TestingMembers cluster = new TestingMembers(3, 3, 3, "");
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
        subscriptions.put(name, cluster.client.subscribe("to." + name, _ -> {}));
        return ask("K", name, settings + ",'deliver_subject':'to." + name + "'");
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

    @ParameterizedTest
    @CsvSource({"-1,K,0", "-1,OTHER,0", "-1,OTHER,4", "1,K,0", "1,K,4", "3,K,4"})
    void noOtherConsumerTakesTheSlotHoweverLateTheOldOneIsDeleted(int ownLimit, String competitor, int seconds) {
        fill(ownLimit, WATCHER);
        List<Integer> again = resume("w0", WATCHER);
        compete(competitor, seconds * SECOND);
        delete("w0");
        compete(competitor, SECOND);
        assertThat(again).containsExactly(0);
    }

    @ParameterizedTest
    @CsvSource({"5000000000", "300000000000"})
    void aWatcherThatDeletesNothingGetsTheSlotWhenTheOldConsumerExpiresOrIsEvicted(long threshold) {
        String settings = WATCHER + ",'inactive_threshold':" + threshold;
        fill(-1, settings);
        List<Integer> again = resume("w0", settings);
        compete("OTHER", 7 * SECOND);
        assertThat(again).containsExactly(0);
    }

    @Test
    void aWatcherThatLostItsSubscriberWithTheLeaderWaitsForItsSlot() {
        fill(-1, WATCHER);
        cluster.crash(cluster.leader("K"), false);
        subscriptions.get("w0").close();
        cluster.nodes.runUntil(() -> cluster.led().size() == 3, 10 * SECOND);
        cluster.nodes.run(SECOND);
        assertThat(await(watch("again", WATCHER + AT_SEQUENCE))).isZero();
    }

    @Test
    void aDeletionAheadOfItsCreationReservesTheSlotWhileOtherWatchersResume() {
        fill(-1, WATCHER);
        List<Integer> first = resume("w0", WATCHER);
        delete("w0");
        assertThat(await(first)).isZero();

        delete("w1");
        compete("OTHER", 2 * SECOND);
        assertThat(await(resume("w1", WATCHER))).isZero();

        delete("w2");
        cluster.nodes.run(3 * SECOND);
        assertThat(await(durable("OTHER", "late"))).isZero();
    }

    @Test
    void aWatcherWithTheDefaultThresholdIsNotEvictedWhileItsClientReconnects() {
        fill(-1, WATCHER);
        subscriptions.get("w0").close();
        compete("K", 4 * SECOND);
        assertThat(cluster.api("CONSUMER.NAMES.K", "").toString()).contains("w0");
    }

    @Test
    void evictedConsumersReserveNoMoreSlotsThanAreWaitedFor() {
        fill(-1, PYTHON_WATCHER);
        subscriptions.values().forEach(InternalSubscription::close);
        assertThat(await(resume("w0", PYTHON_WATCHER))).isZero();
        for (int i = 1; i < LIMIT; i++) {
            assertThat(await(durable("OTHER", "d" + i))).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void keyListingsBesideResumingWatchersUseUpNoSlots(boolean afterRefusal) {
        cluster.create("K", 3, "");
        assertThat(await(watch("w", WATCHER))).isZero();
        if (afterRefusal) {
            limit(1);
            List<Integer> again = resume("w", WATCHER);
            delete("w");
            assertThat(await(again)).isZero();
            limit(LIMIT);
        }
        for (int round = 0; round < 20; round++) {
            assertThat(await(watch("keys" + round, WATCHER))).isZero();
            List<Integer> resumed = watch("r" + round, WATCHER + AT_SEQUENCE);
            delete("keys" + round);
            assertThat(await(resumed)).isZero();
            delete("r" + round);
            cluster.nodes.run(SECOND / 10);
        }
    }

    @Test
    void anApplicationThatRestartsAtANewLeaderGetsItsSlotsBack() {
        fill(-1, WATCHER);
        assertThat(error(cluster.api("STREAM.LEADER.STEPDOWN.K", ""))).isZero();
        delete("w0");
        assertThat(await(watch("restarted", WATCHER))).isZero();
    }

    @Test
    void aWatcherThatReplacesNoOtherIsRefusedBeforeItsClientTimesOut() {
        fill(-1, WATCHER);
        List<Integer> first = watch("first", WATCHER + AT_SEQUENCE);
        cluster.nodes.run(2 * SECOND);
        assertThat(first).containsExactly(REFUSED);
    }

    @Test
    void aWatcherResumesAboveALoweredLimitAndNoneIsAdded() {
        fill(-1, WATCHER);
        limit(1);
        List<Integer> again = resume("w0", WATCHER);
        List<Integer> more = watch("more", WATCHER + AT_SEQUENCE);
        delete("w0");
        assertThat(List.of(await(again), await(more))).containsExactlyInAnyOrder(0, REFUSED);
        assertThat(consumers()).isEqualTo(LIMIT);
    }

    @Test
    void evictionsForTheAccountLetNoStreamPassItsLimit() {
        cluster.create("K", 3, "\"max_consumers\":4");
        List<String> names = List.of("a", "b", "c");
        for (String name : names) {
            assertThat(await(watch("w" + name, PYTHON_WATCHER))).isZero();
            assertThat(await(durable("OTHER", "o" + name))).isZero();
        }
        subscriptions.values().forEach(InternalSubscription::close);
        cluster.nodes.run(2 * SECOND);

        List<List<Integer>> answers = new ArrayList<>();
        names.forEach(name -> answers.add(watch("r" + name, PYTHON_WATCHER + AT_SEQUENCE)));
        cluster.nodes.run(SECOND / 20);
        limit(100);
        names.forEach(name -> answers.add(durable("K", "d" + name)));
        answers.forEach(this::await);
        assertThat(consumers()).isEqualTo(4);
    }

    @Test
    void reservationsLetNoStreamPassItsLimit() {
        fill(3, WATCHER);
        List<Integer> again = resume("w0", WATCHER);
        delete("w0");
        assertThat(await(again)).isZero();
        delete("w1");
        delete("w2");
        assertThat(error(cluster.update("K", 3, "K.>", "\"max_consumers\":4"))).isZero();

        // Each of these sees the one free slot before any is in the log.
        List<List<Integer>> answers = new ArrayList<>(List.of(durable("K", "a"), durable("K", "b"), durable("K", "c")));
        cluster.nodes.run(SECOND / 2);
        answers.add(resume("w1", WATCHER));
        answers.add(resume("w2", WATCHER));
        answers.forEach(this::await);
        assertThat(consumers()).isEqualTo(4);
    }
}
