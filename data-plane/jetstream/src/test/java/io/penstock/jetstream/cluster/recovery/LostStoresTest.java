package io.penstock.jetstream.cluster.recovery;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.ArchiveContents;
import io.penstock.jetstream.TestingArchiveFaults;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.aside.KeptItem;
import io.penstock.jetstream.aside.KeptRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups and streams whose stores are emptied, removed or gone for good; in virtual time. */
class LostStoresTest {
    private TestingMembers cluster;

    private void start(long seed, int nodes) {
        cluster = new TestingMembers(seed, nodes, nodes, "").withSoloStreams();
        cluster.awaitGroups(nodes < 3 ? 0 : nodes);
        cluster.nodes.run(5 * SECOND);
    }

    /** Creates a stream with five messages and returns its nodes. */
    private List<String> create(String name, int copies, String more) {
        assertThat(error(cluster.create(name, copies, more))).isZero();
        for (int i = 0; i < 5; i++) {
            assertThat(cluster.store(name + ".a")).isZero();
        }
        cluster.nodes.run(3 * SECOND);
        return replicas(cluster.info(name)).stream().sorted().toList();
    }

    private void empty(String... nodes) {
        for (String node : nodes) {
            cluster.crash(node, false);
            cluster.wipe(node);
        }
        List.of(nodes).forEach(cluster::restart);
    }

    private void awaitWhole() {
        cluster.nodes.pollUntil(
                () -> cluster.metaLeader() != null
                        && cluster.metaLeader().cluster.reports().whole()
                        && cluster.members.values().stream()
                                .allMatch(member -> member.cluster.reports().notCaughtUp() == null),
                120 * SECOND);
    }

    private long messages(String stream) {
        return cluster.info(stream).at("/state/messages").asLong();
    }

    private KeptRegistry kept(String node) {
        return cluster.members.get(node).host.hosts().kept();
    }

    private KeptItem awaitItem(String node) {
        cluster.nodes.pollUntil(() -> !kept(node).list().isEmpty(), 60 * SECOND);
        assertThat(kept(node).list()).hasSize(1);
        return kept(node).list().getFirst();
    }

    private CompletableFuture<Void> await(CompletionStage<Void> stage) {
        cluster.nodes.pollUntil(stage.toCompletableFuture()::isDone, 30 * SECOND);
        return stage.toCompletableFuture();
    }

    private JsonNode recover(String body) {
        return TestingSimNode.json(cluster.request(cluster.system, 30 * SECOND, "$JS.API.META.RECOVER", body));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aGroupOfTwoIsRebuiltFromTheReplicaThatKeptItsStore(int emptied) {
        start(emptied, 3);
        List<String> nodes = create("S", 2, "");

        empty(nodes.get(emptied));

        awaitWhole();
        assertThat(replicas(cluster.info("S"))).containsExactlyInAnyOrderElementsOf(nodes);
        empty(nodes.get(1 - emptied));
        awaitWhole();
        assertThat(cluster.publish("S.a", "six", "six").path("seq").asLong()).isEqualTo(6);
    }

    @Test
    void aClusterOfTwoSurvivesAnEmptiedStore() {
        start(2, 2);
        create("S", 2, "");

        empty("n1");

        awaitWhole();
        assertThat(messages("S")).isEqualTo(5);
    }

    @Test
    void aGroupOfTwoGoesOnWithoutARemovedNode() {
        start(3, 3);
        String gone = create("S", 2, "").getFirst();
        cluster.crash(gone, false);
        cluster.nodes.run(30 * SECOND);
        assertThat(cluster.publish("S.a", "early", "early"))
                .as("the node may return")
                .isNull();

        assertThat(error(cluster.system("SERVER.REMOVE", "{\"peer\":\"" + gone + "\"}")))
                .isZero();

        awaitWhole();
        assertThat(replicas(cluster.info("S"))).hasSize(2).doesNotContain(gone);
        assertThat(messages("S")).isEqualTo(5);
    }

    @Test
    void aGroupOfTwoGoesOnWhenItsReplacedNodeReturnsEmpty() {
        start(11, 3);
        create("S", 2, "");
        String gone = cluster.info("S").at("/cluster/leader").asText();
        String group = cluster.info("S").at("/cluster/raft_group").asText();
        String other = cluster.info("S").at("/cluster/replicas/0/name").asText();
        cluster.nodes.deafen(other, group);
        assertThat(error(cluster.system("SERVER.REMOVE", "{\"peer\":\"" + gone + "\"}")))
                .isZero();
        cluster.nodes.run(10 * SECOND);

        empty(gone);
        cluster.heal();

        awaitWhole();
        assertThat(messages("S")).isEqualTo(5);
    }

    @Test
    void aGroupThatLostAMajorityWaitsForAnOperatorUnlessItIsEmpty() {
        start(4, 5);
        List<String> nodes = new ArrayList<>(create("S", 3, ""));
        String group = cluster.info("S").at("/cluster/raft_group").asText();
        Collections.swap(nodes, 0, nodes.indexOf(cluster.nodes.leader(group)));

        empty(nodes.get(0), nodes.get(1));

        cluster.nodes.pollUntil(() -> cluster.led().size() == 4, 120 * SECOND);
        cluster.nodes.run(30 * SECOND);
        assertThat(cluster.led()).hasSize(4).doesNotContain(group);
        JsonNode preview = recover("{}");
        assertThat(preview.path("groups")).hasSize(1);
        assertThat(preview.at("/groups/0/survivor").asText()).isEqualTo(nodes.get(2));
        assertThat(preview.at("/groups/0/streams/0/last_seq").asLong()).isEqualTo(5);
        assertThat(cluster.led()).as("a preview changes nothing").doesNotContain(group);

        assertThat(recover("{\"apply\":true}").path("applied").asBoolean()).isTrue();
        awaitWhole();
        assertThat(messages("S")).isEqualTo(5);
    }

    @Test
    void oneNodeOfThreeGoesOnAndRefusesTheStoresThatWereGivenUp() {
        start(5, 3);
        create("S", 3, "");
        create("ALONE", 1, "\"placement\":{\"tags\":[\"node:n2\"]}");
        cluster.crash("n2", false);
        cluster.crash("n3", false);
        cluster.nodes.run(15 * SECOND);

        JsonNode half = recover("{\"lost\":[\"n2\"],\"apply\":true}");
        assertThat(half.path("applied").asBoolean()).isFalse();
        assertThat(half.at("/groups/0/waits_for/0").asText()).isEqualTo("n3");
        assertThat(recover("{\"lost\":[\"n1\"]}").at("/error/description").asText())
                .contains("is running");
        assertThat(recover("{\"lost\":[\"N2\"]}").at("/error/description").asText())
                .contains("n1, n2, n3");
        JsonNode done = recover("{\"lost\":[\" n2\",\"n3\"],\"apply\":true}");

        assertThat(done.path("applied").asBoolean()).as("%s", done).isTrue();
        assertThat(done.at("/lost_streams/0/stream").asText()).isEqualTo("ALONE");
        assertThat(cluster.store("S.a")).isZero();
        assertThat(messages("S")).isEqualTo(6);
        cluster.restart("n2");
        cluster.nodes.pollUntil(() -> cluster.refusals.containsKey("n2"), 10 * SECOND);
        assertThat(cluster.refusals.get("n2")).contains("was given up", "adopt_store");
    }

    @Test
    void aStoreThatReturnsAfterAnEmptyOneDoesNotVoteWithItsOldLog() {
        start(12, 3);
        create("S", 3, "");
        cluster.crash("n3", false);
        Runnable putBack = cluster.takeStore("n3");
        cluster.restart("n3");
        awaitWhole();
        cluster.nodes.run(5 * SECOND);
        cluster.crash("n2", false);
        assertThat(cluster.store("S.a")).isZero();
        cluster.crash("n1", false);
        cluster.crash("n3", false);

        putBack.run();
        cluster.restart("n2");
        cluster.restart("n3");

        cluster.nodes.run(20 * SECOND);
        assertThat(cluster.publish("S.a", "x", "x")).isNull();
        cluster.restart("n1");
        awaitWhole();
        assertThat(messages("S")).isEqualTo(6);
    }

    @Test
    void aRecoveryWaitsForReplicasThatAdoptedStoresHaveYetToOpen() {
        start(13, 3);
        create("S", 3, "");
        cluster.crash("n1", false);
        assertThat(cluster.store("S.a")).isZero();
        for (String node : List.of("n2", "n3")) {
            cluster.crash(node, false);
            cluster.adopt(node);
        }
        List.of("n1", "n2", "n3").forEach(cluster::restart);
        cluster.nodes.run(15 * SECOND);

        assertThat(recover("{\"apply\":true}").path("applied").asBoolean()).isTrue();

        assertThat(messages("S")).isEqualTo(6);
    }

    @Test
    void nodesWithNewNamesTakeThePlacesOfLostOnes() {
        cluster = new TestingMembers(14, 3, 5, "").withSoloStreams();
        cluster.awaitGroups(3);
        create("S", 3, "");
        List.of("n2", "n3").forEach(node -> cluster.crash(node, false));
        List.of("n4", "n5").forEach(cluster::restart);
        cluster.nodes.run(15 * SECOND);

        assertThat(recover("{\"lost\":[\"n2\",\"n3\"],\"apply\":true}")
                        .path("applied")
                        .asBoolean())
                .isTrue();

        awaitWhole();
        assertThat(replicas(cluster.info("S"))).containsExactlyInAnyOrder("n1", "n4", "n5");
        assertThat(messages("S")).isEqualTo(5);
    }

    @Test
    void aReplicaThatARecoveryWentOnWithoutIsSetAsideAndNotDeleted() {
        cluster = new TestingMembers(15, 3, 5, "").withSoloStreams();
        cluster.awaitGroups(3);
        create("S", 3, "");
        String group = cluster.info("S").at("/cluster/raft_group").asText();
        List.of("n2", "n3").forEach(node -> cluster.crash(node, false));
        List.of("n4", "n5").forEach(cluster::restart);
        cluster.nodes.run(15 * SECOND);
        recover("{\"lost\":[\"n2\",\"n3\"],\"apply\":true}");
        awaitWhole();
        assertThat(error(cluster.system("META.BALANCER.PAUSE", ""))).isZero();

        cluster.adopt("n2");
        cluster.restart("n2");

        cluster.nodes.pollUntil(() -> cluster.nodes.diverged.contains(group + "@n2"), 60 * SECOND);
        assertThat(cluster.members.get("n2").host.hosts().groups().replica(group))
                .isNotNull();
    }

    @Test
    void aTenantCannotRecover() {
        start(6, 3);

        assertThat(cluster.api("META.RECOVER", "{\"apply\":true}")).isNull();
    }

    @Test
    void aStreamWhoseOnlyStoreWasEmptiedStaysOfflineUntilItIsDiscarded() {
        start(7, 3);
        String node = create("S", 1, "").getFirst();

        empty(node);

        KeptItem item = awaitItem(node);
        assertThat(item.kind()).isEqualTo(KeptItem.Kind.MISSING_STREAM);
        assertThat(cluster.publish("S.a", "x", "x")).isNull();
        assertThat(error(cluster.api("STREAM.INFO.S", ""))).isEqualTo(10118);
        assertThat(error(cluster.create("S", 1, ""))).isEqualTo(10118);
        assertThat(error(cluster.api("CONSUMER.CREATE.S", "{\"stream_name\":\"S\",\"config\":{}}")))
                .isEqualTo(10023);
        assertThat(error(cluster.api("STREAM.UPDATE.S", "{\"name\":\"S\",\"subjects\":[\"S.>\"],\"max_msgs\":1}")))
                .isEqualTo(10118);
        assertThat(await(kept(node).restore(item.id(), ""))).isCompletedExceptionally();

        assertThat(await(kept(node).discard(item.id()))).isCompleted();
        assertThat(messages("S")).isZero();
        assertThat(cluster.info("S").at("/config/max_msgs").asLong()).isEqualTo(-1);
        assertThat(kept(node).list()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theArchiveOfAnUnknownStreamIsDeletedOnlyWithItsAccount(boolean purge) {
        start(11, 3);
        String node = create("S", 1, TestingArchiveFaults.BY_SIZE).getFirst();
        for (int i = 0; i < 600; i++) {
            cluster.publish("S.a", ArchiveContents.payload(i), "id" + i);
        }
        cluster.runWithCheckpoints(10);
        List<String> all = List.copyOf(cluster.members.keySet());
        all.forEach(name -> cluster.crash(name, false));
        Runnable putBack = cluster.takeStore(node);
        all.forEach(cluster::wipe);
        all.forEach(cluster::restart);
        cluster.awaitGroups(3);
        cluster.crash(node, false);
        putBack.run();
        cluster.restart(node);
        cluster.nodes.pollUntil(() -> cluster.refusals.containsKey(node), 30 * SECOND);
        cluster.crash(node, false);
        cluster.adopt(node);
        cluster.restart(node);
        KeptItem item = awaitItem(node);
        assertThat(item.kind()).isEqualTo(KeptItem.Kind.UNKNOWN_STREAM);

        if (purge) {
            kept(node).purge("A");
        } else {
            assertThat(await(kept(node).discard(item.id()))).isCompleted();
        }

        cluster.nodes.pollUntil(() -> kept(node).list().isEmpty(), 10 * SECOND);
        assertThat(cluster.describe().contains(" deleted.")).as("a tombstone").isEqualTo(purge);
    }

    @Test
    void aStreamThatWasDeletedWhileItsNodeWasAwayIsDeletedThere() {
        start(8, 3);
        String node = create("S", 1, "").getFirst();
        cluster.crash(node, false);
        cluster.nodes.run(15 * SECOND);
        assertThat(error(cluster.api("STREAM.DELETE.S", ""))).isZero();

        cluster.restart(node);

        awaitWhole();
        assertThat(kept(node).list()).isEmpty();
        assertThat(cluster.describe()).doesNotContain(" S ");
    }

    @Test
    void aRemovedNodeServesNothingEvenBeforeItKnows() {
        start(9, 3);
        String node = create("S", 1, "\"allow_direct\":true").getFirst();
        cluster.crash(node, false);
        cluster.nodes.run(15 * SECOND);
        assertThat(error(cluster.system("SERVER.REMOVE", "{\"peer\":\"" + node + "\",\"abandon_streams\":true}")))
                .isZero();

        // Clients reach it, and the other nodes do not.
        cluster.nodes.isolate(node);
        cluster.restart(node);

        for (int phase = 0; phase < 2; phase++) {
            cluster.nodes.run(15 * SECOND);
            assertThat(cluster.publish("S.a", "x", "x")).isNull();
            assertThat(cluster.api("DIRECT.GET.S", "{\"seq\":1}")).isNull();
            cluster.heal();
        }
        assertThat(cluster.members.get(node).cluster.reports().problem()).contains("was removed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void aNodeWithTheOnlyReplicaOfAStreamIsRemovedOnlyAfterItsDrain(String storage) {
        start(10, 4);
        String node = create("S", 1, "\"storage\":\"" + storage + "\"").getFirst();
        String peer = "{\"peer\":\"" + node + "\"}";

        assertThat(cluster.system("SERVER.REMOVE", peer)
                        .at("/error/description")
                        .asText())
                .contains(node + " has the only replica of A > S: drain");
        assertThat(error(cluster.system("SERVER.EVACUATE", peer))).isZero();
        cluster.nodes.pollUntil(() -> cluster.system("SERVER.REMOVE", peer).has("success"), 120 * SECOND);

        cluster.nodes.run(15 * SECOND);
        assertThat(messages("S")).isEqualTo(5);
    }

    @Test
    void aNodeThatIsOnlyDownKeepsItsStreams() {
        start(9, 3);
        String node = create("S", 1, "").getFirst();
        cluster.crash(node, false);
        cluster.nodes.run(15 * SECOND);

        assertThat(error(cluster.system("SERVER.REMOVE", "{\"peer\":\"" + node + "\"}")))
                .isEqualTo(10005);

        cluster.restart(node);
        awaitWhole();
        assertThat(messages("S")).isEqualTo(5);
    }

    @Test
    void aNodeThatIsRemovedWhileItRunsStopsServing() {
        start(10, 3);
        String node = create("S", 1, "").getFirst();

        assertThat(error(cluster.system("SERVER.REMOVE", "{\"peer\":\"" + node + "\",\"abandon_streams\":true}")))
                .isZero();

        cluster.nodes.run(15 * SECOND);
        assertThat(cluster.publish("S.a", "x", "x")).isNull();
        assertThat(Set.of(cluster.describe().split("\n"))).as("its files stay").anyMatch(line -> line.contains(" S "));
    }
}
