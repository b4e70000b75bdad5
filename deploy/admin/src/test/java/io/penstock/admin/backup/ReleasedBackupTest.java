package io.penstock.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.admin.support.Commands;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the backup of a whole service that a release took: docs/internals/release-fixtures.md. */
class ReleasedBackupTest {
    @Test
    void decryptsAndVerifiesEveryPart(@TempDir Path folder) throws Exception {
        String archive = "../../tests/releases/8a3009f/service-backup-test-keys.tar.gz";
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

        assertThat(output.toString()).contains("is intact", "5 streams with 4 messages");
        assertThat(code).isZero();
    }
}
