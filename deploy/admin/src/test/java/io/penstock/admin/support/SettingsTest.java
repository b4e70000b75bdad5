package io.penstock.admin.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsTest {
    @TempDir
    Path folder;

    @Test
    void aFlagWinsOverAVariableAndThatOverTheFile() {
        Settings file = Settings.of(Map.of(), Map.of("s3.access-key", "file"));
        Settings both =
                Settings.of(Map.of("PENSTOCK_ADMIN_S3_ACCESS_KEY", "variable"), Map.of("s3.access-key", "file"));

        assertThat(file.required("s3.access-key")).isEqualTo("file");
        assertThat(both.with("s3.access-key", null).required("s3.access-key")).isEqualTo("variable");
        assertThat(both.with("s3.access-key", "flag").required("s3.access-key")).isEqualTo("flag");
    }

    @Test
    void readsFilesWithAByteOrderMarkAndWindowsLineEnds() throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "\uFEFFs3cret\r\n");
        Path file = Files.writeString(
                folder.resolve("admin.properties"), "\uFEFFbackup.keep = 3 \r\nbackup.key-file=" + secret + "\r\n");

        Settings settings = Settings.read(Map.of(), file);

        assertThat(settings.number("backup.keep", 7, 0, 9)).isEqualTo(3);
        assertThat(settings.required("backup.key")).isEqualTo("s3cret");
    }

    @Test
    void namesWhatIsMissingAmbiguousOrNoNumber() {
        Settings settings = Settings.of(
                Map.of("PENSTOCK_ADMIN_C_FILE", folder.resolve("absent").toString()),
                Map.of("a", "1", "a-file", "x", "n", "1,5", "blank", " "));

        assertThatThrownBy(() -> settings.required("blank")).hasMessageContaining("PENSTOCK_ADMIN_BLANK");
        assertThatThrownBy(() -> settings.required("a")).hasMessageContaining("both a and a-file");
        assertThatThrownBy(() -> settings.required("c")).hasMessageContaining("absent does not exist");
        assertThatThrownBy(() -> settings.number("n", 1, 0, 9)).hasMessageContaining("whole number from 0 to 9");
    }
}
