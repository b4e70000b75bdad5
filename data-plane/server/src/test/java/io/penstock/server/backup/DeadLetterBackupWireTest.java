package io.penstock.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup keeps of dead letters and keys, and who may restore it. With the real command-line client. */
@Tag("wire")
class DeadLetterBackupWireTest {
    private static final String CONFIGURATION = """
        jetstream { store_dir: "%s" }
        authorization { users: [{user: a, password: a}, {user: limited, password: limited, permissions: {publish: {deny: dead}}}] }
        """;

    @TempDir
    private Path directory;

    private int port;

    private String cli(String user, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                TestingProcessCluster.cli().toString(),
                "--no-context",
                "--timeout=20s",
                "--server=nats://%s:%1$s@127.0.0.1:%d".formatted(user, port)));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void restoresWaitingDeadLettersAndHeldMessagesOnlyForWhoMayPublishThere() throws Exception {
        assumeThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, CONFIGURATION.formatted(directory));
                TestingNodeProcess.Client client = node.connect(",\"user\":\"a\",\"pass\":\"a\"")) {
            port = node.port("nats");
            client.request(
                    "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s.*\"],\"retention\":\"workqueue\"}");
            cli(
                    "a",
                    "consumer",
                    "add",
                    "S",
                    "c",
                    "--pull",
                    "--wait=1h",
                    "--defaults",
                    "--metadata=penstock.dead_letter_subject=dead",
                    "--metadata=penstock.key_token=2");
            for (String payload : List.of("a1", "b1", "b2", "c1")) {
                client.request("s." + payload.charAt(0), payload);
            }
            cli("a", "consumer", "next", "S", "c", "--term");
            assertThat(cli("a", "consumer", "next", "S", "c", "--count=2", "--no-ack", "--raw")
                            .lines())
                    .containsExactly("b1", "c1");
            String backup = directory.resolve("backup").toString();
            cli("a", "stream", "backup", "S", backup, "--consumers", "--no-progress");
            client.request("$JS.API.STREAM.DELETE.S", "");

            assertThat(cli("limited", "stream", "restore", backup, "--no-progress"))
                    .contains("needs the permission to publish to dead");
            cli("a", "stream", "restore", backup, "--no-progress");
            assertThat(client.request("$JS.API.CONSUMER.STATUS.S.c", ""))
                    .containsSubsequence("awaiting_dead_letter", "in_flight", "awaiting_key", "in_flight");
            client.request("$JS.API.STREAM.CREATE.DEAD", "{\"name\":\"DEAD\",\"subjects\":[\"dead\"]}");
            Awaitility.await()
                    .atMost(TestingProcessCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(client.request("$JS.API.STREAM.INFO.S", ""))
                            .contains("\"messages\":3"));
            assertThat(cli("a", "stream", "get", "DEAD", "1")).contains("a1", "Penstock-Dead-Reason: terminated");
        }
    }
}
