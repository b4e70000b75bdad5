package io.penstock.server.archive;

import static io.penstock.server.TestingClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three node processes archive a stream in a real S3 server. */
@Tag("wire")
class ArchiveS3WireTest {
    private static final int MESSAGES = 10_000;

    @TempDir
    private Path directory;

    @Test
    void replaysFromTheBucketAndLeavesNoObject() throws Exception {
        assumeThat(TestingSeaweed.isInstalled()).as("SeaweedFS is installed").isTrue();
        try (TestingSeaweed s3 = new TestingSeaweed(directory.resolve("s3"));
                TestingProcessCluster nodes = new TestingProcessCluster(directory, 3, null, null)) {
            nodes.jetStream("loops: 1, " + s3.configuration("region/one"));
            nodes.startAll();
            s3.createBucket();
            try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
                archiveEverything(client);
                assertThat(s3.names()).isNotEmpty().allMatch(name -> name.contains("/region/one/"));
                assertThat(client.texts("S", MESSAGES)).isEqualTo(TestingClient.numbers(1, MESSAGES));
                client.require("STREAM.DELETE.S", "");
            }
            soon().untilAsserted(() -> assertThat(s3.names()).isEmpty());
        }
    }

    /** Returns once no node has a segment on its disk. */
    private void archiveEverything(TestingClient client) throws IOException {
        client.stream("S", "'subjects':['s'],'num_replicas':3,'metadata':{'penstock.archive_after':'1s'}");
        client.publish("s", 1, MESSAGES);
        long bytes = client.awaitMessages("S", MESSAGES).at("/state/bytes").asLong();
        client.await("STREAM.INFO.S", "/state/archived_bytes", bytes);
        soon().ignoreException(UncheckedIOException.class).until(() -> !hasSegments());
    }

    private boolean hasSegments() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.anyMatch(file -> file.toString().endsWith(".seg"));
        }
    }

    private static ConditionFactory soon() {
        return eventually().pollInterval(Duration.ofMillis(200));
    }
}
