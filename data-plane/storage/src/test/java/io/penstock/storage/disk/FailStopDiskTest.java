package io.penstock.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailStopDiskTest {
    private static final Path STORE = Path.of("/store");
    private final TestingDisk below = new TestingDisk();
    private final FailStopDisk disk = new FailStopDisk(below);

    private void failOnce(String failing) {
        below.failWith((operation, path) -> {
            if (operation.equals(failing)) {
                below.failWith((later, any) -> {});
                throw new IOException("Input/output error");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"force", "forceDirectory"})
    void afterOneFailedSyncNothingIsChangedOrSyncedButAllCanBeRead(String failing) throws IOException {
        try (DiskFile file = disk.open(STORE.resolve("a"));
                DiskFile other = disk.open(STORE.resolve("b"))) {
            file.writeFully(ByteBuffer.wrap(new byte[] {7}), 0);
            failOnce(failing);
            assertThatThrownBy(() -> {
                        file.force();
                        disk.forceDirectory(STORE);
                    })
                    .hasMessageContaining("Input/output error");
            int operations = below.operations();

            assertThatThrownBy(file::force).hasMessageContaining("restart");
            assertThatThrownBy(other::force).hasMessageContaining("restart");
            assertThatThrownBy(() -> disk.openRead(STORE.resolve("a")).force()).hasMessageContaining("restart");
            assertThatThrownBy(() -> disk.forceDirectory(STORE)).hasMessageContaining("restart");
            assertThatThrownBy(() -> other.write(ByteBuffer.allocate(1), 0)).hasMessageContaining("restart");
            assertThatThrownBy(() -> file.truncate(0)).hasMessageContaining("restart");
            assertThatThrownBy(() -> disk.open(STORE.resolve("c"))).hasMessageContaining("restart");
            assertThatThrownBy(() -> disk.delete(STORE.resolve("a"))).hasMessageContaining("restart");
            assertThatThrownBy(() -> disk.rename(STORE.resolve("a"), STORE.resolve("b")))
                    .hasMessageContaining("restart");
            assertThat(below.operations()).isEqualTo(operations);
            assertThat(disk.open(STORE.resolve("a")).read(ByteBuffer.allocate(1), 0))
                    .isEqualTo(1);
        }
    }

    @Test
    void theSyncOfAnEncryptedFilesHeaderCountsToo() {
        Disk encrypted = EncryptedDisk.of(disk, STORE, TestingDisk.keys("key", ""));
        failOnce("force");
        assertThatThrownBy(() -> encrypted.open(STORE.resolve("a"))).isInstanceOf(IOException.class);
        assertThat(encrypted.failure()).contains("fsync of /store/a failed");
    }

    @Test
    void aFailedWriteBackCountsAsAFailedSync() {
        Disk failing = new FailStopDisk(new TestingByteCounter(below) {
            @Override
            public void writeBack(Path path, long from, Runnable afterStep) throws IOException {
                throw new IOException("Input/output error");
            }
        });
        assertThatThrownBy(() -> failing.writeBack(STORE.resolve("a"), 0, () -> {}))
                .isInstanceOf(IOException.class);
        assertThat(failing.failure()).contains("fsync of /store/a failed");
    }

    @Test
    void writingBackARealFileChangesNothingAndAMissingOneDoesNotStopTheDisk(@TempDir Path folder) throws IOException {
        Disk real = new FailStopDisk(FileDisk.INSTANCE);
        Path file = folder.resolve("a");
        assertThatThrownBy(() -> real.writeBack(file, 0, () -> {})).isInstanceOf(NoSuchFileException.class);
        for (int size : new int[] {0, 1 << 20, 2_000_001}) {
            byte[] bytes = new byte[size];
            new Random(size).nextBytes(bytes);
            Files.write(file, bytes);
            real.writeBack(file, 12_345, () -> {});
            assertThat(real.readAll(file)).isEqualTo(bytes);
        }
        assertThat(real.failure()).isNull();
    }

    @Test
    void aFailedWriteDoesNotStopTheDisk() throws IOException {
        try (DiskFile file = disk.open(STORE.resolve("a"))) {
            failOnce("write");
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1), 0)).isInstanceOf(IOException.class);
            file.force();
        }
        assertThat(disk.failure()).isNull();
    }

    @Test
    void aDirectoryThatCannotBeOpenedDoesNotStopTheDisk(@TempDir Path folder) throws IOException {
        Disk real = new FailStopDisk(FileDisk.INSTANCE);
        assertThatThrownBy(() -> real.forceDirectory(folder.resolve("gone"))).isInstanceOf(NoSuchFileException.class);
        real.forceDirectory(folder);
        assertThat(real.failure()).isNull();
    }
}
