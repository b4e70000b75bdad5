package io.penstock.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has lost a group's files gets its replica back without an operator. */
@Tag("wire")
class LostReplicaWireTest {
    private static final int LOSER = 2;

    @TempDir
    Path directory;

    @AutoClose
    private TestingProcessCluster nodes;

    private String group;

    @BeforeEach
    void createStream() throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.jetStream("loops: 1");
        nodes.startAll();
        try (TestingClient client = nodes.connect(0, "a")) {
            group = client.require("STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"S\"],\"num_replicas\":3}")
                    .at("/cluster/raft_group")
                    .asText();
            client.publish("S", 1, 50);
        }
        nodes.awaitWhole(0, "S", 3);
    }

    /** Without a snapshot of the metadata, a node opens no group until it hears a leader. */
    private boolean snapshotNamesGroup() throws IOException {
        try (Stream<Path> files = Files.list(nodes.home(LOSER).resolve("store/jetstream/cluster"))) {
            for (Path file : files.filter(path -> path.getFileName().toString().startsWith("snapshot-"))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(group)) {
                    return true;
                }
            }
        }
        return false;
    }

    private Path folder() {
        return nodes.home(LOSER).resolve("store/jetstream/groups").resolve(group);
    }

    private void assertVotes() {
        nodes.awaitReady();
        nodes.kill(1);
        assertThat(nodes.assertAcknowledged("the replica votes", 0, "S", "51")).isEqualTo(51);
    }

    @Test
    void aNodeThatIsKilledBetweenTheLossAndItsReportVotesAgain() throws Exception {
        TestingClient.eventually()
                .atMost(TestingProcessCluster.PATIENCE)
                .ignoreExceptions()
                .until(this::snapshotNamesGroup);
        nodes.node(LOSER).allowError("are gone from");
        nodes.kill(LOSER);
        Files.move(folder(), directory.resolve("lost"));
        // With the others down, the node finds its loss and has nobody to tell.
        nodes.kill(0);
        nodes.kill(1);
        nodes.start(LOSER);
        nodes.node(LOSER).awaitLog("are gone from");
        nodes.node(LOSER).awaitLog("opening a replica of group " + group);
        nodes.kill(LOSER);

        nodes.startAll();

        assertVotes();
    }

    @Test
    void aGroupThatFailsToOpenIsNamedAndOpenedOnceItCanBe() throws Exception {
        nodes.node(LOSER).allowError("cannot be opened on this node");
        // A node with an empty store opens its groups only after it has joined.
        nodes.kill(LOSER);
        nodes.wipe(LOSER);
        nodes.node(0).signal("STOP");
        nodes.node(1).signal("STOP");
        nodes.start(LOSER);
        nodes.node(LOSER).ports();
        Files.createDirectories(folder().getParent());
        Files.createFile(folder());
        nodes.node(0).signal("CONT");
        nodes.node(1).signal("CONT");
        TestingClient.eventually()
                .atMost(TestingProcessCluster.PATIENCE)
                .untilAsserted(() -> assertThat(nodes.node(LOSER).get("metrics").body())
                        .containsPattern("penstock_replica_unhealthy.cause=.not_open.,group=." + group));
        assertThat(nodes.node(LOSER).get("healthz").body()).contains(group + " is not open");

        Files.delete(folder());

        assertVotes();
    }
}
