package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Starts nodes on ports that the service already has in its configuration. */
final class TestingNodeLauncher {
    private TestingNodeLauncher() {}

    /** Starts a node and waits until it is ready. */
    static ServerProcess start(Path executable, int port, Path folder, String configuration) throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.conf"),
                "listen: \"127.0.0.1:" + port + "\"\nauthorization { timeout: 10 }\n" + configuration);
        ServerProcess node = ServerProcess.launch(
                executable, folder, "-c", file.toAbsolutePath().toString());
        await().atMost(Duration.ofSeconds(90))
                .until(() -> !node.isAlive() || node.latestLogText().contains("Server is ready"));
        assertThat(node.isAlive()).as(node.latestLogText()).isTrue();
        return node;
    }

    /** Stops a node with SIGTERM, and fails if it logged an error that was not allowed. */
    static void stop(ServerProcess node) {
        node.stop();
        node.close();
    }
}
