package io.penstock.jetstream.move;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.state.StreamCopy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a stream shows and takes while it is scaled or moved; in virtual time, where no copy is done within 250 ms. */
class ChangeOnTheWayTest {
    private static final String PLACED = "\"placement\":{\"tags\":[\"!node:n5\"]}";

    private final TestingMembers cluster = new TestingMembers(31, 5, 5, "").withSoloStreams();
    private JsonNode made;

    @BeforeEach
    void create() {
        cluster.awaitGroups(5);
        made = cluster.create("S", 3, "");
        cluster.publish("S.1", "x", "1");
    }

    private JsonNode arrived() {
        cluster.nodes.run(20 * SECOND);
        JsonNode info = cluster.api("STREAM.INFO.S", "");
        assertThat(info.path("cluster").has("desired")).isFalse();
        assertThat(replicas(info)).hasSize(info.at("/config/num_replicas").asInt());
        return info;
    }

    @Test
    void showsWhatWasAskedForAndWhereItStillIs() {
        for (JsonNode info : List.of(cluster.update("S", 5, "S.>", ""), cluster.api("STREAM.INFO.S", ""))) {
            assertThat(info.at("/config/num_replicas").asInt()).isEqualTo(5);
            assertThat(replicas(info)).hasSize(3);
            assertThat(info.at("/cluster/desired/replicas").findValuesAsText("name"))
                    .containsExactly("n1", "n2", "n3", "n4", "n5");
            assertThat(info.at("/cluster/desired/origin/replicas").asInt()).isEqualTo(3);
            assertThat(info.at("/cluster/desired/status/type").asText()).isEqualTo("catchup");
        }
        assertThat(replicas(arrived())).hasSize(5);
    }

    @Test
    void subjectsOfTheSameChangeAreItsOwnAtOnce() {
        cluster.update("S", 5, "T.>", "");

        assertThat(error(cluster.create("T", 3, ""))).isEqualTo(10065);
        assertThat(cluster.publish("T.1", "y", "2").path("seq").asLong()).isEqualTo(2);
        assertThat(arrived().at("/state/messages").asLong()).isEqualTo(2);
    }

    @Test
    void takesAnEditAndArrivesWithIt() {
        cluster.update("S", 5, "S.>", "");
        JsonNode edited = cluster.update("S", 5, "S.>", "\"max_msgs\":7");

        assertThat(edited.path("cluster").has("desired")).as(edited.toString()).isTrue();
        assertThat(edited.at("/config/max_msgs").asInt()).isEqualTo(7);
        assertThat(arrived().path("config")).isEqualTo(edited.path("config"));
    }

    @Test
    void theSameRequestAgainDoesNotBeginTheCopyAnew() {
        JsonNode desired = cluster.update("S", 5, "S.>", "").at("/cluster/desired");

        assertThat(desired.has("created")).isTrue();
        assertThat(cluster.update("S", 5, "S.>", "").at("/cluster/desired")).isEqualTo(desired);
        assertThat(cluster.create("S", 5, "").at("/cluster/desired")).isEqualTo(desired);
    }

    @Test
    void scaledBackItStaysWhereItIs() {
        cluster.update("S", 5, "S.>", "");

        assertThat(error(cluster.update("S", 3, "S.>", ""))).isZero();
        assertThat(arrived().at("/cluster/raft_group")).isEqualTo(made.at("/cluster/raft_group"));
    }

    @Test
    void cancellingTakesBackTheReplicasAlone() {
        cluster.update("S", 5, "S.>", "\"max_msgs\":7");
        cluster.api("STREAM.CANCEL_MOVE.S", "");

        JsonNode config = arrived().path("config");
        assertThat(config.path("num_replicas").asInt()).isEqualTo(3);
        assertThat(config.path("max_msgs").asInt()).isEqualTo(7);
    }

    @Test
    void aScalingGoesWithNoMove() {
        cluster.update("S", 5, "S.>", "");

        assertThat(error(cluster.update("S", 5, "S.>", PLACED))).isEqualTo(10226);
    }

    @Test
    void aMoveGoesWithNoOtherMoveOrScaling() {
        cluster.api("STREAM.PEER.REMOVE.S", "{\"peer\":" + made.at("/cluster/leader") + "}");

        assertThat(error(cluster.update("S", 5, "S.>", ""))).isEqualTo(10124);
        assertThat(error(cluster.update("S", 3, "S.>", PLACED))).isEqualTo(10124);
    }

    @Test
    void reservesRoomForTheReplicasThatAreToCome() {
        cluster.update("S", 5, "S.>", "\"max_bytes\":1000");

        assertThat(cluster.api("INFO", "").path("reserved_storage").asLong()).isEqualTo(5000);
    }

    @Test
    void aStreamWithTooManyIdsTakesWritesWhileItsMoveWaits() {
        for (String node : List.copyOf(cluster.members.keySet())) {
            cluster.crash(node, false);
            cluster.memoryBudgets.put(node, 256L << 20);
            cluster.restart(node);
        }
        cluster.nodes.run(20 * SECOND);
        String window = "\"duplicate_window\":3600000000000";
        cluster.update("S", 1, "S.>", window + ",\"max_msgs\":1");
        arrived();
        String id = "x".repeat(60_000);
        for (int i = 0; i <= StreamCopy.MAX_REST_BYTES / id.length(); i++) {
            assertThat(error(cluster.publish("S.1", "x", i + id))).isZero();
        }

        cluster.update("S", 3, "S.>", window);
        cluster.nodes.run(5 * SECOND);

        assertThat(error(cluster.publish("S.1", "x", "later"))).isZero();
        assertThat(cluster.info("S").at("/cluster/desired/status/description").asText())
                .contains("message ids");
        cluster.update("S", 3, "S.>", "\"duplicate_window\":1000000000");
        cluster.nodes.run(2 * SECOND);
        cluster.publish("S.1", "x", "expires the others");
        assertThat(replicas(arrived())).hasSize(3);
    }

    @Test
    void theAnswerReachesAnInboxThatTheLeaderLearnsOfLate() {
        InternalClient client = cluster.router.client("outside");
        List<JsonNode> answers = new ArrayList<>();
        client.publish(
                "$JS.API.STREAM.CREATE.T",
                "late",
                TestingSimNode.headers(),
                "{\"name\":\"T\",\"num_replicas\":3}".getBytes(UTF_8));
        cluster.nodes.run(SECOND);
        assertThat(cluster.api("STREAM.INFO.T", "").has("state")).isTrue();

        var _ = client.subscribe("late", m -> answers.add(TestingSimNode.json(TestingSimNode.Message.of(m))));
        cluster.nodes.run(5 * SECOND);

        assertThat(answers)
                .singleElement()
                .matches(answer -> answer.path("did_create").asBoolean());
    }
}
