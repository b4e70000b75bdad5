package io.penstock.jetstream.cluster;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.ReadMarks;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream is deleted while its leader hears nothing of the metadata; in virtual time. */
class LaggingDeletionTest {
    private final TestingMembers cluster = new TestingMembers(85, 3, 3, "az:").withSoloStreams();
    private String name;
    private TestingMembers.Member leader;

    private void createOnALaggingNode(int replicas, long lagNanos) {
        createAwayFromTheMetadataLeader(replicas);
        cluster.nodes.deafen(leader.name, MetaMachine.GROUP);
        var _ = cluster.nodes.loop(leader.name).schedule(lagNanos, cluster.nodes::heal);
    }

    private void createAwayFromTheMetadataLeader(int replicas) {
        cluster.awaitGroups(3);
        cluster.nodes.run(5 * SECOND);
        for (int i = 0; leader == null || leader == cluster.metaLeader(); i++) {
            assertThat(i).isLessThan(10);
            name = "S" + i;
            cluster.create(name, replicas, "");
            leader = cluster.members.get(cluster.leader(name));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theAnswerWaitsUntilTheLeaderHasStopped(int replicas) {
        createOnALaggingNode(replicas, SECOND / 3);

        assertThat(cluster.api("STREAM.DELETE." + name, "").path("success").asBoolean())
                .isTrue();

        assertThat(leader.host.stream(name)).isNull();
    }

    @Test
    void aLaggingFollowerShowsNoMessageToTheClientThatDeletedTheStream() {
        cluster.awaitGroups(3);
        cluster.create("S", 3, "\"allow_direct\":true");
        cluster.publish("S.1", "old", "1");
        cluster.nodes.run(5 * SECOND);
        String slow = cluster.members.keySet().stream()
                .filter(node -> !node.equals(cluster.leader("S")) && !node.equals(cluster.metaLeader().name))
                .findFirst()
                .orElseThrow();
        cluster.nodes.deafen(slow, cluster.info("S").at("/cluster/raft_group").asText());
        assertThat(Answers.error(cluster.api("STREAM.DELETE.S", ""))).isZero();
        var _ = cluster.nodes.loop(slow).schedule(SECOND / 2, cluster.nodes::heal);

        assertThat(get(slow)).as("for another client").containsExactly("old");
        assertThat(get(slow, ReadMarks.ACKED, "0")).doesNotContain("old");
    }

    private List<String> get(String node, String... headers) {
        InternalClient client = cluster.router.client(node);
        String inbox = "_INBOX.get" + headers.length;
        List<String> payloads = new ArrayList<>();
        var _ = client.subscribe(
                inbox, message -> payloads.add(Message.of(message).payload()));
        client.publish("$JS.API.DIRECT.GET.S.S.1", inbox, TestingSimNode.headers(headers), new byte[0]);
        cluster.nodes.run(headers.length == 0 ? SECOND / 10 : 5 * SECOND);
        return payloads;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void aStreamStaysWhileItsOnlyNodeIsCutOff(int seconds) {
        createAwayFromTheMetadataLeader(1);
        cluster.isolate(leader.name);
        cluster.nodes.run(seconds * SECOND);

        JsonNode refused = cluster.api("STREAM.DELETE." + name, "");

        assertThat(Answers.error(refused)).isEqualTo(10194);
        assertThat(refused.at("/error/description").asText()).contains(leader.name + " is unreachable");
        cluster.heal();
        cluster.nodes.run(10 * SECOND);
        assertThat(Answers.error(cluster.info(name))).isZero();
        assertThat(Answers.error(cluster.api("STREAM.DELETE." + name, ""))).isZero();
    }

    @Test
    void aStreamStaysWhileAMajorityOfItsReplicasIsCutOff() {
        TestingMembers five = new TestingMembers(86, 5, 5, "");
        five.awaitGroups(3);
        five.nodes.run(5 * SECOND);
        String meta = five.metaLeader().name;
        List<String> away = Answers.replicas(five.create("S", 3, "")).stream()
                .filter(node -> !node.equals(meta))
                .limit(2)
                .toList();
        for (String node : five.members.keySet()) {
            away.stream().filter(_ -> !away.contains(node)).forEach(other -> five.nodes.cut(node, other));
        }
        five.nodes.run(10 * SECOND);

        assertThat(Answers.error(five.api("STREAM.DELETE.S", ""))).isEqualTo(10194);
    }

    @Test
    void theStreamOfANodeThatWasLostWithItsNetworkCanBeDeletedAfterThatNodesRemoval() {
        createAwayFromTheMetadataLeader(1);
        cluster.isolate(leader.name);
        cluster.crash(leader.name, true);
        cluster.nodes.run(20 * SECOND);
        assertThat(Answers.error(cluster.api("STREAM.DELETE." + name, ""))).isEqualTo(10194);

        cluster.system("SERVER.REMOVE", "{\"peer\":\"" + leader.name + "\",\"abandon_streams\":true}");

        assertThat(Answers.error(cluster.api("STREAM.DELETE." + name, ""))).isZero();
    }

    @Test
    void aDeletionIsNotConfirmedIfTheOnlyNodeIsCutOffBeforeItHearsOfIt() {
        createOnALaggingNode(1, 60 * SECOND);
        var _ = cluster.nodes.loop(leader.name).schedule(2 * SECOND, () -> cluster.isolate(leader.name));
        cluster.router.systemEvents.clear();
        List<String> advisories = new ArrayList<>();
        var _ = cluster.client.subscribe(
                "$JS.EVENT.ADVISORY.STREAM.DELETED.*", message -> advisories.add(message.subject()));

        JsonNode answer = cluster.api("STREAM.DELETE." + name, "");

        assertThat(Answers.error(answer)).isEqualTo(19050);
        assertThat(answer.at("/error/description").asText()).startsWith("the stream is deleted, but " + leader.name);
        assertThat(Answers.error(cluster.api("STREAM.DELETE." + name, ""))).isEqualTo(10059);
        assertThat(advisories).hasSize(1);
        assertThat(cluster.router.systemEvents)
                .map(event -> TestingSimNode.json(event).at("/error/err_code").asInt())
                .containsExactly(0, 10059);
    }

    @Test
    void aPauseOfTheOnlyNodeOnlyDelaysTheDeletion() {
        createAwayFromTheMetadataLeader(1);
        cluster.nodes.pause(leader.name, 3 * SECOND);

        assertThat(Answers.error(cluster.api("STREAM.DELETE." + name, ""))).isZero();
    }

    @Test
    void theStreamOfAStoppedNodeIsDeletedAndStaysSo() {
        createAwayFromTheMetadataLeader(1);
        cluster.crash(leader.name, false);

        assertThat(Answers.error(cluster.api("STREAM.DELETE." + name, ""))).isZero();
        cluster.restart(leader.name);
        cluster.nodes.run(10 * SECOND);
        assertThat(cluster.members.get(leader.name).host.stream(name)).isNull();
    }

    @Test
    void afterALongerLagOfAReplicatedStreamOnlyTheNextStreamOfTheNameWaits() {
        createOnALaggingNode(3, 2 * SECOND);
        var old = leader.host.stream(name);

        assertThat(cluster.api("STREAM.DELETE." + name, "").path("success").asBoolean())
                .isTrue();
        assertThat(leader.host.stream(name)).isSameAs(old);

        assertThat(Answers.error(cluster.create(name, 1, ""))).isZero();
        assertThat(leader.host.stream(name)).isNotSameAs(old);
    }
}
