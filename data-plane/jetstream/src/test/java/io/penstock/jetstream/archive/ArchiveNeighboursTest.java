package io.penstock.jetstream.archive;

import static io.penstock.jetstream.ArchiveContents.payload;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.ArchiveContents;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Archived streams share their nodes with other streams and with older releases. */
class ArchiveNeighboursTest {
    private final TestingSimCluster nodes = new TestingSimCluster(35);

    private void create(String name) {
        nodes.create(name, Stored.json("'metadata':{'penstock.archive_after':'1s'}"));
    }

    private void publish(String name, int first, int last) {
        for (int i = first; i <= last; i++) {
            assertThat(nodes.publish(name, payload(i), "id" + i).path("seq").asInt())
                    .isEqualTo(i);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMoveKeepsArchivedMessagesOffTheDiskWhateverTheSettingsAreNow(boolean stopped) throws IOException {
        create("S");
        publish("S", 1, 10);
        nodes.runWithCheckpoints(6);
        StreamConfig changed = nodes.stream("S").machine().config().toBuilder()
                .metadata(stopped ? Map.of() : Map.of(ArchivePolicy.LOCAL_BYTES_KEY, "1TiB"))
                .build();
        nodes.assign("S", changed, TestingSimCluster.GROUP, "");
        nodes.cluster.run(SECOND);
        publish("S", 11, 15);

        nodes.move("S", TestingSimCluster.OTHER);
        nodes.runWithCheckpoints(6);

        assertThat(nodes.group("S")).isEqualTo(TestingSimCluster.OTHER);
        StreamMachine moved = nodes.stream("S").machine();
        assertThat(moved.archive().lastSequence()).isEqualTo(10);
        assertThat(ArchiveContents.readable(moved)).hasSize(15);
    }

    @Test
    void theProbeOfAGroupDoesNotWaitBehindOneAccountsUploads() {
        List<String> names = List.of("A", "B", "C", "D");
        names.forEach(this::create);
        String follower = nodes.follower();
        nodes.crash(follower, false);
        // All begin their epochs now, so that no renewal of the marker is among the jobs below.
        names.forEach(name -> publish(name, 1, 1));
        nodes.cluster.run(20 * SECOND);
        TestingSimCluster.Node leader = nodes.awaitLeader();
        List<Runnable> started = new ArrayList<>();
        leader.loops.remote = started::add;
        names.forEach(name -> nodes.publish(name, "x", "next"));
        nodes.cluster.run(4 * SECOND);
        assertThat(started).hasSize(4);

        nodes.restart(follower);
        nodes.cluster.run(4 * SECOND);

        assertThat(started).hasSize(5);
    }
}
