package io.penstock.jetstream.archive;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingArchiveFaults;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.archive.ArchiveMap;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads stop at the bounds on objects and tombstones, and resume below them. */
class ArchiveBoundsTest {
    private static final int MAX_TOMBSTONES = 1000;

    private final TestingSimNode node = new TestingSimNode().withArchive();

    @Test
    void aStreamWithTooManyObjectsIsReportedAndKeepsItsMessagesLocally() {
        node.options = node.options.toBuilder().archiveObjects(3).build();
        node.start().createStream("S", TestingArchiveFaults.BY_SIZE);
        ArchiveMap map = node.stream("S").machine().archive();
        for (int i = 0; i < 4; i++) {
            node.publish("S", "x".repeat(1100));
        }
        node.runWithCheckpoints(3);
        assertThat(map.objects().keySet()).containsExactly(1L, 2L, 3L);
        assertThat(node.hosts.archiveJobs().figures().failingStreams()).isOne();

        node.api("STREAM.PURGE.S", "{\"seq\":3}");
        node.runWithCheckpoints(3);
        assertThat(map.objects().keySet()).containsExactly(3L, 4L);
        assertThat(node.hosts.archiveJobs().figures().failingStreams()).isZero();
    }

    @Test
    void deletedStreamsInTheirGracePeriodStayBelowTheBoundOnTombstones() {
        node.disk = null;
        node.objects.grace(Duration.ofDays(1));
        node.start().createStream("S", "");
        StreamLeader stream = node.stream("S");
        for (int i = 0; i < MAX_TOMBSTONES / 2 + 5; i++) {
            node.objects.contents.put(i + "/1-0-00000000", new byte[1]);
            byte[] deletion = new ByteWriter(16).text("A").latin(i + "/").toBytes();
            stream.group().propose(RecordType.STREAM_DELETE, stream.id() + 1_000_000_000, deletion, Waiter.NOBODY);
            node.loop.runAll();
        }
        node.runWithCheckpoints(4);

        assertThat(node.objects.names()).hasSize(MAX_TOMBSTONES / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {MAX_TOMBSTONES - 1, MAX_TOMBSTONES})
    void anAccountWithTooManyTombstonesBeginsNoArchive(int tombstones) {
        // Stores without files keep the tombstones cheap.
        node.disk = null;
        node.start().createStream("S", TestingArchiveFaults.BY_SIZE);
        StreamLeader stream = node.stream("S");
        for (int i = 0; i < tombstones; i++) {
            byte[] deletion = new ByteWriter(16).text("A").latin(i + "/").toBytes();
            stream.group().propose(RecordType.STREAM_DELETE, stream.id() + 1_000_000_000, deletion, Waiter.NOBODY);
            node.loop.runAll();
        }
        node.publish("S", "x".repeat(1100));
        assertThat(stream.machine().archive().exists()).isEqualTo(tombstones < MAX_TOMBSTONES);

        node.loop.setWallClockWrong(60 * SECOND);
        node.runWithCheckpoints(4);
        assertThat(stream.group().streams().all()).hasSize(1);
        assertThat(stream.machine().archive().exists()).isTrue();
    }
}
