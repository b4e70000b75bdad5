package io.penstock.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.segment.ChunkTable;
import io.penstock.storage.store.StoreDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A key-value bucket on a store, with the keys it should hold. */
final class TestingKeys {
    static final Path ROOT = Path.of("/js");

    final TreeMap<String, Long> expected = new TreeMap<>();

    static StreamStore openOrCreate(StoreDirectory directory) {
        var found = directory.list();
        return found.isEmpty() ? directory.create("acc", "kv", 1) : directory.open(found.getFirst());
    }

    static List<Path> chunkFiles(TestingDisk disk) {
        return disk.files().stream()
                .filter(path -> ChunkTable.isChunkFile(path.getFileName().toString()))
                .toList();
    }

    static void checkpoint(StreamStore store) {
        try {
            store.beginCheckpoint(store.state().lastSequence(), new byte[0]).write();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Distinct for distinct numbers, and in no order. */
    static String key(int number) {
        return "kv." + Integer.toHexString(number * 0x9e3779b1);
    }

    /** Puts the keys of a range of numbers, and removes the values they had. */
    void put(StreamStore store, int from, int below) {
        for (int number = from; number < below; number++) {
            String key = key(number);
            long sequence = store.state().lastSequence() + 1;
            byte[] value = key.getBytes(StandardCharsets.US_ASCII);
            store.append(sequence, sequence, key, value, 0, 0, 0, value.length);
            Long before = expected.put(key, sequence);
            if (before != null) {
                assertThat(store.remove(before, false)).isTrue();
            }
        }
    }

    void remove(StreamStore store, int number) {
        assertThat(store.remove(expected.remove(key(number)), false)).isTrue();
    }

    /** Looks up every key, reads every value, and lists all keys. */
    void assertHeldBy(StreamStore store) {
        Map<String, Long> read = new TreeMap<>();
        for (String key : expected.keySet()) {
            StoredMessage message = store.load(store.lastSequence(SubjectFilter.of(key), Long.MAX_VALUE));
            read.put(new String(message.payload(), StandardCharsets.US_ASCII), message.sequence());
        }
        assertThat(read.equals(expected)).as("values by key").isTrue();
        assertListedBy(store);
    }

    void assertListedBy(StreamStore store) {
        List<Map.Entry<String, Long>> listed = new ArrayList<>();
        store.subjects(SubjectFilter.ALL, (name, state) -> listed.add(Map.entry(name, state.lastSequence())));
        assertThat(listed).isEqualTo(List.copyOf(expected.entrySet()));
        assertThat(store.state().subjects()).isEqualTo(expected.size());
    }
}
