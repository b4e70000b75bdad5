package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private static final String QUESTION = "Run this restore again with --take-over";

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
    void aTrialReachesNoTenantAndNobodyMakesOneUnasked() throws Exception {
        var _ = unpack(WITH_BACKUPS.getLast());
        try (TestingStack running = new TestingStack(folder)) {
            Stack stack = running.stack;
            running.start(stack.service("postgres"));
            AdminSettings.write(stack);
            assertThat(restoreDatabases(stack))
                    .as("an alert channel")
                    .contains(QUESTION)
                    .doesNotContain(PROMPT);
            assertThat(restoreDatabases(stack, "--keep-streams")).contains(PROMPT);
            running.execute("control_plane", "update control_plane.notification_channel set enabled = false");
            assertThat(restoreDatabases(stack)).as("nothing to choose").contains(PROMPT);
            running.execute("control_plane", "update control_plane.connector set paused = false");
            assertThat(restoreDatabases(stack))
                    .as("a connector")
                    .contains(QUESTION)
                    .doesNotContain(PROMPT);

            running.execute("control_plane", """
                    update control_plane.notification_channel set enabled = true;
                    insert into control_plane.queued_mail (source, recipient, subject, body) values ('o', 'a@example.com', 's', 'b')
                    """);
            assertThat(restoreDatabases(stack, "--trial")).contains(PROMPT);
            running.execute("control_plane", """
                    do $$ begin
                      assert (select bool_and(paused) from control_plane.connector), 'a connector runs';
                      assert not (select bool_or(enabled) from control_plane.notification_channel), 'a channel is on';
                      assert (select count(due_at) = 0 from control_plane.queued_mail), 'a mail is due';
                    end $$
                    """);
            assertThat(restoreDatabases(stack, "--take-over"))
                    .contains("began with --trial")
                    .doesNotContain(PROMPT);
            assertThat(admin(stack, "create", "--to=" + released.resolve("backups")))
                    .contains("restored with --trial");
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
        return admin(stack, restoreWith(Stream.concat(Stream.of("--wait-minutes=0"), Stream.of(options))));
    }

    private String admin(Stack stack, String... arguments) throws Exception {
        Path log = folder.resolve("admin.log");
        Process admin = start(stack, log, arguments);
        try {
            assertThat(admin.waitFor(5, TimeUnit.MINUTES)).isTrue();
            return Files.readString(log);
        } finally {
            admin.destroyForcibly();
        }
    }

    private void restore(TestingStack running) throws Exception {
        Stack stack = running.stack;
        running.start(stack.service("postgres"));
        AdminSettings.write(stack);
        Path log = folder.resolve("restore.log");
        Process restore = start(stack, log, restoreWith(Stream.of("--take-over")));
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

    private String[] restoreWith(Stream<String> options) {
        Stream<String> restore = Stream.of(
                "restore", "--from=" + released.resolve("backups"), "--wrapping-key=" + released.resolve("kek"));
        return Stream.concat(restore, options).toArray(String[]::new);
    }

    private Process start(Stack stack, Path log, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-jar",
                TestingStack.CHECKOUT
                        .resolve("deploy/admin/target/penstock-admin.jar")
                        .toString(),
                "backup"));
        command.addAll(List.of(arguments));
        command.add("--config=" + stack.home().adminSettings());
        command.add("--key-file=" + released.resolve("backup.key"));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }
}
