package io.penstock.accountservice.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineLogTest {
    @TempDir
    Path folder;

    private final List<Path> synced = new ArrayList<>();
    private Path failing;

    private Path file() {
        return folder.resolve("revocations.log");
    }

    /** Fails once. The last bytes of a file are lost with it. */
    private void force(Path path, FileChannel channel) throws IOException {
        if (path.equals(failing)) {
            failing = null;
            if (path.equals(file())) {
                int _ = channel.write(ByteBuffer.allocate(4), channel.size() - 4);
            }
            throw new IOException("Input/output error");
        }
        synced.add(path);
    }

    @Test
    void aLineWhoseSyncFailedIsWrittenAgainWithTheNext() throws IOException {
        LineLog log = new LineLog(file(), this::force);
        log.append(List.of("one"));
        failing = file();
        assertThatThrownBy(() -> log.append(List.of("two"))).isInstanceOf(IOException.class);
        log.append(List.of("three"));
        assertThat(Files.readAllLines(file())).containsExactly("one", "two", "three");
    }

    @Test
    void aNewFileWhoseNameWasNotSyncedIsMadeAgain() throws IOException {
        LineLog log = new LineLog(file(), this::force);
        failing = folder;
        assertThatThrownBy(() -> log.append(List.of("one"))).isInstanceOf(IOException.class);
        assertThat(file()).doesNotExist();
        log.append(List.of("two"));
        assertThat(synced).endsWith(file(), folder);
        assertThat(Files.readAllLines(file())).containsExactly("one", "two");
    }

    @Test
    void aStartSyncsWhatItFindsAndEndsALineThatWasCut() throws IOException {
        Files.writeString(file(), "one\ntw");
        LineLog log = new LineLog(file(), this::force);
        log.append(List.of());
        assertThat(synced).containsExactly(file(), folder);
        log.append(List.of("three"));
        assertThat(Files.readAllLines(file())).containsExactly("one", "tw", "three");
    }
}
