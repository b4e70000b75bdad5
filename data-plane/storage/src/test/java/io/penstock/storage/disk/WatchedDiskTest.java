package io.penstock.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchedDiskTest {
    private final List<Long> waits = new ArrayList<>();
    private WatchedDisk disk;

    @Test
    void aLongCallIsNoHangWhileOtherSyncsEnd(@TempDir Path folder) throws IOException {
        disk = new WatchedDisk(new ForwardingDisk(FileDisk.INSTANCE) {
            @Override
            public DiskFile open(Path path) throws IOException {
                return FileDisk.INSTANCE.open(path);
            }

            @Override
            public DiskFile openRead(Path path) throws IOException {
                return FileDisk.INSTANCE.openRead(path);
            }

            @Override
            public void forceDirectory(Path directory) throws IOException {
                syncAnotherFile(directory);
            }
        });

        disk.forceDirectory(folder);

        assertThat(waits).containsExactly(2_000L, 100L, WatchedDisk.LARGE_CALL_MILLIS);
        assertThat(disk.sample(60_000).writeMillis()).isZero();
    }

    private void syncAnotherFile(Path folder) throws IOException {
        try (DiskFile other = disk.open(folder.resolve("other"))) {
            for (long now : List.of(2_000L, 2_100L, WatchedDisk.LARGE_CALL_MILLIS)) {
                waits.add(disk.sample(now).writeMillis());
                other.force();
            }
        }
    }
}
