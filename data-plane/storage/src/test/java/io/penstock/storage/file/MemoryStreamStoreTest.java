package io.penstock.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.store.MemoryStreamStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemoryStreamStoreTest {
    private final StreamStore store = new MemoryStreamStore(6);

    private void append(long sequence, String subject, int size) {
        byte[] payload = new byte[size];
        Arrays.fill(payload, (byte) 7);
        store.append(sequence, sequence, subject, payload, 0, 0, 0, size);
    }

    @Test
    void doesWhatTheModelDoesOverManyBlocks() {
        Random random = new Random(1);
        StoreModel model = new StoreModel(false);
        for (int i = 1; i <= 16_000; i++) {
            StoreOperation operation = StoreOperation.random(random, true);
            // Without the purges of the whole stream, until the end.
            if (operation.kind() < 99 || i > 15_000) {
                operation.apply(model, store);
            }
            if (i % 4000 == 0 || i == 15_100) {
                model.assertSame(store, random);
            }
        }
    }

    @Test
    void aMessageCostsLittleMoreThanItCountsFor() {
        for (long sequence = 1; sequence <= 100_000; sequence++) {
            append(sequence, "s", 16);
        }
        assertThat(store.bytes()).isEqualTo(100_000 * 33);
        assertThat(store.memoryBytes()).isBetween(100_000 * 37L, 100_000 * 40L);
    }

    @Test
    void memoryFollowsSubjectsAndRemovals() {
        for (long sequence = 1; sequence <= 50_000; sequence++) {
            append(sequence, "s." + sequence, 100);
        }
        long full = store.memoryBytes();
        assertThat(full - store.bytes()).isBetween(50_000 * 110L, 50_000 * 160L);
        for (long sequence = 1; sequence <= 50_000; sequence++) {
            if (sequence % 100 != 0) {
                store.remove(sequence, false);
            }
        }
        assertThat(store.memoryBytes()).isLessThan(full / 10);
        store.purge(SubjectFilter.ALL, 0, 0);
        assertThat(store.memoryBytes()).isLessThan(2048);
    }

    @Test
    void aFrozenStateLeavesOutWhatIsErasedAfterItsBlockWasCopied() throws IOException {
        for (long sequence = 1; sequence <= 100; sequence++) {
            append(sequence, "s", 1000);
        }
        try (FrozenMessages frozen = store.freeze()) {
            store.remove(3, true);
            store.purge(SubjectFilter.ALL, 90, 0);
            store.remove(95, true);
            List<Long> seen = new ArrayList<>();
            for (StoredMessage message = frozen.next(); message != null; message = frozen.next()) {
                assertThat(message.payload()).containsOnly(7);
                seen.add(message.sequence());
            }
            assertThat(seen).hasSize(98).doesNotContain(3L, 95L);
        }
    }
}
