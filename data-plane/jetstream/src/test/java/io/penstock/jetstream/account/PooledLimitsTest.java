package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An account with pooled limits cannot pass them on three nodes, whatever it does at once. In virtual time. */
class PooledLimitsTest {
    private static final long LIMIT = 30_000;
    private static final List<String> STREAMS = List.of("A", "B", "C");

    private final List<JsonNode> answers = new ArrayList<>();
    private TestingMembers cluster;
    private InternalClient client;

    private static JetStreamLimits limits(long bytes, int streams, int consumers) {
        return new JetStreamLimits(bytes, bytes, streams, consumers, -1, -1, -1, false, Map.of());
    }

    private void form(long seed, JetStreamLimits limits) {
        cluster = new TestingMembers(seed, 3, 3, "").withSoloStreams();
        cluster.awaitGroups(3);
        pool(limits);
        client = cluster.router.client("outside");
        var _ = client.subscribe("answers", m -> answers.add(TestingSimNode.json(Message.of(m))));
    }

    private void pool(JetStreamLimits limits) {
        cluster.limit(limits.withPlan(true, Restriction.NONE));
    }

    private void create(String name, int replicas, String more) {
        JsonNode made = cluster.create(name, replicas, more);
        assertThat(error(made)).as(String.valueOf(made)).isZero();
    }

    /** Makes the three streams, each led by another node. */
    private void spread(int replicas, String storage) {
        for (int i = 0; i < 3; i++) {
            String placement = replicas == 1 ? ",\"placement\":{\"tags\":[\"node:n" + (i + 1) + "\"]}" : "";
            create(STREAMS.get(i), replicas, "\"storage\":\"" + storage + "\"" + placement);
            if (replicas > 1) {
                String group =
                        cluster.info(STREAMS.get(i)).at("/cluster/raft_group").asText();
                String node = "n" + (i + 1);
                cluster.nodes.runUntil(() -> cluster.nodes.moveLeader(group, node), 20 * SECOND);
            }
        }
        cluster.nodes.run(2 * SECOND);
        assertThat(STREAMS.stream()
                        .map(s -> cluster.info(s).at("/cluster/leader").asText()))
                .doesNotHaveDuplicates();
    }

    private void send(String subject, String body) {
        client.publish(subject, "answers", TestingSimNode.headers(), body.getBytes(StandardCharsets.UTF_8));
    }

    private List<Integer> awaitErrors(int count) {
        cluster.nodes.runUntil(() -> answers.size() == count, 60 * SECOND);
        return answers.stream().map(Answers::error).toList();
    }

    private long bytes(String stream) {
        return cluster.info(stream).at("/state/bytes").asLong();
    }

    private void write(String stream, int size) {
        assertThat(error(cluster.publish(stream + ".x", "x".repeat(size), stream + size)))
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"1,1,file", "2,1,memory", "3,3,file", "4,3,memory", "5,1,file", "6,3,file"})
    void publishersOnThreeLeadersFillTheLimitAndDoNotPassIt(long seed, int replicas, String storage) {
        form(seed, limits(LIMIT, -1, -1));
        spread(replicas, storage);

        for (int i = 0; i < 300; i++) {
            STREAMS.forEach(stream -> send(stream + ".x", "x".repeat(100)));
            cluster.nodes.run(seed > 4 ? SECOND / 1000 : 0);
        }

        assertThat(awaitErrors(900)).containsOnly(0, 10002);
        assertThat(STREAMS.stream().mapToLong(this::bytes).sum() * replicas).isBetween(LIMIT * 8 / 10, LIMIT);
    }

    @Test
    void messagesThatWaitForRoomStayInOrderAndBeforeARequest() {
        form(1, limits(LIMIT * 100, -1, -1));
        create("A", 3, "");

        for (int i = 0; i < 50; i++) {
            send("A." + i, "x");
        }
        JsonNode last = cluster.api("STREAM.MSG.GET.A", "{\"seq\":50}");

        assertThat(last.at("/message/subject").asText()).isEqualTo("A.49");
    }

    @Test
    void unreservedDataLeavesAReservationAlone() {
        form(1, limits(LIMIT, -1, -1));
        create("RESERVED", 3, "\"max_bytes\":8000");
        create("A", 1, "");

        cluster.fill("A.x", 10002);

        assertThat(bytes("A")).isBetween(5_800L, 6_000L);
        write("RESERVED", 7_000);
    }

    @Test
    void aReservationLeavesUnreservedDataAlone() {
        form(1, limits(LIMIT, -1, -1));
        create("A", 3, "");
        write("A", 5_000);
        long left = LIMIT - 3 * bytes("A");

        assertThat(error(cluster.create("B", 1, "\"max_bytes\":" + (left + 1)))).isEqualTo(10047);
        create("B", 1, "\"max_bytes\":" + (left - 1));
        assertThat(error(cluster.update("B", 1, "B.>", "\"max_bytes\":" + (left + 1))))
                .isEqualTo(10047);
        assertThat(error(cluster.update("B", 1, "B.>", "\"max_bytes\":" + left)))
                .isZero();
        assertThat(cluster.store("A.x")).isEqualTo(10002);

        cluster.api("STREAM.DELETE.B", "");
        assertThat(cluster.store("A.x")).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aReservationAndAPublishAtOnceDoNotShareTheirRoom(long seed) {
        form(seed, limits(LIMIT, -1, -1));
        spread(1, "file");

        send("$JS.API.STREAM.CREATE.R", "{\"name\":\"R\",\"max_bytes\":20000}");
        STREAMS.forEach(stream -> send(stream + ".x", "x".repeat(20_000)));

        assertThat(awaitErrors(4)).containsOnlyOnce(0);
    }

    @Test
    void moreReplicasNeedRoomForWhatIsStored() {
        form(1, limits(LIMIT, -1, -1));
        create("A", 1, "");
        write("A", 12_000);

        assertThat(error(cluster.update("A", 3, "A.>", ""))).isEqualTo(10047);
        assertThat(error(cluster.update("A", 2, "A.>", ""))).isZero();
    }

    @Test
    void aStreamBringsItsBytesAndConsumersIntoAnotherTier() {
        Map<String, JetStreamLimits> tiers = Map.of("R1", limits(LIMIT, -1, -1), "R3", limits(5_000, -1, 1));
        form(1, new JetStreamLimits(0, 0, -1, -1, -1, -1, -1, false, tiers));
        create("A", 1, "");
        write("A", 6_000);
        cluster.createConsumer("A", "one", "");
        cluster.createConsumer("A", "two", "");

        assertThat(error(cluster.update("A", 3, "A.>", ""))).isEqualTo(10047);
        cluster.api("STREAM.PURGE.A", "");
        assertThat(error(cluster.update("A", 3, "A.>", ""))).isEqualTo(10026);
        cluster.api("CONSUMER.DELETE.A.two", "");
        assertThat(error(cluster.update("A", 3, "A.>", ""))).isZero();

        cluster.nodes.run(10 * SECOND);
        cluster.fill("A.x", 10002);
        assertThat(bytes("A")).isBetween(4_800L, 5_000L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void consumersCountOverAllStreams(long seed) {
        form(seed, limits(LIMIT, -1, 10));
        spread(3, "file");

        for (int i = 0; i < 8; i++) {
            for (String stream : STREAMS) {
                // Direct consumers take no place under a stream's own limit.
                String config = i % 2 == 0 ? "{}" : "{\"direct\":true,\"deliver_subject\":\"d\"}";
                send(
                        "$JS.API.CONSUMER.CREATE." + stream,
                        "{\"stream_name\":\"" + stream + "\",\"config\":" + config + "}");
            }
        }

        assertThat(awaitErrors(24))
                .containsOnly(0, 10026)
                .filteredOn(code -> code == 0)
                .hasSize(10);
    }

    @Test
    void aRequestWaitsForRoomThatAnotherNodeHoldsBriefly() {
        form(1, limits(LIMIT, -1, 1));
        spread(3, "file");
        Quota other = cluster.members
                .get("n2")
                .host
                .hosts()
                .control()
                .account("A")
                .quotas()
                .of(new QuotaKey(QuotaKey.Resource.CONSUMERS, 0));
        other.hold(1);

        send("$JS.API.CONSUMER.CREATE.A", "{\"stream_name\":\"A\",\"config\":{}}");
        cluster.nodes.run(SECOND / 10);
        other.hold(-1);

        assertThat(awaitErrors(1)).containsExactly(0);
    }

    @Test
    void onlyAConsumerThatFeedsACopyNeedsNoPlace() {
        form(1, limits(LIMIT, -1, 1));
        spread(3, "file");
        String feeds = "\"sourcing\":true,\"ack_policy\":\"flow_control\",\"deliver_subject\":\"d\"";
        assertThat(error(cluster.createConsumer("A", "copy", feeds))).isZero();
        assertThat(error(cluster.createConsumer("A", "c", ""))).isZero();

        assertThat(error(cluster.createConsumer("B", "copy", feeds))).isZero();
        assertThat(error(cluster.createConsumer("B", "c", "\"sourcing\":true"))).isEqualTo(10026);
    }

    @Test
    void aConsumerAtTheLimitCanBeChangedAndGivesItsPlaceBack() {
        form(1, limits(LIMIT, -1, 1));
        spread(3, "file");
        assertThat(error(cluster.createConsumer("A", "c", ""))).isZero();

        assertThat(error(cluster.createConsumer("B", "c", ""))).isEqualTo(10026);
        assertThat(error(cluster.createConsumer("A", "c", "\"description\":\"changed\"")))
                .isZero();
        cluster.api("CONSUMER.DELETE.A.c", "");
        assertThat(error(cluster.createConsumer("B", "c", ""))).isZero();
    }

    @Test
    void streamsCreatedAtOnceAreCounted() {
        form(1, limits(LIMIT, 4, -1));

        for (int i = 0; i < 10; i++) {
            send("$JS.API.STREAM.CREATE.S" + i, "{\"name\":\"S" + i + "\",\"max_bytes\":100}");
        }

        assertThat(awaitErrors(10))
                .containsOnly(0, 10027)
                .filteredOn(code -> code == 0)
                .hasSize(4);
    }

    @Test
    void theDataOfAnOfflineNodeGoesOnCounting() {
        form(1, limits(LIMIT, -1, -1));
        spread(1, "file");
        write("A", 25_000);
        cluster.nodes.run(2 * SECOND);
        long offline = bytes("A");
        cluster.crash("n1", false);
        cluster.nodes.run(20 * SECOND);

        cluster.fill("B.x", 10002);

        assertThat(offline + bytes("B")).isBetween(LIMIT - 200, LIMIT);
    }

    @Test
    void aStreamWhoseTierIsTakenAwayTakesNoMessages() {
        form(1, limits(LIMIT, -1, -1));
        create("A", 3, "");

        pool(new JetStreamLimits(0, 0, -1, -1, -1, -1, -1, false, Map.of("R1", limits(LIMIT, -1, -1))));

        assertThat(cluster.store("A.x")).isEqualTo(10120);
    }

    @Test
    void anAccountAboveALoweredLimitMayOnlyShrink() {
        form(1, limits(LIMIT, -1, -1));
        create("A", 1, "");
        create("R", 3, "\"max_bytes\":5000");
        write("A", 100);

        pool(limits(1_000, -1, -1));

        assertThat(cluster.store("A.x")).isEqualTo(10002);
        assertThat(error(cluster.update("R", 3, "R.>", "\"max_bytes\":5001"))).isEqualTo(10047);
        assertThat(error(cluster.update("R", 3, "R.>", "\"max_bytes\":4000"))).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {LIMIT, 1L << 40, Long.MAX_VALUE / 3 + 1, Long.MAX_VALUE})
    void aReservationAboveTheLimitTellsNothingOfTheClustersRoom(long maxBytes) {
        form(1, limits(LIMIT, -1, -1));

        JsonNode refusal = cluster.create("A", 3, "\"max_bytes\":" + maxBytes);

        assertThat(refusal.at("/error/description").asText())
                .startsWith("insufficient storage resources available: 3 replicas need ")
                .contains("at most 29.29 KiB of the account's 29.3 KiB is left");
    }

    @Test
    void refusalsGiveFiguresAndARemedy() {
        form(1, limits(10L << 20, 2, -1).withPolicy(3, false));

        assertThat(cluster.create("BIG", 1, "\"max_bytes\":" + (5 << 20))
                        .at("/error/description")
                        .asText())
                .isEqualTo("insufficient storage resources available: 3 replicas need 15 MiB, and at most 10 MiB of"
                        + " the account's 10 MiB is left; lower max_bytes, shrink another stream, or raise the"
                        + " account's limit in the console. Streams of this account get at least 3 replicas unless"
                        + " their metadata has penstock.single_replica=true");
        create("A", 3, "");
        cluster.publish("A.x", "1", "x".repeat(1000));
        assertThat(cluster.create("B", 3, "\"max_bytes\":" + (10 << 20) / 3)
                        .at("/error/description")
                        .asText())
                .contains("3 replicas need 10 MiB, and at most 9.99 MiB of");
        assertThat(cluster.create("B", 3, "\"max_bytes\":" + (5 << 20)).toString())
                .contains("need 15 MiB, and at most 9.99 MiB of");
        create("B", 3, "");
        assertThat(cluster.create("C", 3, "").at("/error/description").asText())
                .startsWith("maximum number of streams reached: the account's limit is 2; delete a stream");
    }

    @Test
    void aNodeAloneCountsTheSameWay() {
        TestingSimNode node = new TestingSimNode();
        node.limits = limits(1_000, -1, 1).withPlan(true, Restriction.NONE);
        node.start().createStream("R", "\"max_bytes\":600");
        node.createStream("A", "");

        assertThat(error(node.publish("A", "x".repeat(300)))).isZero();
        assertThat(error(node.createConsumer("A", "c", ""))).isZero();
        assertThat(error(node.createStream("HUGE", "\"max_bytes\":" + Long.MAX_VALUE)))
                .isEqualTo(10047);
        assertThat(error(node.publish("A", "x".repeat(100)))).isEqualTo(10002);
        assertThat(error(node.createConsumer("R", "c", ""))).isEqualTo(10026);
        node.loop.advance(SECOND);
        assertThat(error(node.createStream("B", "\"max_bytes\":100"))).isEqualTo(10047);
    }
}
