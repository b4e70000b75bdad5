package io.penstock.broker.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change whose fsync failed is made again when it is repeated, not taken for done. */
class JwtDirectorySyncTest {
    private static final String ACCOUNT = "A" + "B".repeat(55);
    private static final String JWT = "e30."
            + Base64.getUrlEncoder().encodeToString("{\"jti\":\"a\",\"iat\":10}".getBytes(StandardCharsets.US_ASCII))
            + ".sig";

    @TempDir
    private Path folder;

    private final List<String> synced = new ArrayList<>();

    /** Which of the next syncs of the folder fails, from 1. */
    private int failingFolderSync;

    private JwtDirectory directory;

    @BeforeEach
    void open() throws IOException {
        directory = new JwtDirectory(folder, 0, (path, channel) -> {
            if (path.equals(folder) && --failingFolderSync == 0) {
                throw new IOException("Input/output error");
            }
            synced.add(path.equals(folder) ? "folder" : "file");
        });
    }

    @Test
    void aRepeatedSaveWritesTheFileAgain() throws IOException {
        failingFolderSync = 1;
        assertThatThrownBy(() -> directory.save(ACCOUNT, JWT)).isInstanceOf(IOException.class);
        synced.clear();

        assertThat(directory.save(ACCOUNT, JWT)).isTrue();
        assertThat(synced).containsExactly("file", "folder");
        assertThat(directory.save(ACCOUNT, JWT)).isFalse();
        assertThat(synced).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepeatedDeleteRemovesTheFileAgain(boolean hard) throws IOException {
        directory.save(ACCOUNT, JWT);
        // The first is that of the note of the deletion.
        failingFolderSync = 2;
        assertThatThrownBy(() -> directory.delete(ACCOUNT, hard)).isInstanceOf(IOException.class);
        assertThat(directory.load(ACCOUNT)).contains(JWT);

        assertThat(directory.delete(ACCOUNT, hard)).isTrue();
        assertThat(directory.load(ACCOUNT)).isEmpty();
    }
}
