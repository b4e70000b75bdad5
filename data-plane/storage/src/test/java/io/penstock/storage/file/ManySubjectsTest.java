package io.penstock.storage.file;

import static io.penstock.storage.file.TestingKeys.ROOT;
import static io.penstock.storage.file.TestingKeys.checkpoint;
import static io.penstock.storage.file.TestingKeys.openOrCreate;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import io.penstock.storage.cache.IndexMemory;
import io.penstock.storage.disk.FileDisk;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams of real size, on the real disk and with the real threads. */
class ManySubjectsTest {
    private static final int INDEX_BYTES = 2 << 20;

    @TempDir
    private Path root;

    private final StorageMetrics metrics = new StorageMetrics();

    @Test
    void threeLoopsShareOneBoundedIndexMemory() throws Exception {
        StoreOptions options = StoreOptions.DEFAULT.withIndexBytes(INDEX_BYTES);
        List<Callable<Void>> loops = new ArrayList<>();
        for (String group : List.of("a", "b", "c")) {
            loops.add(() -> {
                writeAndRecover(root.resolve(group), options);
                return null;
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(loops.size())) {
            for (Future<Void> loop : threads.invokeAll(loops)) {
                loop.get();
            }
        }
        assertThat(options.indexMemory().tables().bytes()).isZero();
        assertThat(options.indexMemory().windows().bytes()).isZero();
        assertThat(metrics.damagedCount() + metrics.writeFailureCount()).isZero();
    }

    private void writeAndRecover(Path group, StoreOptions options) {
        TestingKeys keys = new TestingKeys();
        try (StoreDirectory directory = StoreDirectory.open(FileDisk.INSTANCE, group, options, metrics)) {
            try (StreamStore store = openOrCreate(directory)) {
                for (int from = 0; from < 70_000; from += 10_000) {
                    keys.put(store, from, from + 11_000);
                    assertThat(options.indexMemory().tables().bytes()).isLessThan(INDEX_BYTES / 2);
                    assertThat(options.indexMemory().pages().bytes()).isLessThanOrEqualTo(INDEX_BYTES / 2);
                    assertThat(store.memoryBytes()).isLessThan(4 << 20);
                }
                checkpoint(store);
            }
            try (StreamStore store = openOrCreate(directory)) {
                keys.assertHeldBy(store);
            }
        }
    }

    @Test
    void aPageOfSubjectsReadsFewPages() throws IOException {
        TestingDisk disk = new TestingDisk();
        IndexMemory small = new IndexMemory(1 << 20, 4096, 64 << 10, Runnable::run, Runnable::run);
        TestingKeys keys = new TestingKeys();
        try (StreamStore store = open(disk, small)) {
            keys.put(store, 0, 40_000);
            checkpoint(store);
        }
        IndexMemory cold = new IndexMemory(64 << 20);
        try (StreamStore store = open(disk, cold)) {
            List<String> page = new ArrayList<>();
            String next = store.subjects(
                    SubjectFilter.of("kv.*"), "kv.8", "kv.88", 4000, (name, _) -> page.add(name) && page.size() < 10);
            assertThat(page)
                    .isEqualTo(keys.expected.tailMap("kv.88", false).keySet().stream()
                            .limit(10)
                            .toList())
                    .endsWith(next);
            long runBytes = disk.files(".run").stream()
                    .mapToLong(run -> disk.bytes(run).length)
                    .sum();
            assertThat(cold.pages().bytes()).isLessThan(runBytes / 6);
        }
    }

    private StreamStore open(TestingDisk disk, IndexMemory memory) {
        return openOrCreate(StoreDirectory.open(
                disk, ROOT, new StoreOptions(16 << 20, 64 << 10, 256 << 10, memory, 64, 128), metrics));
    }

    @Test
    void compactionKeepsSegmentIndexesBounded() {
        TestingDisk disk = new TestingDisk();
        TestingKeys keys = new TestingKeys();
        try (StreamStore store = open(disk, new IndexMemory(256 << 20))) {
            keys.put(store, 0, 280_000);
            checkpoint(store);
            List<Path> before = disk.files(".seg");
            assertThat(before).hasSize(5);
            for (int number = 0; number < 280_000; number++) {
                if (number % 5 > 1) {
                    keys.remove(store, number);
                }
            }
            checkpoint(store);
            // These go while the copies exist and are not in use yet.
            for (int number = 0; number < 280_000; number += 35) {
                keys.remove(store, number);
            }
            long bytes = store.bytes();
            checkpoint(store);
            assertThat(disk.files(".seg")).hasSize(3).doesNotContainAnyElementsOf(before.subList(0, 4));
            assertThat(disk.files(".idx")).allMatch(index -> disk.bytes(index).length < 2 << 20);
            try (StreamStore again = open(disk.processDeath(), new IndexMemory(256 << 20))) {
                assertThat(again.bytes()).isEqualTo(bytes);
                keys.assertHeldBy(again);
            }
        }
    }

    @Test
    void smallStreamsStayCheapWhileTheBudgetIsExceeded() {
        TestingDisk disk = new TestingDisk();
        IndexMemory memory = new IndexMemory(0);
        memory.tables().change(0, 1);
        try (StreamStore store = open(disk, memory)) {
            new TestingKeys().put(store, 0, 5);
            checkpoint(store);
            assertThat(store.memoryBytes()).isLessThan(6 << 10);
            assertThat(disk.files())
                    .extracting(path -> path.getFileName().toString())
                    .containsExactlyInAnyOrder("manifest", "manifest.copy", "000000000001.seg");
        }
    }

    @Test
    void anIdleStreamGivesItsTableBackWhenOthersNeedTheBudget() {
        IndexMemory memory = new IndexMemory(4 << 20, 4096, 64 << 10, Runnable::run, Runnable::run);
        TestingKeys keys = new TestingKeys();
        try (StreamStore store = open(new TestingDisk(), memory)) {
            keys.put(store, 0, 5000);
            checkpoint(store);
            assertThat(store.dirty()).isFalse();
            memory.tables().change(0, 1 << 20);
            assertThat(store.dirty()).isTrue();
            checkpoint(store);
            assertThat(memory.tables().bytes()).isEqualTo(1 << 20);
            keys.assertHeldBy(store);
        }
    }

    @Test
    void anIdleStreamGivesUpALargeActiveSegmentWhenTheBudgetIsExceeded() {
        IndexMemory memory = new IndexMemory(64 << 20);
        TestingKeys keys = new TestingKeys();
        try (StreamStore store = open(new TestingDisk(), memory)) {
            keys.put(store, 0, 20_000);
            checkpoint(store);
            assertThat(store.memoryBytes()).isGreaterThan(1 << 20);
            memory.activeSegments().change(0, 8 << 20);
            keys.put(store, 0, 1);
            while (store.dirty()) {
                checkpoint(store);
            }
            assertThat(store.memoryBytes()).isLessThan(160 << 10);
            keys.put(store, 1, 2);
            keys.assertHeldBy(store);
        }
        assertThat(memory.activeSegments().bytes()).isEqualTo(8 << 20);
    }

    @Test
    void theNextMessageOfASubjectIsFoundWithoutAScanOfTheGap() {
        IndexMemory memory = new IndexMemory(64 << 20);
        try (StreamStore store = open(new TestingDisk(), memory)) {
            for (long sequence = 1; sequence <= 500_000; sequence++) {
                boolean rare = sequence == 1 || sequence > 499_800;
                store.append(sequence, sequence, rare ? "rare" : "common", new byte[0], 0, 0, 0, 0);
            }
            store.remove(1, false);
            assertThat(store.subject("rare")).isEqualTo(new SubjectState(200, 499_801, 500_000));
            assertThat(memory.pages().bytes()).isLessThan(32 << 10);
        }
    }
}
