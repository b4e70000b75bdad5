package io.penstock.jetstream.repair;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Node;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.store.KeptStream;
import io.penstock.storage.store.QuarantineCause;
import io.penstock.storage.store.StoreDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replicas that differ or are damaged become equal and whole again. */
class RepairTest {
    private final TestingSimCluster nodes = new TestingSimCluster(23);

    @BeforeEach
    void fill() {
        nodes.create("S", "\"subjects\":[\"s.>\"],\"allow_direct\":true");
        nodes.create("T", "\"subjects\":[\"t.>\"]");
        nodes.createConsumer("S", "c", "\"ack_policy\":\"explicit\"");
        publish(0, 60);
        nodes.settle();
    }

    private void publish(int from, int to) {
        for (int i = from; i < to; i++) {
            assertThat(nodes.publish("s." + i % 3, "v" + i, "id" + i).get("error"))
                    .isNull();
        }
    }

    private static StreamMachine machine(Node node) {
        return machine(node, "S");
    }

    private static StreamMachine machine(Node node, String name) {
        return node.engine.streams().all().stream()
                .filter(s -> s.config().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private void compare() {
        Node leader = nodes.awaitLeader();
        nodes.cluster.loop(leader.name).execute(leader.engine::compareReplicas);
        nodes.cluster.run(5 * SECOND);
    }

    @Test
    void equalReplicasAreLeftAlone() {
        compare();
        nodes.nodes
                .values()
                .forEach(
                        node -> assertThat(node.hosts.repairCounts().diverged()).isZero());
    }

    @Test
    void aFollowerThatDiffersFetchesACopyWhileMessagesCome() {
        Node follower = nodes.nodes.get(nodes.follower());
        machine(follower).store().remove(17, false);
        Node leader = nodes.awaitLeader();
        nodes.cluster.loop(leader.name).execute(leader.engine::compareReplicas);
        publish(60, 120);
        nodes.cluster.run(5 * SECOND);
        publish(120, 130);
        nodes.assertEqualReplicas();
        assertThat(leader.hosts.repairCounts().diverged()).isEqualTo(1);
        assertThat(follower.hosts.repairCounts().repaired()).isEqualTo(1);
        assertThat(machine(follower).store().state().messages()).isEqualTo(130);
    }

    private List<Path> quarantined(String node) throws IOException {
        return KeptStream.quarantined(nodes.disks.get(node), Path.of("/js", TestingSimCluster.GROUP));
    }

    @Test
    void aCopyThatDifferedIsKeptWholeWithWhatNoCheckpointHadYet() throws IOException {
        nodes.nodes.values().forEach(Node::checkpoint);
        publish(60, 70);
        nodes.settle();
        Node follower = nodes.nodes.get(nodes.follower());
        nodes.nodes.values().forEach(node -> machine(node).remove(node.equals(follower) ? 66 : 65, null, false));
        compare();
        nodes.assertEqualReplicas();

        Path folder = quarantined(follower.name).getFirst();
        assertThat(QuarantineCause.of(folder)).isEqualTo(QuarantineCause.DIVERGED);
        try (KeptStream kept = KeptStream.open(nodes.disks.get(follower.name), folder, TestingMembers.SMALL)) {
            assertThat(kept.store().state().messages()).isEqualTo(69);
            assertThat(kept.store().load(1)).isNotNull();
            assertThat(kept.store().load(65)).isNotNull();
        }
    }

    @Test
    void aReplicaThatDiffersStillKnowsItAfterARestart() throws IOException {
        Node follower = nodes.nodes.get(nodes.follower());
        long id = machine(follower).id();
        machine(follower).store().remove(17, false);
        follower.checkpoint();
        nodes.cluster.run(SECOND);
        follower.groups.getFirst().stores.transfer().markDiverged(id);
        nodes.crash(follower.name, true);
        nodes.restart(follower.name);

        Node back = nodes.nodes.get(follower.name);
        assertThat(back.engine.streams().diverged(id)).isTrue();
        // Long before replicas are compared.
        nodes.cluster.runUntil(() -> back.hosts.repairCounts().repaired() == 1, 10 * SECOND);
        nodes.assertEqualReplicas();
        assertThat(quarantined(back.name)).map(QuarantineCause::of).containsExactly(QuarantineCause.DIVERGED);
    }

    private void tellThatItDiffers(Node node) {
        byte[] order = PeerQuestion.Kind.REPAIR.encode(
                TestingSimCluster.GROUP, machine(node).id(), 0);
        var _ = node.hosts.groups().answer(order);
    }

    @Test
    void aLeaderThatDiffersAcknowledgesNothingWhileNoOtherReplicaCanLead() {
        Node leader = nodes.awaitLeader();
        List<String> others = nodes.nodes.keySet().stream()
                .filter(name -> !name.equals(leader.name))
                .toList();
        others.forEach(name -> nodes.crash(name, false));
        tellThatItDiffers(leader);
        nodes.cluster.run(SECOND / 10);

        assertThat(leader.engine.leading()).isTrue();
        assertThat(machine(leader).failure()).isNotNull();
    }

    @Test
    void aLeaderThatDiffersPassesOverAReplicaThatNeedsACopyItself() {
        Node leader = nodes.awaitLeader();
        Node damaged = nodes.nodes.get(nodes.follower());
        nodes.nodes.values().forEach(node -> node.log.preferLeaders(List.of(damaged.name, leader.name)));
        damaged.engine.damaged(machine(damaged).id(), "a.seg", "as a test wants it");
        tellThatItDiffers(leader);

        nodes.cluster.runUntil(() -> nodes.leader() != null && !nodes.leader().equals(leader), 5 * SECOND);
        assertThat(nodes.leader().name).isNotEqualTo(damaged.name);
    }

    @Test
    void aRepairedReplicaHasThePositionOfItsSource() {
        nodes.create("C", "\"sources\":[{\"name\":\"S\"}]");
        nodes.cluster.run(5 * SECOND);
        Node follower = nodes.nodes.get(nodes.follower());
        assertThat(machine(follower, "C").store().remove(17, false)).isTrue();
        compare();
        publish(60, 70);
        nodes.cluster.run(5 * SECOND);

        nodes.assertEqualReplicas();
        assertThat(follower.hosts.repairCounts().repaired()).isEqualTo(1);
        assertThat(machine(follower, "C").store().state().messages()).isEqualTo(70);
    }

    @Test
    void aFollowerThatRemovedAnotherMessageOfTheSameSizeIsFoundOut() {
        Node follower = nodes.nodes.get(nodes.follower());
        nodes.nodes.values().forEach(node -> machine(node).remove(node.equals(follower) ? 20 : 17, null, false));
        compare();
        nodes.assertEqualReplicas();
        assertThat(follower.hosts.repairCounts().repaired()).isEqualTo(1);
        assertThat(machine(follower).store().load(20)).isNotNull();
    }

    @Test
    void aLeaderThatDiffersLetsAnotherLeadAndFetchesACopy() {
        Node leader = nodes.awaitLeader();
        machine(leader).store().remove(17, false);
        compare();
        nodes.cluster.runUntil(() -> leader.hosts.repairCounts().repaired() == 1, 60 * SECOND);
        publish(60, 70);
        nodes.assertEqualReplicas();
        assertThat(machine(leader).store().load(17)).isNotNull();
    }

    @Test
    void replicasThatDifferWithoutAMajorityAreReportedUntilTheyAgree() {
        nodes.crash(nodes.follower(), false);
        Node follower = nodes.nodes.get(nodes.follower());
        machine(follower).store().remove(17, false);
        compare();
        assertThat(nodes.leader().hosts.repairCounts().undecided()).isEqualTo(1);
        assertThat(nodes.leader().hosts.repairCounts().diverged()).isZero();
        assertThat(follower.hosts.repairCounts().repaired()).isZero();
        assertThat(nodes.leader().host.damage()).contains("'A > S' differs between", follower.name);

        machine(nodes.leader()).store().remove(17, false);
        compare();
        assertThat(nodes.leader().host.damage()).isNull();
    }

    @Test
    void aStreamThatCannotBeOpenedIsFetched() {
        nodes.nodes.values().forEach(Node::checkpoint);
        nodes.cluster.run(SECOND);
        String away = nodes.follower();
        long id = machine(nodes.nodes.get(away)).id();
        nodes.crash(away, false);
        TestingDisk disk = nodes.disks.get(away);
        String directory = String.format("S.%016x", id);
        for (Path path : disk.files()) {
            if (path.toString().contains(directory)
                    && path.getFileName().toString().startsWith("manifest")) {
                disk.overwrite(path, new byte[] {1, 2, 3});
            }
        }
        nodes.restart(away);
        Node back = nodes.nodes.get(away);
        assertThat(back.engine.streams().all()).hasSize(1);
        publish(60, 80);
        nodes.cluster.runUntil(() -> back.engine.streams().all().size() == 2, 60 * SECOND);
        publish(80, 90);
        nodes.assertEqualReplicas();
        assertThat(back.hosts.repairCounts().damaged()).isEqualTo(1);
        assertThat(back.hosts.repairCounts().repaired()).isEqualTo(1);
        assertThat(machine(back).store().state().messages()).isEqualTo(90);
    }

    /** Removes what a node that is down has of the stream, behind its back. */
    private void removeFolder(String node, long id) throws IOException {
        TestingDisk disk = nodes.disks.get(node);
        String directory = String.format("S.%016x", id);
        Path folder = null;
        for (Path path : disk.files()) {
            if (path.getParent().getFileName().toString().equals(directory)) {
                disk.delete(path);
                folder = path.getParent();
            }
        }
        disk.delete(folder);
        assertThat(disk.isDirectory(folder)).isFalse();
    }

    @Test
    void aStreamWhoseFolderIsGoneIsFetchedAtTheStart() throws Exception {
        nodes.nodes.values().forEach(Node::checkpoint);
        nodes.cluster.run(SECOND);
        String away = nodes.follower();
        long id = machine(nodes.nodes.get(away)).id();
        nodes.crash(away, false);
        removeFolder(away, id);
        nodes.restart(away);
        Node back = nodes.nodes.get(away);
        assertThat(back.engine.streams().all()).hasSize(1);
        // Long before replicas are compared.
        nodes.cluster.runUntil(() -> back.engine.streams().all().size() == 2, 20 * SECOND);
        publish(60, 70);
        nodes.assertEqualReplicas();
        assertThat(back.hosts.repairCounts().diverged()).isZero();
        assertThat(back.hosts.repairCounts().repaired()).isEqualTo(1);
        assertThat(machine(back).id()).isEqualTo(id);
        assertThat(machine(back).store().state().messages()).isEqualTo(70);
    }

    @Test
    void whoLostAStreamDoesNotBeginItAnewThoughItIsElected() throws Exception {
        nodes.nodes.values().forEach(Node::checkpoint);
        nodes.cluster.run(SECOND);
        String away = nodes.follower();
        long id = machine(nodes.nodes.get(away)).id();
        nodes.crash(away, false);
        removeFolder(away, id);
        nodes.restart(away);
        Node back = nodes.nodes.get(away);
        nodes.cluster.runUntil(() -> nodes.cluster.moveLeader(TestingSimCluster.GROUP, away), 20 * SECOND);
        publish(60, 80);
        nodes.cluster.runUntil(() -> back.hosts.repairCounts().repaired() == 1, 60 * SECOND);
        publish(80, 90);
        nodes.assertEqualReplicas();
        nodes.nodes.values().forEach(node -> {
            assertThat(node.engine.streams().all()).hasSize(2);
            assertThat(machine(node).id()).isEqualTo(id);
            assertThat(machine(node).store().state().messages()).isEqualTo(90);
        });
    }

    @Test
    void aStreamThatWasDeletedIsNotMissed() {
        nodes.nodes.values().forEach(Node::checkpoint);
        nodes.cluster.run(SECOND);
        nodes.delete("S");
        nodes.cluster.runUntil(
                () -> nodes.nodes.values().stream()
                        .allMatch(n -> n.engine.streams().all().size() == 1),
                20 * SECOND);
        String away = nodes.follower();
        nodes.crash(away, false);
        nodes.restart(away);
        nodes.settle();
        Node back = nodes.nodes.get(away);
        nodes.cluster.run(5 * SECOND);
        assertThat(back.engine.streams().all()).hasSize(1);
        assertThat(back.hosts.repairCounts().damaged()).isZero();
    }

    @Test
    void aStreamWithDamagedFilesIsFetched() {
        Node follower = nodes.nodes.get(nodes.follower());
        follower.engine.damaged(machine(follower).id(), "a.seg", "as a test wants it");
        nodes.cluster.runUntil(() -> follower.hosts.repairCounts().repaired() == 1, 60 * SECOND);
        nodes.assertEqualReplicas();
        nodes.moveLeader(follower.name);
        publish(60, 65);
        Message got = nodes.request(SECOND, "$JS.API.DIRECT.GET.S.s.1", "");
        assertThat(got.payload()).isEqualTo("v64");
        nodes.assertEqualReplicas();
    }

    @Test
    void aFlippedBitThatAScrubFindsIsMendedFromAnotherReplica() throws Exception {
        nodes.nodes.values().forEach(Node::checkpoint);
        nodes.cluster.run(SECOND);
        Node follower = nodes.nodes.get(nodes.follower());
        TestingDisk disk = nodes.disks.get(follower.name);
        String directory = String.format("S.%016x", machine(follower).id());
        Path sealed = disk.files().stream()
                .filter(file ->
                        file.toString().contains(directory) && file.toString().endsWith(".seg"))
                .sorted()
                .findFirst()
                .orElseThrow();
        byte[] bytes = disk.bytes(sealed);
        bytes[bytes.length / 2] ^= 16;
        disk.overwrite(sealed, bytes);

        StoreDirectory stores = follower.groups.getFirst().stores;
        assertThat(stores.scrub(read -> {})).isEqualTo(1);
        nodes.cluster.runUntil(() -> follower.hosts.repairCounts().repaired() == 1, 60 * SECOND);

        assertThat(follower.hosts.repairCounts().damaged()).isEqualTo(1);
        nodes.assertEqualReplicas();
        follower.checkpoint();
        assertThat(stores.scrub(read -> {})).isZero();
        assertThat(machine(follower).store().state().messages()).isEqualTo(60);
    }
}
