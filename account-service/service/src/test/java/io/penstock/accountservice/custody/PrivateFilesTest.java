package io.penstock.accountservice.custody;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change whose folder cannot be synced is undone, so that a retry makes it again. */
class PrivateFilesTest {
    private static final byte[] KEY = {1, 2, 3};

    @TempDir
    Path folder;

    private static void fail(Path folder) throws IOException {
        throw new IOException("Input/output error on " + folder);
    }

    @Test
    void aNewFileIsNotLeftBehind() throws IOException {
        Path file = folder.resolve("dek");
        assertThatThrownBy(() -> PrivateFiles.writeNew(file, KEY, PrivateFilesTest::fail))
                .isInstanceOf(IOException.class);
        assertThat(folder).isEmptyDirectory();
        PrivateFiles.writeNew(file, KEY);
        assertThat(file).hasBinaryContent(KEY);
    }

    @Test
    void aNewFolderIsNotLeftBehind() {
        assertThatThrownBy(() -> PrivateFiles.createFolder(folder.resolve("owner"), PrivateFilesTest::fail))
                .isInstanceOf(IOException.class);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aDeletedFileIsPutBack() throws IOException {
        Path file = folder.resolve("dek");
        PrivateFiles.writeNew(file, KEY);
        assertThatThrownBy(() -> PrivateFiles.delete(file, PrivateFilesTest::fail))
                .isInstanceOf(IOException.class);
        assertThat(file).hasBinaryContent(KEY);
        PrivateFiles.requireOwnerOnly(file);
        PrivateFiles.delete(file);
        assertThat(folder).isEmptyDirectory();
    }
}
