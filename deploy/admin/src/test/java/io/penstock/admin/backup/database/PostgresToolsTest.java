package io.penstock.admin.backup.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.support.Settings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts stand in for PostgreSQL's programs. */
class PostgresToolsTest {
    private static final Database DATABASE = new Database("billing", "postgresql://h/billing", "ada", "hush");

    @TempDir
    Path folder;

    private PostgresTools tools(String name, String script) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return new PostgresTools(Settings.of(Map.of(), Map.of("postgres.bin", folder.toString())));
    }

    @Test
    void dumpsTheSnapshotWithTheLoginInTheEnvironment() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        tools("pg_dump", "echo \"$PGUSER $PGPASSWORD\"; echo \"$@\"").dump(DATABASE, "S1", out);

        List<String> lines = out.toString(UTF_8).lines().toList();
        assertThat(lines.getFirst()).isEqualTo("ada hush");
        assertThat(lines.getLast())
                .contains("--format=custom", "--snapshot=S1", "--dbname=postgresql://h/billing")
                .doesNotContain("hush");
    }

    @Test
    void restoresTheWholeDumpInOneTransaction() throws IOException {
        byte[] dump = "a row\n".repeat(30_000).getBytes(UTF_8);

        tools("pg_restore", "echo \"$@\" >\"$0.arguments\"; cat >\"$0.input\"")
                .restore(DATABASE, new ByteArrayInputStream(dump));

        assertThat(folder.resolve("pg_restore.input")).hasBinaryContent(dump);
        assertThat(folder.resolve("pg_restore.arguments"))
                .content(UTF_8)
                .contains("--single-transaction", "--dbname=postgresql://h/billing");
    }

    @Test
    void failsWithTheWordsOfAToolThatEndsEarly() throws IOException {
        PostgresTools tools = tools("pg_restore", "echo no room >&2; exit 1");

        assertThatThrownBy(() -> tools.restore(DATABASE, new ByteArrayInputStream(new byte[1 << 20])))
                .hasMessage("pg_restore failed: no room");
        assertThatThrownBy(() -> tools.majorVersion("pg_dump")).hasMessageStartingWith("pg_dump cannot be run");
    }

    private static Manifest.Dump dumpOf(int tool) {
        return new Manifest.Dump("billing", 15, tool, List.of(), null);
    }

    @Test
    void refusesADumpOfANewerTool() throws IOException {
        PostgresTools tools = tools("pg_restore", "echo 'pg_restore (PostgreSQL) 16.4'");

        tools.requireReadable(List.of(dumpOf(16)));
        assertThatThrownBy(() -> tools.requireReadable(List.of(dumpOf(15), dumpOf(17))))
                .hasMessageStartingWith("pg_restore has version 16, but 17 or later is needed");
    }

    @ParameterizedTest
    @CsvSource({"16, 15, true", "17, 16, false", "18, 17, true"})
    void toolsFrom17OnNeedAServerFrom17On(int tool, int server, boolean works) {
        assertThat(PostgresTools.restoresInto(tool, server)).isEqualTo(works);
    }
}
