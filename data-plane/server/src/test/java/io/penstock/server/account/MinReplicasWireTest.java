package io.penstock.server.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real command-line client with its defaults, on three nodes, in an account whose claims ask for three replicas. */
@Tag("wire")
class MinReplicasWireTest {
    @TempDir
    private static Path directory;

    @AutoClose
    private static TestingProcessCluster nodes;

    @BeforeAll
    static void form() throws IOException, InterruptedException {
        assertThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        TestingIdentities identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, 3, identities, null);
        nodes.startAll();
        nodes.push(identities.accountJwt("penstock.min_replicas:3"));
        nodes.succeed(0, "stream", "add", "ORDERS", "--subjects=orders.>", "--defaults");
    }

    @Test
    void streamsAndBucketsGetThreeReplicasAndCanBeDeclaredAgain() {
        for (int i = 0; i < 2; i++) {
            nodes.succeed(i, "stream", "add", "ORDERS", "--subjects=orders.>", "--defaults");
            nodes.succeed(i, "kv", "add", "K");
            nodes.succeed(i, "object", "add", "O");
        }
        List.of("ORDERS", "KV_K", "OBJ_O").forEach(stream -> nodes.awaitWhole(0, stream, 3));
    }

    @Test
    void aRestoredStreamGetsThreeReplicas() {
        String backup = directory.resolve("backup").toString();
        nodes.succeed(0, "stream", "add", "BACK", "--subjects=back", "--defaults");
        nodes.publish(0, "back", 3);
        nodes.succeed(1, "stream", "backup", "BACK", backup, "--no-progress");
        nodes.succeed(1, "stream", "rm", "BACK", "-f");
        nodes.succeed(1, "stream", "restore", backup, "--replicas=1", "--no-progress");
        nodes.awaitWhole(0, "BACK", 3);
        nodes.awaitMessages(0, "BACK", 3);
    }

    @Test
    void aStreamReadsAsDeclaredAfterAnEditAndARestore() {
        String backup = directory.resolve("shown").toString();
        nodes.succeed(0, "stream", "add", "SHOWN", "--subjects=shown", "--defaults");
        nodes.succeed(0, "stream", "edit", "SHOWN", "--description=edited", "-f");
        nodes.awaitWhole(0, "SHOWN", 3);
        nodes.succeed(1, "stream", "backup", "SHOWN", backup, "--no-progress");
        nodes.succeed(1, "stream", "rm", "SHOWN", "-f");
        nodes.succeed(1, "stream", "restore", backup, "--no-progress");
        nodes.awaitWhole(0, "SHOWN", 3);
        assertThat(nodes.succeed(2, "stream", "info", "SHOWN", "--json"))
                .contains("\"num_replicas\": 1,")
                .doesNotContain("_nats.replicas");
    }

    @Test
    void theBenchmarksOfAsynchronousAndFastPublishingRun() {
        nodes.succeed(
                1, "bench", "js", "pub", "async", "b", "--create", "--maxbytes=10MB", "--msgs=500", "--no-progress");
        nodes.awaitWhole(0, "benchstream", 3);
        long before = nodes.messages(0, "benchstream");
        nodes.succeed(1, "bench", "js", "pub", "fast", "b", "--msgs=2000", "--no-progress");
        nodes.awaitMessages(0, "benchstream", before + 2000);
    }
}
