package io.penstock.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.penstock.server.TestingCli;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingNodeProcess.Client;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("wire")
class ArchiveRestoreWireTest {
    private static final int MESSAGES = 200;

    @TempDir
    private Path directory;

    private static String payload(int sequence) {
        byte[] bytes = new byte[75_000];
        new Random(sequence).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private TestingNodeProcess start() throws IOException {
        Path configuration = Files.writeString(directory.resolve("node.conf"), """
                listen: "127.0.0.1:-1"
                jetstream { store_dir: "%s", max_file_store: 14M, archive { dir: "%s" } }
                """.formatted(
                        directory.resolve("store"), directory.resolve("objects")));
        return TestingNodeProcess.start(directory, "-c", configuration.toString());
    }

    private static String stream(TestingNodeProcess node, int exitCode, String... arguments)
            throws IOException, InterruptedException {
        return new TestingCli("--timeout=45s", "--server=nats://127.0.0.1:" + node.port("nats"), "stream")
                .run(exitCode, arguments);
    }

    private long stagedObjects() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("objects"))) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toString().contains("/restore/"))
                    .count();
        }
    }

    @Test
    void backsUpAndRestoresAStreamThatExceedsTheNodesStorage() throws Exception {
        assumeThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        Path backup = directory.resolve("backup");
        try (TestingNodeProcess node = start();
                Client client = node.connect("")) {
            client.request(
                    "$JS.API.STREAM.CREATE.S",
                    "{\"name\":\"S\",\"allow_direct\":true,\"metadata\":{\"penstock.local_bytes\":\"3MiB\"}}");
            for (int i = 1; i <= MESSAGES; i++) {
                assertThat(client.request("S", payload(i))).doesNotContain("error");
            }
            stream(node, 0, "backup", "S", backup.toString(), "--no-progress");
            assertThat(Files.size(backup.resolve("stream.arc.s2"))).isGreaterThan(17 << 20);
            client.request("$JS.API.STREAM.DELETE.S", "");

            // A file in the folder's place makes the store refuse the staged parts.
            Path obstacle = Files.createFile(directory.resolve("objects/restore"));
            assertThat(stream(node, 1, "restore", backup.toString(), "--no-progress"))
                    .contains("the archive is unavailable");
            Files.delete(obstacle);
            stream(node, 0, "restore", backup.toString(), "--no-progress");

            for (int i = 1; i <= MESSAGES; i++) {
                assertThat(client.request("$JS.API.DIRECT.GET.S", "{\"no_hdr\":true,\"seq\":" + i + "}"))
                        .isEqualTo(payload(i));
            }
            // Files vanish during the walk.
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> stagedObjects() == 0);
        }
    }
}
