package io.penstock.jetstream;

import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a stream shows and takes while it is scaled or moved; in virtual time, where no copy is done within 250 ms. */
class ChangeOnTheWayTest {
    private static final String PLACED = "\"placement\":{\"tags\":[\"!node:n5\"]}";

    private final TestingMembers cluster = new TestingMembers(31, 5, 5, "");
    private JsonNode made;

    @BeforeEach
    void create() {
        cluster.awaitGroups(5);
        made = cluster.create("S", 3, "");
        cluster.publish("S.1", "x", "1");
    }

    private static int code(JsonNode answer) {
        return answer.at("/error/err_code").asInt();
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

        assertThat(code(cluster.create("T", 3, ""))).isEqualTo(10065);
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

        assertThat(code(cluster.update("S", 3, "S.>", ""))).isZero();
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

        assertThat(code(cluster.update("S", 5, "S.>", PLACED))).isEqualTo(10226);
    }

    @Test
    void aMoveGoesWithNoOtherMoveOrScaling() {
        cluster.api("STREAM.PEER.REMOVE.S", "{\"peer\":" + made.at("/cluster/leader") + "}");

        assertThat(code(cluster.update("S", 5, "S.>", ""))).isEqualTo(10124);
        assertThat(code(cluster.update("S", 3, "S.>", PLACED))).isEqualTo(10124);
    }

    @Test
    void reservesRoomForTheReplicasThatAreToCome() {
        cluster.update("S", 5, "S.>", "\"max_bytes\":1000");

        assertThat(cluster.api("INFO", "").path("reserved_storage").asLong()).isEqualTo(5000);
    }
}
