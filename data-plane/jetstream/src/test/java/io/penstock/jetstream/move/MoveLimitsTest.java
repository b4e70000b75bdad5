package io.penstock.jetstream.move;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.group.PeerQuestion;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client's move or cancel passes no limit of its account and fills no node. A node holds 100,000 bytes. */
class MoveLimitsTest {
    private final TestingMembers cluster =
            new TestingMembers(5, 3, 3, "", new TestingMembers.NodeLimits(100_000, 100_000, 0)).withSoloStreams();

    private int ids;

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
        cluster.nodes.run(6 * SECOND);
    }

    private static String on(String node) {
        return "\"placement\":{\"tags\":[\"node:" + node + "\"]}";
    }

    private void create(String name, String more, int kilobytes) {
        assertThat(error(cluster.create(name, 1, more))).isZero();
        write(name, kilobytes);
    }

    private void write(String name, int kilobytes) {
        for (int i = 0; i < kilobytes; i++) {
            assertThat(error(cluster.publish(name + ".a", "x".repeat(930), "id" + ids++)))
                    .isZero();
        }
    }

    private JsonNode update(String name, int replicas, String more) {
        return cluster.update(name, replicas, name + ".>", more);
    }

    /** Keeps moves between nodes from copying. */
    private void stallCopies() {
        cluster.members.values().forEach(m -> m.host.hosts().groups().reach((_, _) -> PeerQuestion.failed("stalls")));
    }

    private void limit(long bytes, boolean pooled) {
        cluster.limit(new JetStreamLimits(bytes, bytes, -1, -1, -1, -1, -1, false, Map.of())
                .withPlan(pooled, Restriction.NONE));
    }

    /** Starts to scale S down from three replicas of 10,000 bytes, onto a node that does not lead it. */
    private void scaleDown(long maxBytes) {
        String leader = cluster.create("S", 3, "\"max_bytes\":10000")
                .at("/cluster/leader")
                .asText();
        stallCopies();
        cluster.system("META.BALANCER.DRAIN", "{\"node\":\"" + leader + "\"}");
        assertThat(error(update("S", 1, "\"max_bytes\":" + maxBytes))).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCancelDoesNotReserveMoreThanTheLimit(boolean pooled) {
        limit(30_000, pooled);
        scaleDown(30_000);

        assertThat(error(cluster.api("STREAM.CANCEL_MOVE.S", ""))).isEqualTo(10047);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCancelThatJustFitsIsAccepted(boolean pooled) {
        limit(30_000, pooled);
        scaleDown(10_000);

        assertThat(error(cluster.api("STREAM.CANCEL_MOVE.S", ""))).isZero();
    }

    @Test
    void aCancelCountsWhatOtherStreamsStoreInThePool() {
        limit(95_000, true);
        assertThat(error(cluster.create("Other", 3, ""))).isZero();
        write("Other", 4);
        scaleDown(30_000);

        assertThat(error(cluster.api("STREAM.CANCEL_MOVE.S", ""))).isEqualTo(10047);
    }

    @Test
    void aCancelDoesNotReserveMoreThanTheNodeHas() {
        create("Other", on("n1") + ",\"max_bytes\":60000", 0);
        create("S", on("n1") + ",\"max_bytes\":10000", 0);
        stallCopies();
        assertThat(error(update("S", 1, on("n2") + ",\"max_bytes\":60000"))).isZero();

        assertThat(error(cluster.api("STREAM.CANCEL_MOVE.S", ""))).isEqualTo(10047);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void aMoveOrScalingThatWouldFillANodeIsRefused(String storage) {
        String type = ",\"storage\":\"" + storage + "\"";
        create("S", on("n1") + type, 60);
        create("Other", on("n2") + type, 60);
        cluster.nodes.run(storage.equals("memory") ? 2 * SECOND : 0);

        JsonNode refused = update("S", 1, on("n2") + type);

        assertThat(error(refused)).isEqualTo(10005);
        assertThat(refused.at("/error/description").asText()).contains("insufficient storage");
        assertThat(error(update("S", 1, on("n3") + type))).isZero();
        cluster.nodes.run(3 * SECOND);
        assertThat(cluster.info("S").at("/cluster/leader").asText()).isEqualTo("n3");
        write("Other", 1);
    }

    @Test
    void scalingAndPeerRemovalNeedRoomToo() {
        create("Other", on("n2"), 60);
        create("Third", on("n3"), 60);
        create("S", "", 60);

        assertThat(error(update("S", 3, ""))).isEqualTo(10005);
        assertThat(error(cluster.api("STREAM.PEER.REMOVE.S", "{\"peer\":\"n1\"}")))
                .isEqualTo(10075);
    }

    @Test
    void movesThatAreUnderWayCount() {
        List<String> names = IntStream.range(0, 20).mapToObj(i -> "S" + i).toList();
        names.forEach(name -> create(name, on(name.hashCode() % 2 == 0 ? "n1" : "n2"), 5));
        stallCopies();

        assertThat(names.stream().filter(name -> error(update(name, 1, on("n3"))) == 0))
                .hasSize(18);
    }

    @Test
    void aMoveIsCancelledWhenItsTargetFillsUp() {
        create("S", on("n1"), 60);
        create("Small", on("n1"), 2);
        stallCopies();
        assertThat(error(update("S", 1, on("n2")))).isZero();
        assertThat(error(update("Small", 1, on("n2")))).isZero();

        create("Other", on("n2"), 60);
        cluster.nodes.run(3 * SECOND);

        assertThat(cluster.info("S").at("/config/placement/tags/0").asText()).isEqualTo("node:n1");
        assertThat(error(cluster.api("STREAM.CANCEL_MOVE.S", ""))).isNotZero();
        assertThat(error(cluster.api("STREAM.CANCEL_MOVE.Small", ""))).isZero();
    }

    @Test
    void theSecondCopyOfAMovingStreamTakesNoRoomFromOthers() {
        create("S", "", 60);
        create("Other", on(cluster.info("S").at("/cluster/leader").asText()), 1);

        assertThat(error(update("S", 3, ""))).isZero();

        for (int i = 0; i < 40; i++) {
            assertThat(cluster.store("Other.a")).isZero();
            cluster.nodes.run(SECOND / 20);
        }
        assertThat(Answers.replicas(cluster.info("S"))).hasSize(3);
    }
}
