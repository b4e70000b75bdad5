package io.penstock.jetstream.stream.publish;

import static io.penstock.jetstream.TestingSimCluster.GROUP;
import static io.penstock.jetstream.TestingSimCluster.OTHER;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.routing.RepublishReply;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stream S republishes into stream T. */
class RepublishTest {
    private static final String SOURCE = "'subjects':['s.*'],'republish':{'src':'s.*','dest':'t.$1'}";
    private static final StreamSubjects TARGET = new StreamSubjects("T", List.of("t.*"));

    private static TestingSimCluster cluster(long seed, String source) {
        TestingSimCluster nodes = new TestingSimCluster(seed);
        nodes.router.taker = TARGET;
        nodes.create("S", Stored.json(SOURCE + source));
        nodes.create("T", Stored.json("'subjects':['t.*']"));
        nodes.move("T", OTHER);
        nodes.cluster.runUntil(() -> !nodes.moving("T"), 60 * SECOND);
        nodes.settle();
        return nodes;
    }

    private static TestingSimNode node(String source, String target) {
        TestingSimNode node = new TestingSimNode().start();
        node.client.taker = TARGET;
        node.createStream("S", Stored.json(SOURCE + source));
        node.createStream("T", Stored.json("'subjects':['t.*']" + target));
        return node;
    }

    private static List<String> numbers(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList();
    }

    private static List<String> payloads(StreamMachine stream) {
        return LongStream.rangeClosed(1, stream.store().state().lastSequence())
                .mapToObj(stream.store()::load)
                .filter(Objects::nonNull)
                .map(StoredMessage::payload)
                .map(payload -> new String(payload, StandardCharsets.UTF_8).strip())
                .toList();
    }

    private static void assertArrived(TestingSimCluster nodes, int last) {
        nodes.cluster.run(10 * SECOND);
        assertThat(payloads(nodes.stream("T").machine())).isEqualTo(numbers(last));
        Outbox outbox = nodes.stream("S").machine().features().outbox();
        assertThat(outbox.confirmed()).isEqualTo(last);
        assertThat(outbox.after(0)).isNull();
        nodes.assertEqualReplicas();
    }

    @Test
    void aDirectGetOfARepublishedMessageDescribesOnlyTheStreamThatWasAsked() {
        TestingSimNode node = node("", ",'allow_direct':true");
        node.publish("t.first", "0");
        node.publish("s.a", "1", "Own", "kept");
        node.loop.advance(SECOND);

        String headers = node.request("$JS.API.DIRECT.GET.T.t.a", "").headers();
        assertThat(headers.lines().filter(line -> line.matches("(Own|Nats-(Stream|Subject|Sequence)):.*")))
                .containsExactly("Own: kept", "Nats-Stream: T", "Nats-Subject: t.a", "Nats-Sequence: 2");
        assertThat(headers).containsOnlyOnce("Nats-Time-Stamp:");

        TestingSimNode.Inbox batch = node.inbox();
        node.send("$JS.API.DIRECT.GET.T", batch.subject, Stored.json("{'seq':1,'batch':2}"));
        node.loop.advance(SECOND);
        assertThat(batch.messages.get(1).headers())
                .containsOnlyOnce("Nats-Last-Sequence:")
                .contains("Nats-Last-Sequence: 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'max_msgs_per_subject':1"})
    void theNextLeaderRepublishesWhatWasUnderWay(String source) {
        for (int millis = 0; millis < 12; millis++) {
            TestingSimCluster nodes = cluster(millis, source);
            String leader = nodes.awaitLeader().name;
            numbers(20).forEach(n -> nodes.send("s.a", null, n, "Nats-Msg-Id", n));
            nodes.cluster.run(millis * SECOND / 1000);
            nodes.crash(leader, false);
            numbers(25).forEach(n -> nodes.publish("s.a", n, n));
            nodes.restart(leader);
            assertArrived(nodes, 25);
        }
    }

    @Test
    void aStreamThatWasAwayGetsMoreThanTheOutboxHoldsWhileSubscribersGoOn() {
        TestingSimCluster nodes = cluster(1, "");
        TestingSimCluster.Inbox subscriber = nodes.new Inbox("t.*");
        nodes.router.link = (_, subject, _) -> !subject.startsWith("t.");
        int count = Outbox.MAX_HELD_BYTES / 100_000 + 10;
        numbers(count).forEach(n -> nodes.publish("s.a", n + " ".repeat(100_000), n));
        nodes.cluster.run(SECOND);
        Outbox outbox = nodes.stream("S").machine().features().outbox();
        assertThat(outbox.told()).isEqualTo(count);
        assertThat(outbox.confirmed()).isZero();
        assertThat(outbox.memoryBytes()).isLessThan(Outbox.MAX_HELD_BYTES + 1_000);

        nodes.moveLeader(nodes.follower());
        nodes.router.link = (_, _, _) -> true;
        assertArrived(nodes, count);
        assertThat(subscriber.messages)
                .extracting(message -> RepublishReply.parse(message.reply()).audience())
                .containsOnly(RepublishReply.Audience.STREAM);
    }

    @ParameterizedTest
    @ValueSource(strings = {",'max_msgs_per_subject':1", ",'allow_rollup_hdrs':true", ",'retention':'workqueue'"})
    void aStreamThatReplacesMessagesRefusesWhatItCannotKeepForTheOther(String source) {
        TestingSimCluster nodes = cluster(4, source);
        nodes.router.link = (_, subject, _) -> !subject.startsWith("t.");
        String padding = " ".repeat(Outbox.MAX_HELD_BYTES / 8);
        numbers(8).forEach(n -> nodes.publish("s.a", n + padding, n));
        TestingSimCluster.Inbox refused = nodes.inbox();
        nodes.send("s.a", refused.subject, "refused");
        assertThat(refused.await(5 * SECOND).payload()).contains("10047", "republishes into takes no messages");

        nodes.moveLeader(nodes.follower());
        TestingSimCluster.Inbox delayed = nodes.inbox();
        List.of("9", "10").forEach(n -> nodes.send("s.a", delayed.subject, n));
        nodes.cluster.run(SECOND);
        assertThat(delayed.messages).isEmpty();
        nodes.router.link = (_, _, _) -> true;
        assertArrived(nodes, 10);
    }

    @Test
    void aBurstAboveTheOutboxsSizeIsKeptWhole() {
        TestingSimCluster nodes = cluster(5, ",'max_msgs_per_subject':1");
        nodes.router.link = (_, subject, _) -> !subject.startsWith("t.");
        String padding = " ".repeat(Outbox.MAX_HELD_BYTES / 8);
        numbers(12).forEach(n -> nodes.send("s.a", null, n + padding));
        nodes.cluster.run(SECOND / 2);
        nodes.router.link = (_, _, _) -> true;
        assertArrived(nodes, 12);
    }

    @Test
    void aFullOutboxLeavesDeleteMarkersToTheStoreAndTakesWhatIsNotRepublished() {
        TestingSimNode node = new TestingSimNode().start();
        node.client.taker = TARGET;
        node.createStream(
                "S",
                Stored.json(SOURCE.replace("['s.*']", "['s.*','other']")
                        + ",'max_msgs_per_subject':1,'allow_msg_ttl':true,'allow_rollup_hdrs':true,"
                        + "'subject_delete_marker_ttl':" + 60 * SECOND + ",'max_age':" + 300 * SECOND));
        node.publish("s.b", "1", "Nats-TTL", "60s");
        IntStream.rangeClosed(2, 9).forEach(n -> node.publish("s.a", n + " ".repeat(Outbox.MAX_HELD_BYTES / 8)));
        Outbox outbox = node.stream("S").machine().features().outbox();
        long held = outbox.heldBytes();
        node.send("other", null, "stored");
        node.loop.advance(62 * SECOND);
        assertThat(node.payloads("S")).contains("stored");
        assertThat(outbox.heldBytes()).isEqualTo(held);

        node.createStream("T", Stored.json("'subjects':['t.*']"));
        node.loop.advance(5 * SECOND);
        assertThat(payloads(node.stream("T").machine()))
                .containsExactly("1", "2", "3", "4", "5", "6", "7", "8", "9", "");
    }

    @Test
    void theSecondStreamGetsADelayedJobOnlyWhenItIsDue() {
        TestingSimNode node = node(",'allow_msg_schedules':true", "");
        String due = "@at " + GoTime.format(node.loop.now() + 10 * SECOND);
        node.publish("s.later", "2", "Nats-Schedule", due, "Nats-Schedule-Target", "s.job");
        node.publish("s.job", "1");
        node.loop.advance(SECOND);
        assertThat(node.payloads("T")).isEqualTo(numbers(1));
        node.loop.advance(10 * SECOND);
        assertThat(node.payloads("T")).isEqualTo(numbers(2));
        assertThat(node.stream("T").refusedWithoutReply()).isZero();
    }

    @Test
    void aSubjectWithAWildcardHoldsUpNoOther() {
        TestingSimNode node = new TestingSimNode().start();
        node.client.taker = TARGET;
        node.createStream("S", Stored.json(SOURCE));
        node.createStream("T", Stored.json("'subjects':['t.a']"));
        assertThat(node.publish("s.*", "for nobody").has("error")).isFalse();
        node.publish("s.a", "1");
        node.loop.advance(5 * SECOND);
        assertThat(node.payloads("T")).isEqualTo(numbers(1));
    }

    @Test
    void aLostMessageOrAnswerKeepsTheOrderAndDoublesNothing() {
        TestingSimCluster nodes = cluster(2, "");
        int[] seen = {0};
        nodes.router.link = (_, subject, _) ->
                !(subject.startsWith("t.") || RepublishReply.matches(subject)) || ++seen[0] % 7 > 0 || seen[0] > 60;
        numbers(40).forEach(n -> nodes.send("s.a", null, n));
        nodes.cluster.run(20 * SECOND);
        assertArrived(nodes, 40);
    }

    @Test
    void unconfirmedMessagesMoveWithTheirStream() {
        TestingSimCluster nodes = cluster(3, ",'max_msgs':1");
        nodes.router.link = (_, subject, _) -> !subject.startsWith("t.");
        numbers(5).forEach(n -> nodes.publish("s.a", n, n));
        nodes.move("S", OTHER);
        nodes.cluster.runUntil(() -> !nodes.moving("S"), 60 * SECOND);
        assertThat(nodes.group("S")).isNotEqualTo(GROUP);
        nodes.router.link = (_, _, _) -> true;
        assertArrived(nodes, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeAloneRepublishesAfterACrash(boolean checkpoint) {
        TestingSimNode node = node(",'max_msgs_per_subject':1", "");
        node.publish("s.a", "1");
        node.stream("T").shutdown();
        node.publish("s.a", "2");
        node.publish("s.a", "3");
        if (checkpoint) {
            node.checkpoint();
        }
        node.crash();
        node.loop.advance(5 * SECOND);
        assertThat(node.payloads("T")).isEqualTo(numbers(3));
    }

    @Test
    void sequencesThatAStreamInMemoryUsesAgainAreNoRepeats() {
        TestingSimNode node = node(",'storage':'memory'", "");
        node.publish("s.a", "1");
        node.loop.advance(SECOND);
        node.crash();
        assertThat(node.publish("s.a", "2").get("seq").asLong()).isEqualTo(1);
        node.loop.advance(SECOND);
        assertThat(node.payloads("T")).isEqualTo(numbers(2));
    }

    @Test
    void aRefusedMessageIsCountedAndHoldsUpNoOther() {
        TestingSimNode node = node("", ",'max_msg_size':300,'no_ack':true");
        List.of("1", "x".repeat(400), "2", "3").forEach(payload -> node.send("s.a", null, payload));
        node.loop.advance(SECOND / 2);
        assertThat(node.payloads("T")).isEqualTo(numbers(3));
        assertThat(node.stream("T").refusedWithoutReply()).isEqualTo(1);
    }

    @Test
    void headersForTheFirstStreamDoNotMakeTheSecondRefuse() {
        TestingSimNode node = node(",'allow_msg_ttl':true,'allow_rollup_hdrs':true", "");
        node.publish("s.a", "1", "Nats-Expected-Stream", "S");
        node.publish("s.b", "2", "Nats-Expected-Last-Subject-Sequence", "0", "Nats-TTL", "1h");
        node.publish("s.b", "3", "Nats-Rollup", "sub", "Own", "kept");
        node.loop.advance(SECOND / 2);
        assertThat(node.payloads("T")).isEqualTo(numbers(3));
        assertThat(new String(node.stream("T").machine().store().load(3).headers(), StandardCharsets.UTF_8))
                .startsWith("NATS/1.0\r\nOwn: kept\r\nNats-Stream: S\r\n")
                .doesNotContain("Penstock-");
    }
}
