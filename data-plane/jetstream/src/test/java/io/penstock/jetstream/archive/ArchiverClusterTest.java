package io.penstock.jetstream.archive;

import static io.penstock.jetstream.ArchiveContents.objectNames;
import static io.penstock.jetstream.ArchiveContents.payload;
import static io.penstock.jetstream.ArchiveContents.readable;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.ArchiveContents;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.storage.archive.TestingObjects;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.disk.TestingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three replicas share one archive through changes of leader, moves and damage. */
class ArchiverClusterTest {
    private final TestingSimCluster nodes = new TestingSimCluster(34);
    private int published;

    private void create() {
        nodes.create("S", Stored.json("'subjects':['s'],'metadata':{'penstock.archive_after':'2s'}"));
        publish(25);
    }

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            published++;
            assertThat(nodes.publish("s", payload(published), "id" + published)
                            .path("seq")
                            .asInt())
                    .isEqualTo(published);
        }
    }

    private List<StreamMachine> replicas() {
        return nodes.nodes.values().stream()
                .flatMap(node -> node.groups.stream())
                .flatMap(group -> group.engine.streams().all().stream())
                .toList();
    }

    private long archived() {
        return nodes.stream("S").machine().archive().lastSequence();
    }

    private void sweep() {
        for (int i = 0; i < 8; i++) {
            nodes.runWithCheckpoints(1);
            nodes.cluster.run(9 * SECOND);
        }
    }

    private void assertAllArchived(int messages) throws IOException {
        sweep();
        assertThat(archived()).isEqualTo(published);
        assertThat(replicas()).hasSize(3);
        for (StreamMachine replica : replicas()) {
            assertThat(objectNames(replica)).containsExactlyInAnyOrderElementsOf(nodes.objects.names());
            assertThat(readable(replica)).hasSize(messages);
        }
        assertThat(nodes.nodes.values())
                .allMatch(node -> node.hosts.repairCounts().diverged() == 0);
    }

    @Test
    void aDeposedLeaderFinishesAnUploadAndReplicasCutTheirSegmentsDifferently() throws IOException {
        create();
        nodes.cluster.run(6 * SECOND);
        TestingSimCluster.Node old = nodes.awaitLeader();
        // Only this replica seals its open segment here.
        old.checkpoint();
        List<Runnable> delayed = new ArrayList<>();
        old.loops.remote = delayed::add;
        publish(25);
        nodes.cluster.runUntil(() -> !delayed.isEmpty(), 10 * SECOND);
        old.loops.remote = nodes.cluster.loop(old.name);
        nodes.isolate(old.name);
        delayed.forEach(old.loops.remote::execute);
        nodes.cluster.run(15 * SECOND);
        nodes.heal();
        publish(5);
        assertAllArchived(55);
    }

    @Test
    void aReplicaWithAnotherStorePreventsUploadsUntilItIsDown() {
        String wrong = nodes.follower();
        nodes.misdirected.put(wrong, new TestingObjects());
        nodes.crash(wrong, false);
        nodes.restart(wrong);
        create();
        nodes.cluster.run(10 * SECOND);
        assertThat(archived()).isZero();
        assertThat(nodes.leader().hosts.archiveJobs().figures().failingStreams())
                .isOne();
        nodes.crash(wrong, false);
        nodes.cluster.run(20 * SECOND);
        assertThat(archived()).isEqualTo(25);
    }

    @Test
    void neitherAMoveNorADeletionWhoseLeaderDiesLeavesAnObject() throws IOException {
        create();
        nodes.runWithCheckpoints(7);
        List<String> before = nodes.objects.names();
        nodes.move("S", TestingSimCluster.OTHER);
        assertAllArchived(25);
        assertThat(nodes.objects.names()).doesNotContainAnyElementsOf(before);

        String leader = nodes.cluster.leader(TestingSimCluster.OTHER);
        nodes.delete("S");
        nodes.cluster.run(SECOND);
        nodes.crash(leader, true);
        sweep();
        assertThat(nodes.objects.names()).isEmpty();
        nodes.restart(leader);
        nodes.cluster.run(10 * SECOND);
        assertThat(replicas()).isEmpty();
    }

    @Test
    void aNewLeaderKeepsTheGracePeriodOfADeletedStreamButTheSourceOfAMoveHasNone() {
        nodes.objects.grace(Duration.ofSeconds(140));
        create();
        nodes.runWithCheckpoints(7);
        List<String> atSource = nodes.objects.names();
        nodes.move("S", TestingSimCluster.OTHER);
        nodes.runWithCheckpoints(10);
        assertThat(nodes.objects.names()).doesNotContainAnyElementsOf(atSource);

        List<String> atTarget = objectNames(nodes.stream("S").machine());
        nodes.delete("S");
        sweep();
        nodes.crash(nodes.cluster.leader(TestingSimCluster.OTHER), true);
        nodes.runWithCheckpoints(10);
        assertThat(nodes.objects.names()).isNotEmpty().containsAll(atTarget);
        sweep();
        assertThat(nodes.objects.names()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aMessageErasedDuringAMoveLeavesTheNewArchive(long erased) throws IOException {
        create();
        nodes.cluster.run(6 * SECOND);
        StreamMachine source = nodes.stream("S").machine();
        GroupContext target = nodes.nodes
                .get(nodes.cluster.leader(TestingSimCluster.OTHER))
                .groups
                .get(1)
                .engine
                .context();
        ByteWriter creation = new ByteWriter(64).text("A").block(JetStreamJson.write(source.config()));
        target.propose(
                RecordType.STREAM_CREATE,
                0,
                creation.varint(0).varint(0).varint(1).bool(true).toBytes(),
                Waiter.NOBODY);
        nodes.cluster.run(SECOND);
        StreamMachine copy = target.streams().all().iterator().next();
        ByteWriter messages = new ByteWriter(64);
        Stored.messages(nodes.stream("S")).forEach(message -> StreamCopy.addMessage(messages, message));
        target.propose(RecordType.IMPORT, copy.id(), messages.toBytes(), Waiter.NOBODY);
        nodes.cluster.runUntil(() -> copy.archive().lastSequence() == 25, 10 * SECOND);

        List<String> before = objectNames(copy);
        nodes.api("STREAM.MSG.DELETE.S", "{\"seq\":" + erased + "}");
        target.propose(RecordType.IMPORT_END, copy.id(), StreamCopy.rest(source).get(), Waiter.NOBODY);
        nodes.cluster.run(5 * SECOND);
        assertThat(ArchiveContents.inObjects(copy, nodes.objects)).hasSize(24).doesNotContain(erased);
        sweep();
        assertThat(nodes.objects.names()).doesNotContain(before.getFirst());
    }

    /** The leader is the first to be damaged, and the first to restart and so lose the message from its memory. */
    @ParameterizedTest
    @CsvSource({"1, 0, 3, 25", "3, 0, 3, 24", "3, 0, 25, 25", "3, 1, 25, 25", "3, 3, 25, 24"})
    void aDamagedSegmentDoesNotStopUploads(int damaged, int restarted, int sequence, int left) throws IOException {
        nodes.objects.fail();
        create();
        nodes.runWithCheckpoints(1);
        List<String> names = new ArrayList<>(nodes.nodes.keySet());
        Collections.swap(names, 0, names.indexOf(nodes.leader().name));
        for (String name : names.subList(0, restarted)) {
            nodes.crash(name, false);
            nodes.restart(name);
        }
        nodes.awaitLeader();
        nodes.moveLeader(names.getFirst());
        for (String name : names.subList(0, damaged)) {
            TestingDisk disk = nodes.disks.get(name);
            for (Path file : disk.files()) {
                byte[] bytes = disk.bytes(file);
                int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(payload(sequence));
                if (at >= 0) {
                    // In place, so that the node's open handle sees the damage.
                    try (DiskFile open = disk.open(file)) {
                        open.writeFully(ByteBuffer.allocate(1), at);
                    }
                }
            }
        }
        nodes.objects.heal();

        assertAllArchived(left);
    }
}
