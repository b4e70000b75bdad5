package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.ReadMarks;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mirrors in a cluster with its metadata. */
class ClusterSourcingTest {
    private final TestingMembers cluster = new TestingMembers(4, 3, 3, "").withSoloStreams();

    /** Answers the node of the origin, which has one replica. */
    private String mirrorOfAStreamOnOneNode() {
        return mirrorOfAStreamOnOneNode("'mirror':{'name':'O'}");
    }

    private String mirrorOfAStreamOnOneNode(String config) {
        cluster.awaitGroups(3);
        cluster.nodes.run(30 * SECOND);
        String originNode = cluster.create("O", 1, json("'allow_direct':true"))
                .at("/cluster/leader")
                .asText();
        JsonNode mirror = cluster.api("STREAM.CREATE.M", json("{'name':'M','num_replicas':3," + config + "}"));
        assertThat(mirror.at("/config/mirror_direct").asBoolean()).isTrue();
        cluster.publish("O.a", "1", "1");
        cluster.nodes.run(SECOND);
        return originNode;
    }

    private String answeredBy(String... headers) {
        Message got = cluster.request(cluster.router, SECOND, "$JS.API.DIRECT.GET.O.O.a", "", headers);
        return got.status().isEmpty() ? got.header("Nats-Stream") : got.status();
    }

    @Test
    void showsMirrorsAsAlternatesAndRefusesACycleThroughTheMetadata() {
        mirrorOfAStreamOnOneNode();
        assertThat(cluster.info("O").get("alternates").findValuesAsText("name")).containsExactly("O", "M");
        assertThat(cluster.info("M").has("alternates")).isFalse();
        assertThat(cluster.update("O", 1, "O.>", json("'sources':[{'name':'M'}]"))
                        .at("/error/description")
                        .asText())
                .isEqualTo("detected cycle");
    }

    @Test
    void answersForItsOriginWhileThatIsAwayAndResumesWithinTwoSecondsOfItsReturn() {
        String originNode = mirrorOfAStreamOnOneNode();
        assertThat(answeredBy()).isEqualTo("O");
        cluster.crash(originNode, true);
        cluster.nodes.run(60 * SECOND);
        assertThat(answeredBy()).isEqualTo("M");
        assertThat(answeredBy("Penstock-Consistency", "linearizable")).isEqualTo("503");
        assertThat(cluster.api("STREAM.STATUS.M", "").at("/mirror/stall_reason").asText())
                .isEqualTo("origin_unreachable");
        cluster.restart(originNode);
        for (int tries = 0; cluster.publish("O.a", "2", "2") == null; tries++) {
            assertThat(tries).isLessThan(60);
        }
        cluster.nodes.run(2 * SECOND);
        assertThat(cluster.info("M").at("/state/messages").asInt()).isEqualTo(2);
        assertThat(answeredBy()).isEqualTo("O");
    }

    @Test
    void aBackupDoesNotAnswerWithWhatItsOriginHasDeletedAndErasesOnEveryReplica() {
        String originNode = mirrorOfAStreamOnOneNode();
        cluster.publish("O.a", "2", "2");
        cluster.publish("O.a", "3", "3");
        cluster.nodes.run(2 * SECOND);
        cluster.api("STREAM.MSG.DELETE.O", json("{'seq':2}"));
        cluster.api("STREAM.MSG.DELETE.O", json("{'seq':3,'no_erase':true}"));
        cluster.nodes.run(3 * SECOND);
        assertThat(cluster.members.values().stream()
                        .flatMap(member -> member.host.groups().stream())
                        .flatMap(group -> group.streams().all().stream())
                        .filter(stream -> stream.config().name().equals("M")))
                .hasSize(3)
                .allSatisfy(replica -> assertThat(Stored.messages(replica.store()))
                        .map(Stored::payload)
                        .containsExactly("1", "3"));

        cluster.crash(originNode, true);
        cluster.nodes.run(30 * SECOND);
        cluster.api("STREAM.LEADER.STEPDOWN.M", "");
        cluster.nodes.run(10 * SECOND);
        Message got = cluster.request(cluster.router, SECOND, "$JS.API.DIRECT.GET.O.O.a", "");
        assertThat(got == null ? "" : got.payload()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'mirror':{'name':'O','filter_subject':'O.b'}",
                "'mirror':{'name':'O','subject_transforms':[{'src':'O.>','dest':'M.>'}]}",
                "'mirror':{'name':'O','opt_start_seq':2}",
                "'mirror':{'name':'O'},'max_msgs':1"
            })
    void aMirrorOfAPartDoesNotSayThatAKeyIsMissing(String config) {
        String originNode = mirrorOfAStreamOnOneNode(config);
        cluster.publish("O.b", "2", "2");
        cluster.nodes.run(SECOND);
        cluster.crash(originNode, true);
        cluster.nodes.run(30 * SECOND);

        Message got = cluster.request(cluster.router, SECOND, "$JS.API.DIRECT.GET.O.O.a", "");
        assertThat(got == null ? "503" : got.status()).startsWith("503");
    }

    @Test
    void answersAWriterOnlyIfItWasCompleteAfterTheWrite() {
        String originNode = mirrorOfAStreamOnOneNode();
        // The origin's node must not lead the mirror, because a new leader does not know when it was complete.
        for (int tries = 0; cluster.info("M").at("/cluster/leader").asText().equals(originNode); tries++) {
            assertThat(tries).isLessThan(5);
            cluster.api("STREAM.LEADER.STEPDOWN.M", "");
            cluster.nodes.run(3 * SECOND);
        }
        cluster.crash(originNode, true);
        cluster.nodes.run(20 * SECOND);

        assertThat(answeredBy(ReadMarks.ACKED, Long.toString(30 * SECOND))).isEqualTo("M");
        assertThat(answeredBy(ReadMarks.ACKED, Long.toString(20 * SECOND))).isEqualTo("503");

        cluster.members.keySet().forEach(node -> cluster.nodes.setWallClockWrong(node, -15 * SECOND));
        assertThat(answeredBy(ReadMarks.ACKED, Long.toString(20 * SECOND))).isEqualTo("503");
    }

    @Test
    void anOriginThatChangesToInterestWaitsForItsMirror() {
        cluster.awaitGroups(3);
        cluster.create("O", 3, "");
        cluster.api("STREAM.CREATE.M", json("{'name':'M','num_replicas':3,'mirror':{'name':'O'}}"));
        cluster.nodes.run(5 * SECOND);
        cluster.publish("O.a", "1", "1");
        cluster.update("O", 3, "O.>", json("'retention':'interest'"));
        cluster.publish("O.a", "2", "2");
        assertThat(cluster.info("O").at("/state/messages").asInt()).isEqualTo(2);
        cluster.nodes.run(10 * SECOND);
        assertThat(cluster.info("M").at("/state/messages").asInt()).isEqualTo(2);
        assertThat(cluster.info("O").at("/state/messages").asInt()).isZero();
    }

    @Test
    void anOriginThatChangesToInterestWaitsForCopiesThatHaveNoConsumer() {
        cluster.awaitGroups(3);
        cluster.create("O", 3, "");
        cluster.publish("O.a", "1", "1");
        List<String> copies = List.of("M", "T");
        cluster.api("STREAM.CREATE.M", json("{'name':'M','num_replicas':3,'mirror':{'name':'O'}}"));
        cluster.api(
                "STREAM.CREATE.T",
                json("{'name':'T','num_replicas':3,'sources':[{'name':'O','filter_subject':'O.a'}]}"));
        cluster.nodes.run(5 * SECOND);
        List<String> consumers = cluster
                .members
                .get(cluster.info("O").at("/cluster/leader").asText())
                .host
                .stream("O")
                .machine()
                .consumers()
                .stream()
                .map(consumer -> consumer.name())
                .toList();
        assertThat(consumers).hasSize(2);
        consumers.forEach(name -> cluster.api("CONSUMER.DELETE.O." + name, ""));
        cluster.publish("O.a", "2", "2");
        cluster.update("O", 3, "O.>", json("'retention':'interest'"));
        assertThat(cluster.info("M").at("/state/messages").asInt()).isOne();
        cluster.nodes.run(30 * SECOND);
        assertThat(copies)
                .allMatch(copy -> cluster.info(copy).at("/state/messages").asInt() == 2);
        assertThat(cluster.info("O").at("/state/messages").asInt()).isZero();
    }

    @Test
    void mirrorsAnOriginWithConsumerLimits() {
        cluster.awaitGroups(3);
        cluster.create("O", 3, json("'consumer_limits':{'max_ack_pending':10,'inactive_threshold':5000000000}"));
        cluster.api("STREAM.CREATE.M", json("{'name':'M','num_replicas':3,'mirror':{'name':'O'}}"));
        cluster.publish("O.a", "1", "1");
        cluster.nodes.run(5 * SECOND);
        assertThat(cluster.info("M").at("/state/messages").asInt()).isOne();
    }
}
