package io.penstock.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.admin.support.Commands;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the backup of a whole service that a release took: docs/internals/release-fixtures.md. */
class ReleasedBackupTest {
    @ParameterizedTest
    @CsvSource({
        "8a3009f, 5 streams with 4 messages",
        "f0606c88, 8 streams with 13 messages",
        "f74a985a, 8 streams with 13 messages",
        "3b18ff09, 8 streams with 13 messages",
        "306e877b, 8 streams with 13 messages",
        "46cede61, 8 streams with 13 messages"
    })
    void decryptsAndVerifiesEveryPart(String release, String contents, @TempDir Path folder) throws Exception {
        String archive = "../../tests/releases/" + release + "/service-backup-test-keys.tar.gz";
        assertThat(new ProcessBuilder("tar", "-xzf", archive, "-C", folder.toString())
                        .start()
                        .waitFor())
                .isZero();
        Path settings = Files.writeString(
                folder.resolve("settings"),
                "backup.location=%1$s/backups%nbackup.key-file=%1$s/backup.key".formatted(folder));
        StringWriter output = new StringWriter();

        int code = Commands.of(new BackupCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute("verify", "--config", settings.toString());

        assertThat(output.toString()).contains("is intact", contents);
        assertThat(code).isZero();
    }
}
