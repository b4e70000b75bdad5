package io.penstock.storage.file;

import static io.penstock.storage.file.TestingKeys.ROOT;
import static io.penstock.storage.file.TestingKeys.checkpoint;
import static io.penstock.storage.file.TestingKeys.openOrCreate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.MessageView;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.FileDisk;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.disk.TestingReadCounter;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColdAndLargeReadsTest {
    private final StorageMetrics metrics = new StorageMetrics();
    private final TestingDisk disk = new TestingDisk();
    private final AtomicInteger loopReads = new AtomicInteger();

    private StreamStore open(Disk on, Path root) {
        StoreOptions options = StoreOptions.DEFAULT.withSegmentBytes(1 << 20).withIndexBytes(8 << 20);
        return openOrCreate(StoreDirectory.open(on, root, options, metrics));
    }

    private static byte[] payload(long sequence, int size) {
        byte[] bytes = new byte[size];
        Arrays.fill(bytes, (byte) sequence);
        return bytes;
    }

    private static void append(StreamStore store, long sequence, int headers, int size) {
        store.append(
                sequence,
                sequence,
                "s." + sequence % 3,
                payload(sequence, Math.max(headers, size)),
                0,
                headers,
                0,
                size);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderThatPrefetchesNeverReadsOnTheLoop(boolean compressed) {
        int last = 30_000;
        try (StreamStore store = open(disk, ROOT)) {
            store.compress(compressed);
            // The second half has gaps.
            for (long sequence = 1; sequence <= last; sequence += sequence < last / 2 ? 1 : 2) {
                append(store, sequence, 0, sequence == 77 ? 300_000 : 100);
            }
            assertThat(store.prefetch(last)).as("the newest is in memory").isNull();
            while (store.dirty()) {
                checkpoint(store);
            }
        }
        try (StreamStore store = open(new TestingReadCounter(disk, loopReads), ROOT)) {
            loopReads.set(0);
            int tasks = 0;
            for (long sequence = 1; sequence <= last; sequence += sequence < last / 2 ? 1 : 2) {
                Runnable task = store.prefetch(sequence);
                if (task != null) {
                    CompletableFuture.runAsync(task, each -> new Thread(each).start())
                            .join();
                    tasks++;
                }
                assertThat(store.load(sequence).payload()).isEqualTo(payload(sequence, sequence == 77 ? 300_000 : 100));
            }
            assertThat(loopReads).hasValue(0);
            assertThat(tasks).isBetween(6, 16);
        }
    }

    @Test
    void aPrefetchHidesNeitherDamageNorErrors() {
        try (StreamStore store = open(disk, ROOT)) {
            append(store, 1, 0, 100);
            append(store, 2, 0, 100);
            checkpoint(store);
        }
        Path segment = disk.files(".seg").getFirst();
        byte[] bytes = disk.bytes(segment);
        bytes[bytes.length - 1] ^= 1;
        disk.overwrite(segment, bytes);
        try (StreamStore store = open(disk, ROOT)) {
            disk.failReads(segment, 40);
            store.prefetch(1).run();
            assertThatThrownBy(() -> store.load(1)).isInstanceOf(ReadFailedException.class);
            disk.allowReads();
            store.prefetch(2).run();
            assertThatThrownBy(() -> store.view(2)).isInstanceOf(DamagedMessageException.class);
            assertThatThrownBy(() -> store.load(2)).isInstanceOf(DamagedMessageException.class);
        }
    }

    private StreamStore reopened(Disk on, Path root, int messages, int size) {
        try (StreamStore store = open(on, root)) {
            for (long sequence = 1; sequence <= messages; sequence++) {
                append(store, sequence, 0, size);
            }
            checkpoint(store);
        }
        return open(on, root);
    }

    private static void prefetch(StreamStore store, long sequence) {
        Runnable task = store.prefetch(sequence);
        if (task != null) {
            task.run();
        }
    }

    @Test
    void readersThatHaveLeftDoNotShortenLaterReadsForGood() {
        try (StreamStore store = reopened(disk, ROOT, 200, 128 << 10)) {
            for (long abandoned = 1; abandoned <= 10; abandoned++) {
                prefetch(store, abandoned);
            }
            int lastTasks = 0;
            for (long sequence = 11; sequence <= 200; sequence++) {
                lastTasks += sequence > 100 && store.prefetch(sequence) != null ? 1 : 0;
                prefetch(store, sequence);
                store.view(sequence);
            }
            assertThat(lastTasks).isLessThan(75);
        }
    }

    @Test
    void aViewStaysAsItIsWhileOtherMessagesAreLoaded() {
        int size = 100_000;
        try (StreamStore store = reopened(disk, ROOT, 100, size)) {
            prefetch(store, 1);
            MessageView first = store.view(1);
            for (long sequence = 2; sequence <= 100; sequence++) {
                prefetch(store, sequence);
                assertThat(store.load(sequence).payload()).isEqualTo(payload(sequence, size));
            }
            assertThat(first.payload()).isEqualTo(ByteBuffer.wrap(payload(1, size)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {16 << 10, 128 << 10})
    void aReaderInOrderReusesItsBuffers(int size, @TempDir Path root) {
        int messages = (32 << 20) / size;
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (StreamStore store = reopened(FileDisk.INSTANCE, root, messages, size)) {
            long before = 0;
            for (long sequence = 1; sequence <= messages; sequence++) {
                before = sequence == messages / 2 ? threads.getCurrentThreadAllocatedBytes() : before;
                prefetch(store, sequence);
                ByteBuffer payload = store.view(sequence).payload();
                assertThat(payload.remaining()).isEqualTo(size);
                assertThat(payload.get(payload.limit() - 1)).isEqualTo((byte) sequence);
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2 << 20);
        }
    }

    @Test
    void largeMessagesSurviveAFullDiskAndARestartAndShowDamage() {
        int[] sizes = {10, 200_000, 10, 16 << 10, 1 << 20, 140_000, 10, 300_000};
        try (StreamStore store = open(disk, ROOT)) {
            for (int i = 0; i < sizes.length; i++) {
                disk.capacity(i == 5 ? 0 : Long.MAX_VALUE);
                append(store, i + 1, i % 2 * 2000, sizes[i]);
                assertHolds(store, i, sizes[i]);
            }
            checkpoint(store);
        }
        try (StreamStore store = open(disk.forcedOnly(), ROOT)) {
            for (int i = 0; i < sizes.length; i++) {
                assertHolds(store, i, sizes[i]);
            }
        }
        Path segment = disk.files(".seg").getFirst();
        byte[] bytes = disk.bytes(segment);
        bytes[100_000] ^= 1;
        disk.overwrite(segment, bytes);
        try (StreamStore store = open(disk, ROOT)) {
            assertThatThrownBy(() -> store.load(2)).isInstanceOf(DamagedMessageException.class);
            assertThat(metrics.damagedCount()).isOne();
        }
    }

    private static void assertHolds(StreamStore store, int place, int size) {
        StoredMessage message = store.load(place + 1);
        assertThat(message.subject()).isEqualTo("s." + (place + 1) % 3);
        assertThat(message.headers()).isEqualTo(payload(place + 1, place % 2 * 2000));
        assertThat(message.payload()).isEqualTo(payload(place + 1, size));
    }

    @ParameterizedTest
    @ValueSource(ints = {16 << 10, 1 << 20})
    void aLargeMessageIsAllocatedOnlyWhenItIsLoaded(int size, @TempDir Path root) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] source = new byte[size];
        int total = 12 << 20;
        try (StoreDirectory directory = StoreDirectory.open(FileDisk.INSTANCE, root, StoreOptions.DEFAULT, metrics);
                StreamStore store = openOrCreate(directory)) {
            long start = threads.getCurrentThreadAllocatedBytes();
            for (int sequence = 1; sequence <= total / size; sequence++) {
                store.append(sequence, sequence, "s", source, 0, 0, 0, size);
            }
            long appended = threads.getCurrentThreadAllocatedBytes();
            for (int sequence = 1; sequence <= total / size; sequence++) {
                store.load(sequence);
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - appended).isLessThan(total + total / 2);
            assertThat(appended - start).isLessThan(total / 4);
        }
    }

    @Test
    void theAttachmentIsMadeByTheWriterAndReadBackFromTheDisk() throws IOException {
        AtomicInteger calls = new AtomicInteger();
        try (StreamStore store = open(disk, ROOT)) {
            StreamStore.Checkpoint checkpoint =
                    store.beginCheckpoint(1, () -> new byte[] {(byte) calls.incrementAndGet()});
            assertThat(calls).hasValue(0);
            checkpoint.write();
            assertThat(store.checkpointAttachment()).containsExactly(1);
        }
        try (StreamStore store = open(new TestingReadCounter(disk, loopReads), ROOT)) {
            loopReads.set(0);
            assertThat(store.checkpointAttachment()).containsExactly(1);
            assertThat(loopReads).hasValue(0);
            assertThat(store.checkpointAttachment()).containsExactly(1);
            assertThat(loopReads).hasPositiveValue();
        }
    }
}
