package io.penstock.jetstream.move;

import static io.penstock.jetstream.TestingSimCluster.GROUP;
import static io.penstock.jetstream.TestingSimCluster.OTHER;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.MoveMark;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Inbox;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.storage.StreamStore;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One connection to n2 pipelines publishes while a stream leaves n1, which hears late that the move has ended. */
class MoveOrderTest {
    private TestingSimCluster nodes;
    private Inbox acks;
    private int sent;
    private boolean withReply = true;
    private boolean noAck;
    private boolean identical;

    private void start(String region) {
        nodes = new TestingSimCluster(11, region);
        nodes.moveLeader("n1");
        nodes.moveOther("n2");
        nodes.create("S", "\"subjects\":[\"s.>\"],\"allow_atomic\":true,\"no_ack\":" + noAck);
        nodes.lateness.put("n1", SECOND / 10);
        acks = nodes.new Inbox("acks.*");
    }

    private void publish() {
        sent++;
        nodes.router
                .client("n2")
                .publish(
                        "s.x",
                        withReply ? "acks." + sent : null,
                        new byte[0],
                        Integer.toString(identical ? 0 : sent).getBytes(UTF_8));
        nodes.cluster.run(SECOND / 500);
    }

    private void publishUntil(BooleanSupplier done) {
        int limit = sent + 10_000;
        while (!done.getAsBoolean()) {
            assertThat(sent).isLessThan(limit);
            publish();
        }
    }

    private void publishForASecond() {
        long end = nodes.cluster.now() + SECOND;
        publishUntil(() -> nodes.cluster.now() >= end);
    }

    private void moveAndPublishThree() {
        nodes.move("S", OTHER);
        nodes.cluster.runUntil(() -> nodes.nodes.get("n2").stream("S") != null, 10 * SECOND);
        publishUntil(() -> sent == 3);
        assertThat(acks.messages).isEmpty();
    }

    private void assertStoredInOrderAfter(long nanos) {
        nodes.cluster.run(nanos);
        List<String> sequences = acks.messages.stream()
                .map(ack -> ack.subject() + "=" + TestingSimNode.json(ack).path("seq"))
                .toList();
        assertThat(sequences)
                .isEqualTo(IntStream.rangeClosed(1, sent)
                        .mapToObj(i -> "acks." + i + "=" + i)
                        .toList());
        assertThat(nodes.stream("S").waiting()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "east"})
    void keepsOrderFromThreeReplicasToOneAndStraightBack(String region) {
        start(region);
        for (String target : List.of("solo:n2", GROUP)) {
            nodes.move("S", target);
            publishUntil(() -> nodes.group("S").equals(target));
        }
        publishForASecond();
        assertStoredInOrderAfter(SECOND / 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "east"})
    void keepsOrderWhenTheStreamMovesOnAtOnce(String region) {
        start(region);
        nodes.lateness.put("n1", SECOND / 2);
        for (String target : List.of(OTHER, "solo:n3")) {
            nodes.move("S", target);
            publishUntil(() -> nodes.group("S").equals(target));
        }
        publishForASecond();
        assertStoredInOrderAfter(SECOND / 10);
    }

    @Test
    void publishesDoNotWaitOnceTheSourceHasStoppedListening() {
        start("");
        moveAndPublishThree();
        publishUntil(() -> !nodes.router.subscribes("n1", "s.x"));
        publish();
        assertStoredInOrderAfter(SECOND / 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "east"})
    void storesHeldPublishesWhenTheSourceDies(String region) {
        start(region);
        moveAndPublishThree();
        nodes.crash("n1", false);
        assertStoredInOrderAfter(4 * SECOND);
    }

    /** Publishes all through the move, so that some publishes wait at the source. */
    private void moveUnderLoad(String region, long sourceLateness) {
        start(region);
        nodes.lateness.put("n1", sourceLateness);
        nodes.move("S", OTHER);
        publishUntil(() -> nodes.nodes.get("n2").stream("S") != null);
    }

    private void assertSomeFailAndTheRestIsInOrder() {
        nodes.cluster.run(8 * SECOND);
        List<Integer> stored = acks.messages.stream()
                .filter(ack -> TestingSimNode.json(ack).has("seq"))
                .map(ack -> Integer.valueOf(ack.subject().substring("acks.".length())))
                .toList();
        assertThat(stored).isSorted().doesNotHaveDuplicates().endsWith(sent).hasSizeLessThan(sent);
        assertThat(nodes.stream("S").machine().store().state().lastSequence()).isEqualTo(stored.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "east"})
    void keepsOrderWhenTheSourceStallsForThreeSeconds(String region) {
        moveUnderLoad(region, 3 * SECOND);
        publishForASecond();
        assertStoredInOrderAfter(4 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "east"})
    void failsWhatTheSourceForwardsAfterTheHoldTimedOut(String region) {
        moveUnderLoad(region, 5 * SECOND);
        publishForASecond();
        assertSomeFailAndTheRestIsInOrder();
    }

    @ParameterizedTest
    @CsvSource({"'',false,false", "east,false,false", "'',true,false", "'',false,true"})
    void storesLatePublishesWhosePublisherWouldNotLearnOfTheirLoss(String region, boolean noAck, boolean newLeader) {
        this.noAck = noAck;
        withReply = noAck;
        moveUnderLoad(region, 5 * SECOND);
        if (newLeader) {
            nodes.moveOther("n3");
        }
        publishForASecond();
        nodes.cluster.run(8 * SECOND);
        assertThat(nodes.stream("S").machine().store().state().lastSequence()).isEqualTo(sent);
        assertThat(IntStream.rangeClosed(1, sent)
                        .mapToObj(seq -> nodes.api("STREAM.MSG.GET.S", "{\"seq\":" + seq + "}")
                                .at("/message/data")
                                .asText()))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"'',false,n3", "'',true,n3", "'',false,n3 n2", "east,false,n3"})
    void newLeadersStoreEachPublishOnceAfterTheSourceStalled(String region, boolean noAck, String leaders) {
        this.noAck = noAck;
        withReply = noAck;
        moveUnderLoad(region, 7 * SECOND);
        publishForASecond();
        nodes.cluster.run(3 * SECOND);
        for (String leader : leaders.split(" ", -1)) {
            nodes.moveOther(leader);
            publish();
            nodes.cluster.run(SECOND / 10);
        }
        nodes.cluster.run(10 * SECOND);

        StreamStore store = nodes.stream("S").machine().store();
        assertThat(LongStream.rangeClosed(1, store.state().lastSequence())
                        .mapToObj(seq ->
                                Integer.valueOf(new String(store.load(seq).payload(), UTF_8)))
                        .sorted())
                .isEqualTo(IntStream.rangeClosed(1, sent).boxed().toList());
        assertThat(nodes.stream("S").machine().arrival()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"'',100", "'',5000", "east,100"})
    void storesEachOfManyIdenticalPublishes(String region, long sourceLatenessMillis) {
        identical = true;
        withReply = false;
        moveUnderLoad(region, sourceLatenessMillis * SECOND / 1000);
        publishUntil(() -> !nodes.router.subscribes("n1", "s.x"));
        publishForASecond();
        nodes.cluster.run(8 * SECOND);

        assertThat(nodes.stream("S").machine().store().state().lastSequence()).isEqualTo(sent);
    }

    @Test
    void storesNothingTwiceWhenMorePublishesGoAheadThanItCanHash() {
        withReply = false;
        moveUnderLoad("", 7 * SECOND);
        nodes.cluster.run(4 * SECOND);
        for (int burst = 0; burst < 101; burst++) {
            for (int i = 0; i < 1_000; i++) {
                nodes.router
                        .client("n2")
                        .publish(
                                "s.x",
                                null,
                                new byte[0],
                                Integer.toString(++sent).getBytes(UTF_8));
            }
            nodes.cluster.run(SECOND / 100);
        }
        publishUntil(() -> !nodes.router.subscribes("n1", "s.x"));
        nodes.cluster.run(8 * SECOND);

        assertThat(nodes.stream("S").machine().store().state().lastSequence()).isEqualTo(sent);
    }

    @Test
    void aNewLeaderStoresWhatTheEarlierOneHeldBehindForwardedPublishes() {
        withReply = false;
        moveUnderLoad("", SECOND / 10);
        long imported =
                nodes.nodes.get("n2").stream("S").machine().store().state().lastSequence();
        publishUntil(() ->
                nodes.nodes.get("n2").stream("S").machine().store().state().lastSequence() > imported);
        // The target refuses a question about another stream, and the source asks again.
        nodes.questions.rewrite = request -> PeerQuestion.decode(request).kind() == PeerQuestion.Kind.PASS_ON
                ? PeerQuestion.Kind.PASS_ON.encode(OTHER, Integer.MAX_VALUE, 0)
                : request;
        publish();
        publish();
        nodes.cluster.run(SECOND / 10);
        assertThat(nodes.nodes.get("n2").stream("S").waiting()).isPositive();
        nodes.moveOther("n3");
        nodes.questions.rewrite = request -> request;
        nodes.cluster.run(8 * SECOND);

        assertThat(nodes.stream("S").machine().store().state().lastSequence()).isEqualTo(sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "east"})
    void aNewLeaderFailsWhatWasOvertakenUnderTheEarlierOne(String region) {
        moveUnderLoad(region, 7 * SECOND);
        publishForASecond();
        nodes.cluster.run(3 * SECOND);
        nodes.moveOther("n3");
        assertSomeFailAndTheRestIsInOrder();
    }

    @Test
    void theTargetsNextLeaderStoresNothingTwiceOrOutOfOrder() {
        moveUnderLoad("", 3 * SECOND);
        nodes.moveOther("n3");
        publishForASecond();
        assertSomeFailAndTheRestIsInOrder();
    }

    @Test
    void keepsOrderWhenTheSourcesLeaderChangesBeforeItHasForwarded() {
        start("");
        nodes.lateness.put("n1", SECOND);
        nodes.lateness.put("n3", SECOND);
        moveAndPublishThree();
        nodes.moveLeader("n3");
        publishForASecond();
        assertStoredInOrderAfter(4 * SECOND);
    }

    /** The target gets the source's next piece without its publishes. */
    private void loseTheNextPiece() {
        nodes.questions.rewrite = request -> {
            if (PeerQuestion.decode(request).kind() != PeerQuestion.Kind.PASS_ON) {
                return request;
            }
            nodes.questions.rewrite = UnaryOperator.identity();
            long generation = nodes.nodes.get("n2").stream("S").machine().generation();
            return Arrays.copyOf(request, PeerQuestion.Kind.PASS_ON.encode(OTHER, generation, 0).length + 1);
        };
    }

    @Test
    void keepsOrderWhenAForwardedPieceIsLost() {
        start("");
        moveAndPublishThree();
        loseTheNextPiece();
        publishForASecond();
        assertStoredInOrderAfter(SECOND);
    }

    /** Brings a publish to one node, as a route does that lags behind the others. */
    private void deliverAt(String node, int number, int mark) {
        byte[] payload = Integer.toString(number).getBytes(UTF_8);
        nodes.router.deliverAt(node, new TestingMessage("s.x", "acks." + number, new byte[0], payload).marked(mark));
    }

    @Test
    void aForwardedCopyDoesNotPassAnEarlierPublishOnASlowRouteToTheTarget() {
        start("");
        AtomicInteger mark = new AtomicInteger();
        nodes.router.client("outside").subscribe("s.x", message -> mark.set(message.moveMark()));
        moveAndPublishThree();
        nodes.cluster.runUntil(() -> acks.messages.size() == 3, SECOND);
        loseTheNextPiece();
        for (String node : List.of("n1", "n2")) {
            for (int number : List.of(4, 5)) {
                deliverAt(node, number, mark.get());
                nodes.cluster.run(SECOND / 100);
            }
        }
        sent = 5;
        assertStoredInOrderAfter(SECOND);
    }

    @Test
    void failsAPublishThatASlowRouteBringsToTheSourceAfterItHasCaughtUp() {
        start("");
        nodes.move("S", OTHER);
        nodes.cluster.runUntil(() -> nodes.nodes.get("n2").stream("S") != null, 10 * SECOND);
        sent = 2;
        deliverAt("n2", 2, MoveMark.NONE);
        nodes.questions.rewrite = request -> {
            long generation = nodes.nodes.get("n2").stream("S").machine().generation();
            byte[] caughtUp = PeerQuestion.Kind.PASS_ON.encode(OTHER, generation, PublishForwarder.CAUGHT_UP);
            if (Arrays.mismatch(request, caughtUp) == caughtUp.length) {
                deliverAt("n1", 1, MoveMark.NONE);
                deliverAt("n1", 2, MoveMark.NONE);
            }
            return request;
        };
        assertSomeFailAndTheRestIsInOrder();
    }

    @Test
    void keepsOrderOfPublishesThatWaitForTheSourcesJournalAtTheFence() {
        start("");
        nodes.rooms.get("n1").behind = true;
        nodes.move("S", OTHER);
        publishUntil(() -> nodes.nodes.get("n2").stream("S") != null);
        nodes.rooms.get("n1").behind = false;
        assertStoredInOrderAfter(SECOND);
    }

    @Test
    void anAtomicBatchStaysBehindPublishesThatWaitAtTheSource() {
        moveUnderLoad("", SECOND / 10);
        nodes.send(
                "s.x",
                "acks." + ++sent,
                "",
                "Nats-Batch-Id",
                "b",
                "Nats-Batch-Sequence",
                "1",
                "Nats-Batch-Commit",
                "1");
        assertStoredInOrderAfter(SECOND);
    }

    @Test
    void aPlannedTransferWaitsForTheSource() {
        moveUnderLoad("", SECOND / 2);
        publish();
        AtomicInteger answeredBefore = new AtomicInteger();
        nodes.nodes.get("n2").groups.get(1).engine.leaders().settle(() -> answeredBefore.set(acks.messages.size()));
        assertStoredInOrderAfter(2 * SECOND);
        assertThat(answeredBefore).hasValue(sent);
    }

    @Test
    void aRequestWaitsForHeldPublishes() {
        start("");
        moveAndPublishThree();
        assertThat(nodes.api("STREAM.MSG.GET.S", "{\"seq\":3}")
                        .at("/message/seq")
                        .asInt())
                .isEqualTo(3);
    }

    @Test
    void aDeposedTargetLeavesHeldPublishesToTheSource() {
        start("");
        nodes.lateness.put("n1", SECOND);
        moveAndPublishThree();
        nodes.moveOther("n3");
        assertStoredInOrderAfter(3 * SECOND);
    }
}
