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
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** File streams with enough subjects that their tables pack them. */
class PackedSubjectsTest {
    private final Random random = new Random(1);
    private final TestingDisk disk = new TestingDisk();
    private final TestingIndexThreads threads = new TestingIndexThreads();
    private final TreeMap<String, List<Long>> model = new TreeMap<>();

    private StreamStore open(IndexMemory memory) {
        threads.forget();
        StoreOptions options = new StoreOptions(16 << 20, 64 << 10, 256 << 10, memory, 64, 3);
        return openOrCreate(StoreDirectory.open(disk, ROOT, options, new StorageMetrics()));
    }

    @Test
    void aKeyTakesLessThanFiftyBytesAlsoAfterItIsReplacedAndRead() {
        IndexMemory memory = new IndexMemory(256 << 20);
        TestingKeys keys = new TestingKeys();
        try (StreamStore store = open(memory)) {
            keys.put(store, 0, 50_000);
            keys.put(store, 0, 50_000);
            keys.assertHeldBy(store);
            assertThat(memory.tables().bytes()).isBetween(50_000 * 15L, 50_000 * 50L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void subjectsAgreeWithAModelThroughChangesPurgesAndRestarts(boolean spills) {
        IndexMemory memory = new IndexMemory(spills ? 3 << 20 : 256 << 20, 4096, 128 << 10, threads, threads);
        for (int round = 0; round < 3; round++) {
            try (StreamStore store = open(memory)) {
                assertListed(store);
                for (int i = 0; i < 40_000; i++) {
                    change(store, name(random.nextInt(20_000)));
                }
                assertListed(store);
                String prefix = "s." + round + ".";
                store.purge(SubjectFilter.of(prefix + "*"), 0, 0);
                model.keySet().removeIf(name -> name.startsWith(prefix));
                assertListed(store);
                threads.runAll();
                checkpoint(store);
            }
        }
        assertThat(disk.files(".run").isEmpty()).isNotEqualTo(spills);
    }

    /** Some names have 255 bytes, the longest that is packed, and some 256. */
    private static String name(int number) {
        String name = "s." + number % 3 + "." + number;
        return number % 50 < 2 ? name + "\u00e9".repeat(255 + number % 50 - name.length()) : name;
    }

    private void change(StreamStore store, String name) {
        List<Long> held = model.computeIfAbsent(name, _ -> new ArrayList<>());
        if (held.isEmpty() || random.nextInt(5) < 3) {
            held.add(store.state().lastSequence() + 1);
            store.append(held.getLast(), 1, name, new byte[0], 0, 0, 0, 0);
        } else {
            store.remove(held.remove(random.nextInt(held.size())), false);
        }
        if (held.isEmpty()) {
            model.remove(name);
        }
    }

    private void assertListed(StreamStore store) {
        List<Map.Entry<String, SubjectState>> expected = new ArrayList<>();
        model.forEach((name, held) ->
                expected.add(Map.entry(name, new SubjectState(held.size(), held.getFirst(), held.getLast()))));
        List<Map.Entry<String, SubjectState>> listed = new ArrayList<>();
        store.subjects(SubjectFilter.ALL, (name, state) -> listed.add(Map.entry(name, state)));
        assertThat(listed).isEqualTo(expected);
        assertThat(store.state().subjects()).isEqualTo(model.size());
    }
}
