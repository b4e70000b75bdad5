package io.penstock.storage.file;

import static io.penstock.storage.file.TestingKeys.ROOT;
import static io.penstock.storage.file.TestingKeys.chunkFiles;
import static io.penstock.storage.file.TestingKeys.openOrCreate;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.disk.TestingByteCounter;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A checkpoint writes only the changed chunks of a large manifest. */
class ChunkedManifestTest {
    private static final int SMALL = 20_000;
    private static final int LARGE = 1 << 20;

    private final StorageMetrics metrics = new StorageMetrics();
    private final TestingIndexThreads threads = new TestingIndexThreads();
    private final TestingDisk disk = new TestingDisk();
    private StoreDirectory directory;

    private StoreDirectory directory(Disk on) {
        StoreOptions options = new StoreOptions(1 << 20, 65_536, 65_536, threads.memory(64 << 20), 8, 128);
        directory = StoreDirectory.open(on, ROOT, options, metrics);
        return directory;
    }

    private StreamStore open(Disk on) {
        return openOrCreate(directory(on));
    }

    /** State that loses its oldest bytes and gains new ones as the index rises, like message ids and TTLs. */
    private static byte[] window(int index, int length) {
        byte[] bytes = new byte[index + length];
        new Random(1).nextBytes(bytes);
        return Arrays.copyOfRange(bytes, index, bytes.length);
    }

    private static void checkpoint(StreamStore store, int index, int length) throws IOException {
        store.beginCheckpoint(index, window(index, length)).write();
    }

    private void fill() throws IOException {
        try (StreamStore store = open(disk)) {
            checkpoint(store, 1, SMALL);
        }
        assertThat(chunkFiles(disk)).hasSize(2);
    }

    @Test
    void writesWhatChangedAlsoAfterARestart() throws IOException {
        TestingByteCounter counter = new TestingByteCounter(disk);
        try (StreamStore store = open(counter)) {
            for (int sequence = 1; sequence <= 100_000; sequence++) {
                store.append(sequence, sequence, "s", new byte[0], 0, 0, 0, 0);
                store.remove(sequence % 7 == 0 ? sequence - 3 : 0, false);
            }
            checkpoint(store, 1, LARGE);
        }
        long both = 2L * disk.bytes(chunkFiles(disk).getFirst()).length;
        for (int step = 1; step <= 3; step++) {
            counter.read.set(0);
            try (StreamStore store = open(counter)) {
                assertThat(counter.read).as("each copy is read once").hasValueLessThan(both * 5 / 4);
                counter.written.set(0);
                store.append(100_000 + step, 100_000, "s", new byte[0], 0, 0, 0, 0);
                store.remove(step * 21_000L, false);
                checkpoint(store, step * 333, LARGE);
                assertThat(counter.written).hasValueLessThan(both / 20);
            }
        }
        assertThat(open(disk.forcedOnly()).checkpointAttachment()).isEqualTo(window(999, LARGE));
    }

    @Test
    void garbageIsBounded() throws IOException {
        try (StreamStore store = open(disk)) {
            for (int step = 1; step < 30; step++) {
                checkpoint(store, step * 5000, SMALL);
                assertThat(chunkFiles(disk)).hasSize(2).allMatch(file -> disk.bytes(file).length < 3.1 * SMALL);
            }
            checkpoint(store, 200_000, 10);
            assertThat(chunkFiles(disk)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void survivesAPowerLossAtEveryCall(TestingDisk.Kind kind) throws IOException {
        int durable = 0;
        for (int calls = 0; durable < 60_000; calls++) {
            TestingDisk failing = new TestingDisk();
            StreamStore store = open(kind.over(failing, ROOT));
            checkpoint(store, 0, SMALL);
            failing.crashAfter(calls);
            try {
                for (durable = 0; durable < 60_000; durable += 15_000) {
                    checkpoint(store, durable + 15_000, SMALL);
                }
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("power is gone");
            }
            TestingDisk after = failing.powerLoss(new Random(calls));
            store = open(kind.over(after, ROOT));
            int found = (int) store.checkpointIndex();
            assertThat(found).isGreaterThanOrEqualTo(durable);
            assertThat(store.checkpointAttachment()).isEqualTo(window(found, SMALL));
            checkpoint(store, found + 100, SMALL);
            assertThat(chunkFiles(after)).hasSize(2);
            assertThat(open(kind.over(after.forcedOnly(), ROOT)).checkpointAttachment())
                    .isEqualTo(window(found + 100, SMALL));
        }
        assertThat(metrics.damagedCount() + metrics.unknownCount()).isZero();
    }

    enum Damage {
        FLIPPED,
        CUT,
        REMOVED;

        void apply(TestingDisk disk, Path file) throws IOException {
            byte[] bytes = disk.bytes(file);
            bytes[SMALL / 2] ^= 1;
            switch (this) {
                case FLIPPED -> disk.overwrite(file, bytes);
                case CUT -> disk.overwrite(file, Arrays.copyOf(bytes, SMALL / 2));
                case REMOVED -> disk.delete(file);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneDamagedChunkFileIsReportedAndRewritten(Damage damage) throws IOException {
        fill();
        for (int side = 0; side < 2; side++) {
            long before = metrics.damagedCount();
            damage.apply(disk, chunkFiles(disk).get(side));
            try (StreamStore store = open(disk)) {
                assertThat(store.checkpointAttachment()).isEqualTo(window(1, SMALL));
                assertThat(metrics.damagedCount()).isGreaterThan(before);
                assertThat(store.dirty()).isTrue();
                checkpoint(store, 1, SMALL);
            }
        }
        assertThat(open(disk).dirty()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void withBothDamagedAClosedStreamStaysClosedAndAnOpenOneRewritesThem(Damage damage) throws IOException {
        fill();
        TestingDisk closed;
        try (StreamStore store = open(disk)) {
            for (Path file : chunkFiles(disk)) {
                damage.apply(disk, file);
            }
            closed = disk.processDeath();
            if (damage == Damage.FLIPPED) {
                assertThat(directory.scrub(_ -> {})).isOne();
                assertThat(store.dirty()).isTrue();
            }
            checkpoint(store, 2, SMALL);
        }
        assertThat(open(disk).checkpointAttachment()).isEqualTo(window(2, SMALL));
        assertThat(directory(closed).list().getFirst().damage()).contains("manifest");
    }

    @Test
    void aReaderFollowsACheckpointThatDeletesItsChunks() throws IOException {
        fill();
        List<Path> first = chunkFiles(disk);
        StreamStore store = open(disk);
        Disk overtaken = new TestingByteCounter(disk) {
            @Override
            public DiskFile openRead(Path path) throws IOException {
                while (first.contains(path) && exists(path)) {
                    checkpoint(store, (int) store.checkpointIndex() + SMALL, SMALL);
                }
                return super.openRead(path);
            }
        };
        assertThat(directory(overtaken).list().getFirst().checkpointIndex()).isGreaterThan(SMALL);
        assertThat(metrics.damagedCount()).isZero();
    }
}
