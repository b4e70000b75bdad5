package io.penstock.localstack.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.localstack.home.Published;
import io.penstock.localstack.home.StackHome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeTest {
    @TempDir
    Path mount;

    private StackHome home;

    @BeforeEach
    void nameHome() {
        home = StackHome.at(mount.resolve("penstock"));
    }

    @Test
    void discardsAFirstStartThatDidNotFinishAndNothingBesideIt() throws IOException {
        Path other = Files.writeString(mount.resolve("notes.txt"), "mine");
        try (var _ = Volume.open(home)) {
            Files.writeString(home.secrets(), "{");
        }

        Volume.open(home).close();

        assertThat(home.root()).isEmptyDirectory();
        assertThat(other).exists();
    }

    @Test
    void keepsAHomeThatWasReadyOnceAndForgetsItsPids() throws IOException {
        try (Volume volume = Volume.open(home)) {
            Files.writeString(home.secrets(), "{}");
            Files.writeString(home.state(), "{}");
            Published.DEFAULT.save(home.published());
            volume.markReady();
        }

        Volume.open(home).close();
        Volume.open(home).close();

        assertThat(home.secrets()).exists();
        assertThat(home.state()).doesNotExist();
    }

    @Test
    void refusesTheHomeOfAnotherStackAndLeavesItAlone() throws IOException {
        Files.createDirectory(home.root());
        Files.writeString(home.state(), "{}");

        assertThatThrownBy(() -> Volume.open(home)).hasMessageContaining("was not made by a trial");
        assertThatThrownBy(() -> Volume.open(home)).hasMessageContaining("was not made by a trial");

        assertThat(home.state()).exists();
    }
}
