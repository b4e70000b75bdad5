package io.penstock.jetstream.cluster;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static io.penstock.jetstream.node.WrongClockTest.DAY;
import static io.penstock.jetstream.node.WrongClockTest.HOUR;
import static io.penstock.jetstream.node.WrongClockTest.MINUTE;
import static io.penstock.jetstream.node.WrongClockTest.lastTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.TestingCluster;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.loop.clock.NodeClock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with wrong wall clocks, in virtual time. */
class ClusterClockTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final TestingMembers cluster = new TestingMembers(1, 3, 3, "").withSoloStreams();
    private final TestingCluster nodes = cluster.nodes;

    private void start() {
        nodes.loss(0);
        cluster.withWatchedClocks().awaitGroups(3);
        nodes.run(3 * SECOND);
    }

    private void create(String stream, int replicas, long maxAge) {
        String place = replicas == 1 ? ",\"placement\":{\"tags\":[\"node:n1\"]}" : "";
        assertThat(Answers.error(cluster.create(stream, replicas, "\"max_age\":" + maxAge + place)))
                .isZero();
    }

    private String group(String stream) {
        return cluster.info(stream).at("/cluster/raft_group").asText();
    }

    private void lead(String group, String node) {
        nodes.pollUntil(() -> node.equals(nodes.leader(group)) || nodes.moveLeader(group, node), 10 * SECOND);
        nodes.run(SECOND);
    }

    private long messages(String stream) {
        return cluster.info(stream).at("/state/messages").asLong();
    }

    /** Publishes, and returns by how many whole seconds the message's time is wrong. */
    private long publishedWrongBy(String stream) {
        assertThat(cluster.store(stream + ".x")).isZero();
        return Math.round((lastTime(cluster.info(stream)) - nodes.now()) / 1e9);
    }

    private NodeClock clock(String node) {
        return cluster.members.get(node).loops.clock;
    }

    private void restart(String node, long wrong) {
        cluster.crash(node, false);
        nodes.setWallClockWrong(node, wrong);
        cluster.restart(node);
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void oneClockThatJumpsChangesNoTimeWhateverItsNodeLeads(long jump) {
        start();
        create("S", 3, 30 * SECOND);
        create("SOLO", 1, 30 * SECOND);
        lead(group("S"), "n2");
        cluster.store("S.x");
        cluster.store("SOLO.x");

        nodes.setWallClockWrong("n1", jump);
        assertThat(publishedWrongBy("SOLO")).isZero();
        lead(group("S"), "n1");
        lead("_meta_", "n1");
        nodes.run(20 * SECOND);
        assertThat(publishedWrongBy("S")).isZero();
        assertThat(List.of(messages("S"), messages("SOLO"))).containsExactly(2L, 2L);
        create("NEW", 3, 0);
        Instant created = Instant.parse(cluster.info("NEW").path("created").asText());
        assertThat((ChronoUnit.NANOS.between(Instant.EPOCH, created) - nodes.now()) / SECOND)
                .isZero();
        assertThat(ALL.stream().map(node -> clock(node).jumps())).containsExactly(1L, 0L, 0L);

        nodes.run(11 * SECOND);
        assertThat(List.of(messages("S"), messages("SOLO"))).containsExactly(1L, 0L);
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void aNodeThatStartsWithAWrongClockWaitsForItsPeers(long wrong) {
        start();
        create("SOLO", 1, MINUTE);
        cluster.store("SOLO.x");
        nodes.isolate("n1");
        restart("n1", wrong);
        nodes.run(20 * SECOND);
        assertThat(clock("n1").starting()).isTrue();
        nodes.heal();
        nodes.run(5 * SECOND);
        assertThat(publishedWrongBy("SOLO")).isZero();
        assertThat(messages("SOLO")).isEqualTo(2);
    }

    @Test
    void theLastNodeOfARecoveredClusterUsesItsOwnClock() {
        start();
        create("S", 3, MINUTE);
        cluster.store("S.x");
        cluster.crash("n2", false);
        cluster.crash("n3", false);
        restart("n1", 0);
        nodes.run(15 * SECOND);

        cluster.request(
                cluster.system, 30 * SECOND, "$JS.API.META.RECOVER", "{\"lost\":[\"n2\",\"n3\"],\"apply\":true}");

        assertThat(publishedWrongBy("S")).isZero();
        nodes.run(2 * MINUTE);
        assertThat(messages("S")).isZero();
    }

    @Test
    void withoutItsPeersClocksANodeDelaysWritesBrieflyAndExpiresNothing() {
        start();
        create("SOLO", 1, MINUTE);
        cluster.store("SOLO.x");
        lead("_meta_", "n2");
        List.of("n2", "n3").forEach(node -> nodes.links(node).serve("clock", request -> request.fail("busy")));
        restart("n1", DAY);
        nodes.run(3 * SECOND / 2);
        assertThat(cluster.publish("SOLO.x", "m", "held")).isNull();
        nodes.run(10 * SECOND);
        assertThat(messages("SOLO")).isEqualTo(2);
    }

    @Test
    void aFounderWithAWrongClockGivesTheClusterTheRightOrigin() {
        cluster.withWatchedClocks();
        restart("n1", 365 * DAY);
        nodes.pollUntil(() -> cluster.metaLeader() != null && cluster.led().size() >= 3, MINUTE);
        long originMillis =
                cluster.metaLeader().host.hosts().control().assignments().origin() >> 20;
        assertThat(nodes.now() - originMillis * 1_000_000).isBetween(0L, MINUTE);
    }

    @Test
    void aClusterThatWasOffForAWeekExpiresAtItsStart() {
        start();
        create("S", 3, DAY);
        create("SOLO", 1, DAY);
        cluster.store("S.x");
        cluster.store("SOLO.x");
        ALL.forEach(node -> cluster.crash(node, false));
        nodes.run(7 * DAY);
        ALL.forEach(cluster::restart);
        nodes.run(5 * SECOND);
        assertThat(List.of(messages("S"), messages("SOLO"))).containsExactly(0L, 0L);
    }

    @Test
    void clocksThatAreCorrectedTogetherAreFollowedAfterFiveMinutes() {
        start();
        create("S", 3, HOUR);
        cluster.store("S.x");
        ALL.forEach(node -> nodes.setWallClockWrong(node, -DAY));
        nodes.run(5 * MINUTE - 5 * SECOND);
        assertThat(publishedWrongBy("S")).isZero();
        long last = lastTime(cluster.info("S"));

        nodes.run(10 * SECOND);
        create("NEW", 3, 0);
        assertThat(publishedWrongBy("NEW")).isEqualTo(-DAY / SECOND);
        cluster.store("S.x");
        assertThat(lastTime(cluster.info("S"))).isEqualTo(last + 1);
        assertThat(messages("S")).isEqualTo(3);
    }
}
