package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Restores the backup of a whole service that a release took: docs/internals/release-fixtures.md. */
@Tag("deploy")
class ReleasedRestoreTest {
    static final List<String> WITH_BACKUPS = TestingStack.RELEASES.subList(1, TestingStack.RELEASES.size());

    private static final String PROMPT = "Start the services and the nodes now";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @TempDir
    private Path released;

    @ParameterizedTest
    @FieldSource("WITH_BACKUPS")
    void theRestoredServiceIsWholeAndItsNewWritesSurviveAKill(String release) throws Exception {
        JsonNode tenant = unpack(release);
        try (TestingStack running = new TestingStack(folder)) {
            restore(running);
            TestingReleasedTenant api = new TestingReleasedTenant(release, running.stack, tenant);
            // A backup lacks the creation times of streams and consumers.
            assertThat(api.differences())
                    .allMatch(field -> field.matches(".*/(streams|kv|objects)/.*/created_at was .*"));
            api.assertNewWritesSurviveAKill(running);
        }
    }

    @Test
    void aConnectorThatWouldStartStopsTheRestoreUntilTheOperatorChooses() throws Exception {
        var _ = unpack(WITH_BACKUPS.getLast());
        try (TestingStack running = new TestingStack(folder)) {
            running.start(running.stack.service("postgres"));
            AdminSettings.write(running.stack);
            assertThat(restoreDatabases(running.stack)).contains(PROMPT);
            running.execute("control_plane", "update control_plane.connector set paused = false");

            assertThat(restoreDatabases(running.stack, "--start-connectors")).contains(PROMPT);
            assertThat(restoreDatabases(running.stack))
                    .contains("--pause-connectors")
                    .doesNotContain(PROMPT);
            assertThat(restoreDatabases(running.stack, "--pause-connectors")).contains(PROMPT);
            assertThat(restoreDatabases(running.stack)).as("no connector runs").contains(PROMPT);
        }
    }

    private JsonNode unpack(String release) throws Exception {
        JsonNode tenant = TestingStack.unpackRelease(release, released);
        TestingStack.unpack(release, "service-backup-test-keys.tar.gz", released);
        // An operator keeps these apart from the backup.
        Files.copy(released.resolve("secrets.json"), folder.resolve("secrets.json"));
        Files.copy(released.resolve("plans.yaml"), folder.resolve("plans.yaml"));
        Files.copy(
                released.resolve("kek"),
                Files.createDirectories(folder.resolve("data/account-service")).resolve("kek"));
        return tenant;
    }

    /** Returns the output of a restore that waits for no service. */
    private String restoreDatabases(Stack stack, String... options) throws Exception {
        Path log = folder.resolve("restore.log");
        Process restore = startRestore(stack, log, Stream.concat(Stream.of("--wait-minutes=0"), Stream.of(options)));
        try {
            assertThat(restore.waitFor(5, TimeUnit.MINUTES)).isTrue();
            return Files.readString(log);
        } finally {
            restore.destroyForcibly();
        }
    }

    private void restore(TestingStack running) throws Exception {
        Stack stack = running.stack;
        running.start(stack.service("postgres"));
        AdminSettings.write(stack);
        Path log = folder.resolve("restore.log");
        Process restore = startRestore(stack, log, Stream.empty());
        try {
            TestingStack.await(
                    PROMPT, () -> !restore.isAlive() || Files.readString(log).contains(PROMPT));
            assertThat(log).content().contains(PROMPT);
            running.extendTokens();
            for (String service : List.of("account-service", "node-a", "billing", "control-plane")) {
                running.start(stack.service(service));
            }
            assertThat(restore.waitFor(5, TimeUnit.MINUTES) && restore.exitValue() == 0)
                    .as(Files.readString(log))
                    .isTrue();
        } finally {
            restore.destroyForcibly();
        }
    }

    private Process startRestore(Stack stack, Path log, Stream<String> options) throws IOException {
        Stream<String> command = Stream.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-jar",
                TestingStack.CHECKOUT
                        .resolve("deploy/admin/target/penstock-admin.jar")
                        .toString(),
                "backup",
                "restore",
                "--config=" + stack.home().adminSettings(),
                "--from=" + released.resolve("backups"),
                "--key-file=" + released.resolve("backup.key"),
                "--wrapping-key=" + released.resolve("kek"));
        return new ProcessBuilder(Stream.concat(command, options).toList())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }
}
