package io.penstock.storage.file;

import static io.penstock.storage.file.TestingKeys.ROOT;
import static io.penstock.storage.file.TestingKeys.checkpoint;
import static io.penstock.storage.file.TestingKeys.key;
import static io.penstock.storage.file.TestingKeys.openOrCreate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StreamStore;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import io.penstock.storage.store.StoreTransfer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The files of the subject index and the segments' indexes: what they are for, and what their damage does. */
class PagedIndexesTest {
    private static final int KEYS = 300;

    private final StorageMetrics metrics = new StorageMetrics();
    private final TestingIndexThreads threads = new TestingIndexThreads();
    private final TestingKeys keys = new TestingKeys();
    private final TestingDisk disk = new TestingDisk();

    private StoreDirectory directory(Disk on) {
        return StoreDirectory.open(on, ROOT, new StoreOptions(4096, 300, 600, threads.tinyMemory(), 8, 6), metrics);
    }

    private StreamStore open(Disk on) {
        threads.forget();
        return openOrCreate(directory(on));
    }

    private void settle(StreamStore store) {
        for (int i = 0; store.dirty(); i++) {
            assertThat(i).as("checkpoints until nothing is left to do").isLessThan(30);
            checkpoint(store);
            threads.runAll();
        }
    }

    private void fill(Disk on) {
        try (StreamStore store = open(on)) {
            keys.put(store, 0, KEYS - 20);
            settle(store);
            keys.put(store, KEYS - 20, KEYS);
            settle(store);
        }
    }

    private static void flip(TestingDisk on, Path file, int at) {
        byte[] bytes = on.bytes(file);
        bytes[at] ^= 4;
        on.overwrite(file, bytes);
    }

    @Test
    void opensFromTheRunsOfItsCheckpoint() {
        fill(disk);
        List<Path> runs = disk.files(".run");
        assertThat(runs).hasSizeBetween(1, 6);
        TestingDisk after = disk.forcedOnly();
        try (StreamStore store = open(after)) {
            assertThat(store.dirty()).isFalse();
            keys.assertHeldBy(store);
        }
        assertThat(after.files(".run")).isEqualTo(runs);
        assertThat(metrics.damagedCount() + metrics.unknownCount()).isZero();
    }

    @Test
    void aDamagedShortOrMissingFileIsReportedAndRebuilt() throws IOException {
        fill(disk);
        List<Path> all = new ArrayList<>(disk.files(".run"));
        all.addAll(disk.files(".runs"));
        Random random = new Random(1);
        for (Path file : all) {
            byte[] whole = disk.bytes(file);
            for (int i = 0; i < 6; i++) {
                TestingDisk hit = disk.processDeath();
                flip(hit, file, random.nextInt(whole.length));
                assertHeals(hit);
            }
            TestingDisk cut = disk.processDeath();
            cut.overwrite(file, Arrays.copyOf(whole, whole.length / 2));
            assertHeals(cut);
        }
        TestingDisk gone = disk.processDeath();
        gone.delete(all.getFirst());
        assertHeals(gone);
    }

    private void assertHeals(TestingDisk hit) {
        long before = metrics.damagedCount();
        try (StreamStore store = open(hit)) {
            keys.assertListedBy(store);
            keys.assertHeldBy(store);
            settle(store);
        }
        assertThat(metrics.damagedCount()).isEqualTo(before + 1);
        try (StreamStore store = open(hit)) {
            assertThat(store.dirty()).isFalse();
            keys.assertHeldBy(store);
        }
        assertThat(metrics.damagedCount()).isEqualTo(before + 1);
    }

    @Test
    void damageThatAMergeFindsIsReportedAndRebuilt() {
        try (StreamStore store = open(disk)) {
            keys.put(store, 0, KEYS);
            flip(disk, disk.files(".run").getFirst(), 3);
            assertThat(metrics.damagedCount()).isZero();
            threads.runAll();
            checkpoint(store);
            assertThat(metrics.damagedCount()).isOne();
            keys.assertHeldBy(store);
        }
    }

    /** The previous release changes the stream and leaves the index's files alone. */
    @Test
    void theRunsOfAnotherCheckpointAreNotUsed() throws IOException {
        fill(disk);
        TestingDisk earlier = disk.processDeath();
        try (StreamStore store = open(disk)) {
            keys.put(store, KEYS - 50, KEYS + 50);
            settle(store);
        }
        for (Path run : disk.files(".run")) {
            disk.delete(run);
        }
        earlier.files(".run").forEach(run -> disk.overwrite(run, earlier.bytes(run)));
        disk.overwrite(
                disk.files(".runs").getFirst(),
                earlier.bytes(earlier.files(".runs").getFirst()));
        try (StreamStore store = open(disk)) {
            keys.assertHeldBy(store);
        }
        assertThat(metrics.damagedCount() + metrics.unknownCount()).isZero();
    }

    @Test
    void aCopyAsksForNoRunsAndBuildsItsOwnBeforeItIsOpened() throws IOException {
        fill(disk);
        StoreTransfer source = directory(disk).transfer();
        TestingDisk there = new TestingDisk();
        StoreTransfer target = directory(there).transfer();
        target.fetch(
                new StoreTransfer.Source() {
                    @Override
                    public byte[] manifest() throws IOException {
                        return source.manifest();
                    }

                    @Override
                    public InputStream open(String file) throws IOException {
                        return source.open(file);
                    }
                },
                CopyThrottle.unlimited());
        target.install();
        try (StreamStore store = open(there.forcedOnly())) {
            assertThat(store.dirty())
                    .as("a rebuilt index would need a checkpoint")
                    .isFalse();
            keys.assertHeldBy(store);
        }
        assertThat(there.files(".run")).isNotEmpty();
    }

    @Test
    void runsAreEncrypted() {
        fill(TestingDisk.Kind.ENCRYPTED.over(disk, ROOT));
        assertThat(disk.files(".run"))
                .isNotEmpty()
                .allSatisfy(run -> assertThat(new String(disk.bytes(run), StandardCharsets.ISO_8859_1))
                        .doesNotContain(keys.expected.keySet()));
    }

    @Test
    void subjectsThatTheDiskRefusesStayInMemoryAndAreCounted() {
        try (StreamStore store = open(disk)) {
            disk.failWith((operation, path) -> {
                if (path.toString().endsWith(".run")) {
                    throw new IOException("No space left on device");
                }
            });
            keys.put(store, 0, KEYS);
            assertThat(metrics.writeFailureCount()).isPositive();
            long refused = store.memoryBytes();
            keys.assertHeldBy(store);
            assertThatThrownBy(() -> checkpoint(store)).hasMessageContaining("No space left");
            disk.failWith((operation, path) -> {});
            settle(store);
            assertThat(refused - store.memoryBytes()).isGreaterThan(KEYS * 50L);
            keys.assertHeldBy(store);
        }
    }

    @Test
    void removedSubjectsGiveTheirSpaceBack() {
        fill(disk);
        long full = runBytes();
        try (StreamStore store = open(disk)) {
            for (int number = 10; number < KEYS; number++) {
                keys.remove(store, number);
            }
            settle(store);
            keys.assertHeldBy(store);
            assertThat(runBytes()).isLessThan(full / 10);
            store.purge(SubjectFilter.ALL, 0, 0);
            settle(store);
        }
        assertThat(disk.files()).noneMatch(path -> path.toString().contains(".run"));
    }

    private long runBytes() {
        return disk.files(".run").stream()
                .mapToLong(run -> disk.bytes(run).length)
                .sum();
    }

    @Test
    void aSegmentIndexThatIsDamagedWhileOpenIsReportedAndRebuilt() {
        fill(disk);
        Path index = disk.files(".idx").getFirst();
        byte[] whole = disk.bytes(index);
        try (StreamStore store = open(disk)) {
            flip(disk, index, whole.length - 100);
            keys.assertHeldBy(store);
            assertThat(metrics.damagedCount()).isPositive();
            settle(store);
        }
        assertThat(disk.bytes(index)).isEqualTo(whole);
    }

    @Test
    void aSegmentIndexThatACompactionFindsDamagedIsRebuilt() {
        fill(disk);
        Path index = disk.files(".idx").getFirst();
        try (StreamStore store = open(disk)) {
            for (int number = 1; number < 70; number++) {
                keys.remove(store, number);
            }
            flip(disk, index, 1);
            for (int i = 0; i < 4; i++) {
                checkpoint(store);
            }
            assertThat(metrics.damagedCount()).isOne();
            assertThat(disk.files()).doesNotContain(index);
            keys.assertHeldBy(store);
        }
    }

    @Test
    void aReadErrorOfASegmentIndexChangesNothing() {
        fill(disk);
        Path index = disk.files(".idx").getFirst();
        try (StreamStore store = open(disk)) {
            // The location of the segment's first record.
            disk.failReads(index, disk.bytes(index).length - 8 - 8L * Bytes.getInt(disk.bytes(index), 24));
            assertThatThrownBy(() -> store.remove(1, false)).isInstanceOf(ReadFailedException.class);
            assertThat(store.readFailure()).contains(index.toString());
            disk.allowReads();
            store.retryFailedReads();
            assertThat(store.readFailure()).isNull();
            keys.assertHeldBy(store);
        }
        assertThat(metrics.damagedCount()).isZero();
    }

    /** Otherwise a limit per subject would try for ever to remove a message that the subject no longer has. */
    @Test
    void aMessageWhoseSubjectIsLostLeavesTheStoredSubjects() {
        fill(disk);
        flip(disk, disk.files(".idx").getFirst(), 1);
        flip(disk, disk.files(".seg").getFirst(), RecordFormat.FILE_HEADER + RecordFormat.HEADER);
        keys.expected.remove(key(0));
        for (int start = 0; start < 2; start++) {
            // No checkpoint comes between: the second start finds a sound index, with the unknown subject in it.
            try (StreamStore store = open(disk)) {
                assertThat(store.subjectOf(1)).isEmpty();
                keys.assertHeldBy(store);
            }
        }
    }
}
