package io.penstock.jetstream.stream.publish;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.RequestId;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.account.Standing;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.metrics.RecoveryCheck;
import io.penstock.storage.StreamStore;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Publishes without ids from a node that lives, while leaders die, pause, hand over and lose their stream to another group. */
@Tag("generated")
class ResendSimulationTest {
    private static final String HOME = "n1";

    private TestingMembers cluster;
    private List<TestingSender> senders;
    private TestingSender sender;
    private int published;

    /** Whether every third message is an atomic batch of its own. */
    private boolean withBatches;

    private void start(long seed, int nodes, String config) {
        cluster = new TestingMembers(seed, nodes, nodes, "").withSoloStreams();
        cluster.awaitGroups(3);
        assertThat(Answers.error(cluster.create("S", 3, config.replace('\'', '"'))))
                .isZero();
        cluster.nodes.run(5 * SECOND);
        senders = List.of(new TestingSender(cluster, HOME, 1), new TestingSender(cluster, HOME, 2));
        sender = senders.getFirst();
    }

    private void run(int millis, boolean publishing) {
        for (int i = 0; i < millis; i += 5) {
            for (TestingSender each : senders) {
                if (publishing && cluster.nodes.random().nextInt(8) == 0) {
                    each.publish(Integer.toString(++published));
                    if (withBatches) {
                        String id = Integer.toString(++published);
                        each.request(
                                RequestId.Kind.BATCH,
                                "S.a",
                                id,
                                "Nats-Batch-Id",
                                id,
                                "Nats-Batch-Sequence",
                                "1",
                                "Nats-Batch-Commit",
                                "1");
                    }
                    each.publish(Integer.toString(++published));
                }
                each.step();
            }
            cluster.nodes.run(SECOND / 200);
        }
    }

    private StreamLeader stream() {
        return cluster.members.get(cluster.leader("S")).host.stream("S");
    }

    /** The stream's leader, after it has left the senders' node. */
    private String remoteLeader() {
        for (int tries = 0; cluster.leader("S").equals(HOME); tries++) {
            assertThat(tries).isLessThan(10);
            ask("STREAM.LEADER.STEPDOWN.S", "");
            run(2000, published > 0);
        }
        return cluster.leader("S");
    }

    private void ask(String subject, String body) {
        cluster.client.publish(
                "$JS.API." + subject,
                "_INBOX.x",
                new byte[0],
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private void fault(int millis) {
        String leader = remoteLeader();
        run(100, true);
        switch (cluster.nodes.random().nextInt(8)) {
            case 0 -> {
                cluster.crash(leader, true);
                run(millis, true);
                cluster.restart(leader);
            }
            case 1 -> {
                cluster.isolate(leader);
                run(millis, true);
                cluster.heal();
            }
            case 2 -> pause(leader::equals, millis);
            case 3 -> pause(node -> !node.equals(HOME), millis);
            case 4 -> senders.forEach(TestingSender::reconnect);
            case 5 -> ask("STREAM.LEADER.STEPDOWN.S", "");
            case 6 -> {
                // Each stall ends the lease and is too short for an election.
                for (int i = 0; i < 6; i++) {
                    pause(leader::equals, 1150);
                    run(40, true);
                }
            }
            default -> {
                for (int replicas : new int[] {1, 3}) {
                    ask(
                            "STREAM.UPDATE.S",
                            "{'name':'S','subjects':['S.>'],'allow_atomic':" + withBatches + ",'num_replicas':"
                                    + replicas + "}");
                    for (int i = 0; i < 20; i++) {
                        run(200, true);
                        sender.reconnect();
                    }
                    assertThat(stream().group().replicated()).isEqualTo(replicas == 3);
                }
            }
        }
        run(3000, true);
        run(3000, false);
        cluster.runWithCheckpoints(1);
    }

    private void pause(Predicate<String> which, int millis) {
        cluster.members.keySet().stream()
                .filter(which)
                .forEach(node -> cluster.nodes.pause(node, millis * SECOND / 1000));
        run(millis, true);
    }

    @Test
    void aBatchIsStoredInItsPlaceOrNotAtAll() {
        Seeds.play("resent batches", 8, seed -> new ResendSimulationTest().playBatches(seed));
    }

    private void playBatches(long seed) {
        start(seed, 3, "'allow_atomic':true");
        senders = List.of(sender);
        withBatches = true;
        for (int i = 0; i < 3; i++) {
            fault(2500);
        }

        StreamStore store = stream().machine().store();
        List<Integer> stored = LongStream.rangeClosed(1, store.state().lastSequence())
                .mapToObj(seq -> Integer.valueOf(new String(store.load(seq).payload(), StandardCharsets.UTF_8)))
                .toList();
        assertThat(stored).isSorted().doesNotHaveDuplicates().hasSizeGreaterThan(published * 5 / 6);
        assertThat(stored.stream().filter(number -> number % 3 != 2)).hasSize(published / 3 * 2);
    }

    @Test
    void shortFaultsFailNoPublish() {
        Seeds.play("resends", 20, seed -> new ResendSimulationTest().playShortFaults(seed));
    }

    @Test
    void longFaultsStoreNothingTwiceOrAgainstItsAnswer() {
        Seeds.play("resends-long", 20, seed -> new ResendSimulationTest().playLongFaults(seed));
    }

    private void playShortFaults(long seed) {
        long found = RecoveryCheck.INTEREST.found();
        start(seed, seed % 3 == 0 ? 5 : 3, "'allow_direct':true");
        sender.publish("0");
        sender.reconnect();
        run(100, false);
        for (int i = 0; i < 6; i++) {
            fault(500 + cluster.nodes.random().nextInt(2500));
        }
        assertAnswersAreTrue();
        for (TestingSender each : senders) {
            assertThat(each.sent.stream()
                            .filter(one -> !one.answers.toString().contains("seq"))
                            .count())
                    .as("failed")
                    .isZero();
            assertThat(each.held).isZero();
            assertThat(each.foundLost).isZero();
        }
        assertThat(sender.repeats).isPositive();
        assertThat(RecoveryCheck.INTEREST.found()).isEqualTo(found);
    }

    private void playLongFaults(long seed) {
        start(100 + seed, 3, "");
        for (int i = 0; i < 4; i++) {
            fault(3000 + cluster.nodes.random().nextInt(5000));
        }
        run(15_000, false);
        assertAnswersAreTrue();
        assertThat(senders).flatMap(each -> each.sent).allMatch(one -> one.answers.size() == 1, "has an answer");
        assertThat(senders).allMatch(each -> each.foundLost == 0);
    }

    private void startWithGateways() {
        start(1, 3, "");
        cluster.region = "C";
        for (String node : List.copyOf(cluster.members.keySet())) {
            if (!node.equals(HOME)) {
                cluster.crash(node, false);
                cluster.restart(node);
                run(5000, false);
            }
        }
    }

    @Test
    void publishesWaitWhileALeaderAsksItsStandbysRegion() {
        startWithGateways();
        var hosts = cluster.members.get(remoteLeader()).host.hosts();
        var remote = hosts.accounts().get("A").remoteToChange();
        remote.await("west", "S", Standing.Doubt.STARTED);
        Runnable changed = () -> hosts.withAccount("A")
                .forEach(host -> host.execute(() -> host.account("A").streams().regionsChanged()));
        changed.run();
        run(100, false);

        sender.publish("1");
        run(1500, false);
        assertThat(sender.sent.getFirst().answers).isEmpty();
        remote.stopAwaiting("west", "S");
        changed.run();
        run(500, false);
        assertThat(sender.sent.getFirst().answers).containsExactly(ack(1));
    }

    @Test
    void aPublishThatWaitsOutACheckForAPromotionIsNotReportedAsLost() {
        startWithGateways();
        var hosts = cluster.members.get(remoteLeader()).host.hosts();
        var remote = hosts.accounts().get("A").remoteToChange();
        Runnable changed = () -> hosts.withAccount("A")
                .forEach(host -> host.execute(() -> host.account("A").streams().regionsChanged()));
        remote.await("west", "S", Standing.Doubt.RECONNECTED);
        changed.run();
        run(100, false);
        sender.publish("0");
        run(3200, false);
        // Their answers fill a batch, which overtakes that of the first attempt.
        IntStream.range(1, 900).forEach(i -> sender.publish(Integer.toString(i)));
        run(500, false);
        remote.stopAwaiting("west", "S");
        changed.run();
        run(4000, false);

        assertAnswersAreTrue();
        assertThat(sender.repeats).isOne();
        assertThat(sender.foundLost).isZero();
    }

    private void assertAnswersAreTrue() {
        var store = stream().machine().store();
        Map<String, Long> stored = new HashMap<>();
        for (long sequence = 1; sequence <= store.state().lastSequence(); sequence++) {
            assertThat(stored.put(new String(store.load(sequence).payload(), StandardCharsets.UTF_8), sequence))
                    .as("stored before")
                    .isNull();
        }
        for (TestingSender each : senders) {
            long last = 0;
            for (TestingSender.Sent one : each.sent) {
                Long sequence = stored.get(new String(one.message.payload(), StandardCharsets.UTF_8));
                assertThat(one.answers)
                        .hasSizeLessThan(2)
                        .isSubsetOf(
                                TestingSender.UNCONFIRMED, sequence == null ? TestingSender.REFUSED : ack(sequence));
                if (sequence != null) {
                    assertThat(sequence).isGreaterThan(last);
                    last = sequence;
                }
            }
        }
        assertThat(stream().machine().features().recentPublishes().memoryBytes())
                .isLessThan(10_000);
    }

    private static String ack(long sequence) {
        return "{\"stream\":\"S\",\"seq\":" + sequence + "}";
    }

    /** The leader stores the publishes and dies before any answer arrives. */
    private List<String> answersOfTheNextLeader(Runnable publishes, Runnable meanwhile) {
        String leader = remoteLeader();
        sender.deaf = true;
        publishes.run();
        run(300, false);
        meanwhile.run();
        cluster.crash(leader, true);
        sender.deaf = false;
        run(3000, false);
        assertThat(sender.repeats).isPositive();
        return sender.sent.stream().flatMap(one -> one.answers.stream()).toList();
    }

    @Test
    void theNextLeaderGivesTheFirstOutcomeAlsoIfItWouldNowRefuse() {
        start(1, 3, "");
        String expected = "Nats-Expected-Last-Sequence";
        List<String> answers = answersOfTheNextLeader(
                () -> {
                    sender.publish("a", expected, "0", "Nats-Msg-Id", "a");
                    sender.publish("b", expected, "2");
                    sender.publish("a", "Nats-Msg-Id", "a");
                    sender.publish("c");
                },
                () -> cluster.limit(TestingSimNode.UNLIMITED.withPlan(
                        false, new Restriction(Restriction.Level.BLOCK_GROWTH, "x"))));
        assertThat(answers).hasSize(4).startsWith(ack(1)).endsWith(ack(2));
        assertThat(answers.get(1)).contains("wrong last sequence: 1");
        assertThat(answers.get(2)).contains("\"seq\":1,\"duplicate\"");
    }

    @Test
    void aResentIncrementCountsOnceAndShowsItsTotal() {
        start(1, 3, "'allow_msg_counter':true");
        List<String> answers = answersOfTheNextLeader(
                () -> List.of("+2", "+3").forEach(step -> sender.publish("", "Nats-Incr", step)), () -> {});
        assertThat(answers).map(answer -> answer.replaceAll(".*\"val\":", "")).containsExactly("\"2\"}", "\"5\"}");
    }

    @Test
    void anAckThatTheDeadLeaderHadNotLoggedReachesTheNext() {
        start(1, 3, "'retention':'workqueue'");
        String leader = remoteLeader();
        cluster.createConsumer("S", "c", "\"ack_policy\":\"explicit\"");
        cluster.store("S.a");
        String ack = cluster.request(cluster.router, SECOND, "$JS.API.CONSUMER.MSG.NEXT.S.c", "1")
                .reply();
        run(100, false);
        cluster.nodes.isolate(leader);
        sender.request(RequestId.Kind.ACK, ack, "+ACK");
        run(200, false);
        cluster.crash(leader, true);
        run(3500, false);
        assertThat(cluster.info("S").at("/state/messages").asInt()).isZero();
        assertThat(sender.held).isZero();
    }

    @Test
    void anAckThatWaitsOutAStallOfAllNodesIsNotReportedAsLost() {
        start(1, 3, "'retention':'workqueue'");
        cluster.createConsumer("S", "c", "\"ack_policy\":\"explicit\"");
        for (int millis = 0; millis <= 50; millis += 5) {
            cluster.store("S.a");
            String ack = cluster.request(cluster.router, SECOND, "$JS.API.CONSUMER.MSG.NEXT.S.c", "1")
                    .reply();
            run(100, false);
            sender.request(RequestId.Kind.ACK, ack, "+ACK");
            run(millis, false);
            cluster.members.keySet().forEach(node -> cluster.nodes.pause(node, 32 * SECOND / 10));
            run(8000, false);
        }
        assertThat(sender.repeats).isPositive();
        assertThat(sender.foundLost).isZero();
    }

    /** The leader has lost its lease and kept its role. */
    private void pauseFollowers(String leader) {
        cluster.members.keySet().stream()
                .filter(node -> !node.equals(leader))
                .forEach(node -> cluster.nodes.pause(node, 3 * SECOND / 2));
        run(1300, false);
        assertThat(cluster.members.get(leader).host.stream("S").group().sure()).isFalse();
    }

    @Test
    void aLeaderWithoutItsLeaseTakesAPublishAtOnceEvenBehindARefusedGet() {
        start(1, 3, "");
        String leader = remoteLeader();
        pauseFollowers(leader);
        sender.request(RequestId.Kind.GET, "$JS.API.STREAM.MSG.GET.S", "{\"seq\":1}");
        TestingSender.Sent publish = sender.publish("a");
        run(100, false);
        assertThat(cluster.members.get(leader).host.stream("S").waiting()).isEqualTo(1);

        run(3000, false);
        assertThat(publish.answers).containsExactly(ack(1));
        assertThat(sender.held).isZero();
    }

    @Test
    void theWaitForALeaderCountsFromTheEndOfItsTermAndNotOfItsLease() {
        start(1, 3, "");
        String leader = remoteLeader();
        TestingMembers.Member member = cluster.members.get(leader);
        var stream = member.traffic.leaders.find("A", "S.a");
        cluster.members.keySet().stream()
                .filter(node -> !node.equals(leader))
                .forEach(node -> cluster.nodes.pause(node, 20 * SECOND));
        cluster.nodes.runUntil(() -> member.host.stream("S") == null, 10 * SECOND);

        cluster.nodes.run(SECOND * 37 / 10);
        assertThat(stream.leader()).isNotNull();
        cluster.nodes.run(SECOND);
        assertThat(stream.leader()).isNull();
    }

    @Test
    void publishesStayNumberedWhileTheSourceOfAMoveToOneReplicaMayListen() {
        start(1, 3, "");
        StreamLeaders leaders = cluster.members.get(HOME).traffic.leaders;
        ask("STREAM.UPDATE.S", "{'name':'S','subjects':['S.>'],'num_replicas':1}");
        cluster.nodes.runUntil(() -> leaders.find("A", "S.a").leader().term() == 0, 10 * SECOND);

        assertThat(leaders.find("A", "S.a").keepsRequests()).isTrue();
        cluster.nodes.run(29 * SECOND);
        assertThat(leaders.find("A", "S.a").keepsRequests()).isTrue();
        cluster.nodes.run(2 * SECOND);
        assertThat(leaders.find("A", "S.a").keepsRequests()).isFalse();
    }

    @Test
    void aPublishThatIsLostOnAnOpenRouteIsSentAgain() {
        start(1, 3, "");
        remoteLeader();
        TestingSender.Sent publish = sender.publish("a");
        sender.dropRequests();
        run(3500, false);

        assertThat(publish.answers).containsExactly(ack(1));
        run(3500, false);
        assertThat(sender.foundLost).isEqualTo(1);
    }

    /** Returns the ack subjects of three deliveries that a leader sent and never logged. */
    private List<String> deliveriesOfALostLeader() {
        start(1, 3, "'retention':'workqueue'");
        String leader = remoteLeader();
        cluster.createConsumer("S", "c", "\"ack_policy\":\"explicit\"");
        List.of("S.a", "S.b", "S.c").forEach(cluster::store);
        run(100, false);
        cluster.nodes.isolate(leader);
        List<String> acks = Stream.generate(
                        () -> cluster.request(cluster.router, SECOND, "$JS.API.CONSUMER.MSG.NEXT.S.c", "1")
                                .reply())
                .limit(3)
                .toList();
        cluster.crash(leader, true);
        run(3500, false);
        assertThat(stream().consumer("c").live().deliveredStream()).isZero();
        return acks;
    }

    @Test
    void theNextLeaderConfirmsAnAckForADeliveryThatWasNeverLogged() {
        String second = deliveriesOfALostLeader().get(1);

        assertThat(cluster.request(cluster.router, SECOND, second, "+ACK")).isNotNull();
        var consumer = stream().machine().consumer("c");
        assertThat(LongStream.of(1, 2, 3).filter(consumer::needs)).containsExactly(1L, 3L);
        assertThat(consumer.deliveredStream()).isEqualTo(2);
    }

    @Test
    void anAckWithTheTimeOfAnotherMessageRecoversNoDelivery() {
        String[] tokens = deliveriesOfALostLeader().get(1).split("\\.", -1);
        tokens[7] = "1";
        sender.request(RequestId.Kind.ACK, String.join(".", tokens), "+ACK");
        run(500, false);

        assertThat(stream().consumer("c").live().deliveredStream()).isZero();
    }

    @Test
    void anAckForADeletedConsumerUsesUpNoOtherMessagesOnlyDelivery() {
        String second = deliveriesOfALostLeader().get(1);
        ask("CONSUMER.DELETE.S.c", "");
        run(500, false);
        cluster.createConsumer("S", "c", "\"ack_policy\":\"explicit\",\"max_deliver\":1");
        run(500, false);
        cluster.request(cluster.router, SECOND, "$JS.API.STREAM.LEADER.STEPDOWN.S", "");
        run(2000, false);
        assertThat(stream().consumer("c").live().created())
                .isLessThan(stream().group().leaderSince());

        sender.request(RequestId.Kind.ACK, second, "+ACK");
        run(500, false);

        assertThat(stream().consumer("c").live().deliveredStream()).isZero();
    }

    @Test
    void anAckFromBeforeAResetRecoversNoDelivery() {
        String second = deliveriesOfALostLeader().get(1);
        ask("CONSUMER.RESET.S.c", "");
        run(500, false);
        sender.request(RequestId.Kind.ACK, second, "+ACK");
        run(500, false);

        assertThat(stream().consumer("c").live().deliveredStream()).isZero();
    }

    @Test
    void aLeaderSubscribesAlthoughItNeverHeardThatItsDoubtHasEnded() {
        startWithGateways();
        var hosts = cluster.members.get(remoteLeader()).host.hosts();
        var remote = hosts.accounts().get("A").remoteToChange();
        remote.await("west", "S", Standing.Doubt.STARTED);
        hosts.withAccount("A")
                .forEach(host -> host.execute(() -> host.account("A").streams().regionsChanged()));
        run(100, false);
        long found = RecoveryCheck.INTEREST.found();

        remote.stopAwaiting("west", "S");
        run(10_100, false);
        TestingSender.Sent publish = sender.publish("1");
        run(500, false);

        assertThat(publish.answers).containsExactly(ack(1));
        assertThat(RecoveryCheck.INTEREST.found()).isGreaterThan(found);
    }

    @Test
    void withoutAQuorumAPublishWaitsAndLaterOnesAreRefusedAtOnce() {
        start(1, 3, "");
        remoteLeader();
        cluster.crash("n2", false);
        cluster.crash("n3", false);
        TestingSender.Sent first = sender.publish("a");
        run(3500, false);
        assertThat(first.answers).isEmpty();
        run(520, false);
        assertThat(first.answers).containsExactly(TestingSender.REFUSED);
        assertThat(sender.publish("b").answers).containsExactly(TestingSender.REFUSED);
        assertThat(sender.held).isZero();
    }

    @Test
    void anotherAccountFindsNoStreamByItsSubjectOrName() {
        start(1, 3, "");
        StreamLeaders leaders = cluster.members.get(HOME).traffic.leaders;
        for (String subject :
                List.of("S.a", "$JS.ACK.S.c.1.1.1.1.0", "$JS.API.CONSUMER.MSG.NEXT.S.c", "$JS.API.STREAM.MSG.GET.S")) {
            assertThat(leaders.find("A", subject)).isNotNull();
            assertThat(leaders.find("B", subject)).isNull();
        }
    }
}
