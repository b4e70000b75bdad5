package io.penstock.jetstream.cluster;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.api.cluster.ClusterChanges;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.host.RequestRouter;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.stream.StreamLeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes that each have three group loops and a group to lead on each. In virtual time. */
class ClusterLoopsTest {
    private static final String ON_N1 = "\"placement\":{\"tags\":[\"node:n1\"]}";

    private final List<JsonNode> answers = new ArrayList<>();
    private TestingMembers cluster;

    private void form(long seed, TestingMembers.NodeLimits limits) {
        cluster = new TestingMembers(seed, 3, 3, "", limits, ClusterSettings.MAX_GROUPS_LED).withSoloStreams();
        cluster.awaitGroups(9);
        var _ = cluster.client.subscribe(
                "answers", m -> answers.add(TestingSimNode.json(TestingSimNode.Message.of(m))));
    }

    private void form(long seed) {
        form(seed, TestingMembers.NodeLimits.AMPLE);
    }

    private void create(String name, int replicas, String more) {
        JsonNode made = cluster.create(name, replicas, more);
        assertThat(error(made)).as(String.valueOf(made)).isZero();
    }

    private void send(String subject, String body) {
        cluster.client.publish(subject, "answers", TestingSimNode.headers(), body.getBytes(StandardCharsets.UTF_8));
    }

    private List<Integer> awaitErrors(int count) {
        cluster.nodes.runUntil(() -> answers.size() == count, 120 * SECOND);
        List<Integer> errors = answers.stream().map(Answers::error).toList();
        answers.clear();
        return errors;
    }

    private static int loopOf(StreamLeader stream) {
        return stream.group().loopContext().index();
    }

    private static List<Integer> loopsThatLead(TestingMembers.Member member) {
        return member.host.groups().stream()
                .filter(group -> group.replicated() && group.leading())
                .map(group -> group.context().loopContext().index())
                .sorted()
                .toList();
    }

    private void awaitBalance() {
        cluster.nodes.pollUntil(
                () -> cluster.members.values().stream()
                        .allMatch(m -> loopsThatLead(m).equals(List.of(1, 2, 3))),
                120 * SECOND);
    }

    /** Nine replicated streams; returns those that a node leads, one on each of its loops. */
    private List<String> nineStreams(String node) {
        awaitBalance();
        IntStream.range(0, 9).forEach(i -> create("S" + i, 3, ""));
        return cluster.members.get(node).host.streams().stream()
                .map(StreamLeader::name)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void everyLoopOfEveryNodeLeadsAGroupAndGetsAStream(long seed) {
        form(seed);
        nineStreams("n1");
        assertThat(cluster.led()).hasSize(9);
        for (TestingMembers.Member member : cluster.members.values()) {
            assertThat(member.host.streams()).map(ClusterLoopsTest::loopOf).containsExactlyInAnyOrder(1, 2, 3);
            assertThat(member.host.hosts().control().groups()).isEmpty();
        }
        cluster.crash("n2", true);
        cluster.restart("n2");
        awaitBalance();
    }

    @Test
    void groupsOfAnotherSizeAreMadeUntilTheyFillTheLoops() {
        form(1);
        IntStream.range(0, 6).forEach(i -> create("S" + i, 2, ""));
        assertThat(IntStream.range(0, 6)
                        .mapToObj(i ->
                                cluster.info("S" + i).at("/cluster/raft_group").asText())
                        .distinct())
                .hasSize(3);
    }

    @Test
    void aStalledLoopHoldsUpNeitherTheOtherLoopsNorTheMetadata() {
        form(1);
        List<String> streams = nineStreams("n1");
        TestingMembers.Member n1 = cluster.members.get("n1");
        n1.loops.stall(loopOf(n1.host.stream(streams.getFirst())), 8 * SECOND);
        assertThat(cluster.publish(streams.get(0) + ".x", "x", "0")).isNull();
        assertThat(error(cluster.publish(streams.get(1) + ".x", "x", "1"))).isZero();
        assertThat(error(cluster.publish(streams.get(2) + ".x", "x", "2"))).isZero();
        assertThat(cluster.system("ACCOUNT.PURGE.A", "").path("initiated").asBoolean())
                .isTrue();
        cluster.nodes.run(10 * SECOND);
        assertThat(n1.host.groups()).allMatch(group -> group.streams().all().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void consumersOnThreeLoopsDoNotShareTheLastPlacesUnderMaxHaAssets(long seed) {
        form(seed, new TestingMembers.NodeLimits(-1, -1, 11));
        for (String stream : nineStreams("n1")) {
            for (String name : List.of("a", "b")) {
                send(
                        "$JS.API.CONSUMER.CREATE." + stream + "." + name,
                        "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"%s\"}}".formatted(stream, name));
            }
        }
        assertThat(awaitErrors(6)).containsExactlyInAnyOrder(0, 0, 10023, 10023, 10023, 10023);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void publishersOnThreeLoopsOfOneNodeFillAPooledLimitAndDoNotPassIt(long seed) {
        form(seed);
        cluster.limit(
                new JetStreamLimits(-1, 30_000, -1, -1, -1, -1, -1, false, Map.of()).withPlan(true, Restriction.NONE));
        List<String> streams = List.of("A", "B", "C");
        streams.forEach(name -> create(name, 1, ON_N1));
        TestingMembers.Member n1 = cluster.members.get("n1");
        assertThat(n1.host.streams()).map(ClusterLoopsTest::loopOf).containsExactlyInAnyOrder(1, 2, 3);
        Random random = new Random(seed);
        for (int i = 0; i < 200; i++) {
            streams.forEach(name -> send(name + ".x", "x".repeat(100)));
            n1.loops.stall(random.nextInt(4), random.nextLong(SECOND / 500));
            cluster.nodes.run(SECOND / 1000);
        }
        assertThat(awaitErrors(600)).containsOnly(0, 10002);
        long stored = streams.stream()
                .mapToLong(name -> cluster.info(name).at("/state/bytes").asLong())
                .sum();
        assertThat(stored).isBetween(24_000L, 30_000L);
        assertThat(cluster.api("INFO", "").path("storage").asLong()).isEqualTo(stored);
    }

    @Test
    void accountInfoIsFresh() {
        form(1);
        nineStreams("n1");
        for (int i = 0; i < 9; i++) {
            cluster.store("S" + i + ".x");
            long each = cluster.info("S0").at("/state/bytes").asLong();
            assertThat(cluster.api("INFO", "").path("storage").asLong()).isEqualTo(3 * each * (i + 1));
        }
    }

    @Test
    void aFounderThatDiesBeforeItsLoopHasOpenedTheGroupFoundsItAfterItsRestart() {
        form(1);
        cluster.members
                .values()
                .forEach(m -> IntStream.rangeClosed(1, 3).forEach(loop -> m.loops.stall(loop, 2 * SECOND)));
        send("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"num_replicas\":2}");
        cluster.nodes.run(SECOND);
        String founder =
                cluster.metaLeader().cluster.reports().replicas("A", "S").getFirst();
        cluster.crash(founder, false);
        cluster.restart(founder);
        assertThat(cluster.info("S").at("/cluster/replicas")).hasSize(1);
    }

    @Test
    void anUpdateIsHeldAgainstTheConsumersOnTheStreamsLoop() {
        form(1);
        create("S", 3, "");
        cluster.createConsumer("S", "a", "\"max_ack_pending\":50");
        cluster.nodes.run(SECOND);
        assertThat(cluster.update("S", 3, "S.>", "\"consumer_limits\":{\"max_ack_pending\":10}")
                        .at("/error/description")
                        .asText())
                .contains("violates consumers: a");
        assertThat(error(cluster.update("S", 3, "S.>", "\"consumer_limits\":{\"max_ack_pending\":50}")))
                .isZero();
    }

    @Test
    void aFollowerWithLittleMemoryBoundsTheAccountUntilItIsGone() {
        form(1);
        cluster.crash("n3", false);
        cluster.memoryBudgets.put("n3", 100_000L);
        cluster.restart("n3");
        cluster.nodes.runUntil(() -> cluster.nodes.moveLeader("_meta_", "n1"), 20 * SECOND);
        JsonNode answer = null;
        for (int i = 0; i < 100 && (answer == null || !answer.has("error")); i++) {
            cluster.nodes.run(SECOND);
            answer = cluster.create("S" + i, 1, ON_N1);
        }
        assertThat(answer.at("/error/description").asText()).contains("memory on another server of the cluster");
        cluster.crash("n3", false);
        cluster.nodes.run(5 * SECOND);
        create("AFTER", 1, ON_N1);
    }

    @Test
    void moreChangesThanMayWaitStayInTheRequestQueueAndMoreStreamsThanASliceAreListedAndPurged() {
        form(1);
        int count = Slices.ITEMS + 100;
        for (int i = 0; i < count; i++) {
            send(
                    "$JS.API.STREAM.CREATE.S%04d".formatted(i),
                    "{\"name\":\"S%04d\",\"storage\":\"memory\",\"max_bytes\":10}".formatted(i));
        }
        RequestRouter requests =
                cluster.metaLeader().host.hosts().control().account("A").requests();
        cluster.nodes.runUntil(() -> answers.size() == 100, 10 * SECOND);
        assertThat(requests.waiting()).isCloseTo(count - 100 - ClusterChanges.MAX_WAITING_CHANGES, Offset.offset(30));
        assertThat(awaitErrors(count)).containsOnly(0);

        JsonNode last = cluster.api("STREAM.NAMES", "{\"offset\":" + (count - 2) + "}");
        assertThat(last.path("total").asInt()).isEqualTo(count);
        assertThat(last.path("streams")).map(JsonNode::asText).containsExactly("S1098", "S1099");
        assertThat(cluster.api("STREAM.NAMES", "{\"subject\":\"S1050\"}").path("streams"))
                .map(JsonNode::asText)
                .containsExactly("S1050");
        JsonNode page = cluster.api("STREAM.LIST", "{\"offset\":800}");
        assertThat(page.path("streams")).hasSize(256);
        assertThat(page.at("/streams/255/config/name").asText()).isEqualTo("S1055");
        assertThat(cluster.api("INFO", "").path("reserved_memory").asLong()).isEqualTo(10L * count);

        assertThat(cluster.system("ACCOUNT.PURGE.A", "").path("initiated").asBoolean())
                .isTrue();
        assertThat(cluster.api("STREAM.NAMES", "").path("total").asInt()).isZero();
        cluster.nodes.run(5 * SECOND);
        assertThat(cluster.members.values()).allMatch(m -> m.host.streams().isEmpty());
    }
}
