package io.penstock.storage.file;

import static io.penstock.storage.file.TestingKeys.ROOT;
import static io.penstock.storage.file.TestingKeys.checkpoint;
import static io.penstock.storage.file.TestingKeys.openOrCreate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.TestingByteCounter;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.segment.ChunkTable;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large stream opens without reading its segments' indexes, and still finds their damage. */
class LargeStreamsTest {
    private static final int SEGMENT_BYTES = 32 << 10;
    private static final int MESSAGES = 70_000;

    private final StorageMetrics metrics = new StorageMetrics();
    private final TestingIndexThreads threads = new TestingIndexThreads();
    private final TestingDisk disk = new TestingDisk();
    private final TestingByteCounter counter = new TestingByteCounter(disk);
    private StoreDirectory directory;

    private Manifest manifest(Path file) throws IOException {
        return ChunkTable.decode(disk.bytes(file)).read(disk, file);
    }

    private StreamStore open() {
        StoreOptions options = new StoreOptions(SEGMENT_BYTES, 8192, 8192, threads.memory(256 << 20), 8, 128);
        directory = StoreDirectory.open(counter, ROOT, options, metrics);
        counter.read.set(0);
        return openOrCreate(directory);
    }

    private void fill(int subjects) {
        try (StreamStore store = open()) {
            for (int sequence = 1; sequence <= MESSAGES; sequence++) {
                store.append(sequence, sequence, "s." + sequence % subjects, new byte[4], 0, 0, 0, 4);
            }
            checkpoint(store);
        }
    }

    private void assertFewIndexesWereRead() {
        long indexes = disk.files(".idx").stream()
                .mapToLong(index -> disk.bytes(index).length)
                .sum();
        assertThat(counter.read).hasValueLessThan(indexes / 6);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, MESSAGES})
    void opensServesAndCheckpointsWithoutReadingOldIndexes(int subjects) {
        fill(subjects);
        try (StreamStore store = open()) {
            assertThat(store.dirty()).isFalse();
            assertThat(store.state().subjects()).isEqualTo(subjects);
            assertThat(store.pendingWithoutScan(SubjectFilter.of("s.3"), 1)).isEqualTo(MESSAGES / subjects);
            assertThat(store.pendingWithoutScan(SubjectFilter.of("s.*"), 1)).isEqualTo(subjects == 10 ? MESSAGES : -1);
            assertThat(store.sequenceAt(30_000)).isEqualTo(30_000);
            assertThat(store.remove(1, false)).isTrue();
            store.append(MESSAGES + 1, MESSAGES + 1, "s.1", new byte[0], 0, 0, 0, 0);
            checkpoint(store);
            assertFewIndexesWereRead();
        }
    }

    @Test
    void anIdleStreamOfAnEarlierReleaseGetsItsRuns() throws IOException {
        fill(10);
        disk.delete(disk.files(".runs").getFirst());
        try (StreamStore store = open()) {
            assertThat(store.dirty()).isTrue();
            checkpoint(store);
        }
        open().close();
        assertFewIndexesWereRead();
    }

    @Test
    void aCopyBuildsItsRunsOnlyWhenItHasNone() throws IOException {
        fill(10);
        disk.delete(disk.files(".runs").getFirst());
        Path file = disk.files(Manifest.NAME).getFirst();
        FileOptions options = new FileOptions(SEGMENT_BYTES, 8192, 8192, 8, 128);
        StoreContext context = new StoreContext(counter, options, threads.memory(256 << 20), metrics);
        CopiedSubjects.build(context, file.getParent(), manifest(file));
        open().close();
        counter.written.set(0);
        CopiedSubjects.build(context, file.getParent(), manifest(file));
        assertFewIndexesWereRead();
        assertThat(counter.written).hasValue(0);
    }

    @Test
    void aPrefetchLoadsTheIndexInsteadOfTheLoop() {
        fill(10);
        try (StreamStore store = open()) {
            counter.read.set(0);
            Runnable prefetch = store.prefetch(30_001);
            assertThat(counter.read).hasValue(0);
            prefetch.run();
            counter.read.set(0);
            assertThat(store.prefetch(30_001)).isNull();
            assertThat(store.load(30_001).subject()).isEqualTo("s.1");
            assertThat(counter.read).hasValue(0);
        }
    }

    @Test
    void theScrubReportsAnUnusedDamagedIndexAndTheNextCheckpointRebuildsIt() throws IOException {
        fill(10);
        Path index = disk.files(".idx").get(5);
        byte[] whole = disk.bytes(index);
        disk.overwrite(index, Arrays.copyOf(whole, 100));
        try (StreamStore store = open()) {
            assertThat(directory.scrub(_ -> {})).isOne();
            assertThat(metrics.damagedCount()).isOne();
            assertThat(store.dirty()).isTrue();
            checkpoint(store);
        }
        assertThat(disk.forcedOnly().bytes(index)).isEqualTo(whole);
    }

    @Test
    void anOldSegmentThatIsShortIsFoundByTheScrubAndByARead() throws IOException {
        fill(10);
        Path segment = disk.files(".seg").getFirst();
        disk.overwrite(segment, Arrays.copyOf(disk.bytes(segment), 1000));
        try (StreamStore store = open()) {
            assertThat(directory.scrub(_ -> {})).isOne();
            assertThatThrownBy(() -> store.load(500)).isInstanceOf(DamagedMessageException.class);
        }
    }
}
