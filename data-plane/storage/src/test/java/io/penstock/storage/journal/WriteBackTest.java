package io.penstock.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.storage.StorageException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.disk.TestingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteBackTest {
    private static final Path DIRECTORY = Path.of("/store/journal");
    private static final int MIB = 1 << 20;
    private static final JournalOptions UNFORCED =
            JournalOptions.DEFAULT.withSegmentBytes(8 * MIB).withSync(SyncPolicy.INTERVAL, TimeUnit.HOURS.toNanos(1));

    private final TestingDisk disk = new TestingDisk();
    private final CountDownLatch wroteBack = new CountDownLatch(1);

    private static void append(JournalGroup group) {
        group.appendAndWait(List.of(new JournalEntry(group.lastIndex() + 1, 1, (byte) 0, 0, new byte[MIB], MIB)));
    }

    @Test
    void aForceThatFailsInTheBackgroundStopsTheJournalThoughLaterOnesSucceed() throws InterruptedException {
        disk.failWith((operation, path) -> {
            if (Thread.currentThread().getName().equals("journal-write-back")) {
                wroteBack.countDown();
                throw new IOException("Input/output error");
            }
        });
        try (Journal journal = Journal.open(disk, DIRECTORY, UNFORCED, new StorageMetrics())) {
            JournalGroup group = journal.group(0);
            append(group);
            assertThat(wroteBack.await(60, TimeUnit.SECONDS)).isTrue();

            assertThatThrownBy(group::force)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("Input/output error");
            assertThatThrownBy(() -> append(group)).hasMessageContaining("the journal stopped");
        }
    }
}
