package io.penstock.storage.store;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.FileDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * One file stream with millions of subjects, run by hand in a small heap. Arguments: a folder, {@code write} or {@code
 * read}, and the number of subjects. {@code write} continues the stream and halts without closing anything; {@code read}
 * opens it and checks keys, pages and counts. Times are CPU time, which other load disturbs least.
 */
public final class ManySubjectsBench {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final String PREFIX = "$KV.bucket.";
    private static final int PAYLOAD = 16;

    /** About 64 MiB of journal. */
    private static final int CHECKPOINT_EVERY = 1_100_000;

    /** Operations that a loop might do in one turn. */
    private static final int BATCH = 100;

    private final StoreDirectory directory;
    private final StreamStore store;
    private final StorageMetrics metrics = new StorageMetrics();
    private long start = THREADS.getCurrentThreadCpuTime();
    private long lap = start;
    private long longestLap;

    private ManySubjectsBench(Path root) {
        directory = StoreDirectory.open(FileDisk.INSTANCE, root, StoreOptions.DEFAULT, metrics);
        var found = directory.list();
        store = found.isEmpty() ? directory.create("bench", "kv", 1) : directory.open(found.getFirst());
        lap();
        report("open at " + store.state().lastSequence(), 1);
    }

    public static void main(String[] args) {
        ManySubjectsBench bench = new ManySubjectsBench(Path.of(args[0]));
        long count = Long.parseLong(args[2]);
        if (args[1].equals("write")) {
            bench.write(count);
        } else {
            bench.read(count);
        }
        Duration all = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        System.out.printf("CPU of the process %.1f s, damage %d%n", all.toMillis() / 1e3, bench.metrics.damagedCount());
        Runtime.getRuntime().halt(0);
    }

    /** Distinct keys in no order: the multiplier is odd. */
    private static String key(long sequence) {
        return PREFIX + Integer.toHexString((int) sequence * 0x9e3779b1);
    }

    private void lap() {
        long now = THREADS.getCurrentThreadCpuTime();
        longestLap = Math.max(longestLap, now - lap);
        lap = now;
    }

    private void report(String what, long count) {
        long nanos = THREADS.getCurrentThreadCpuTime() - start;
        ManagementFactory.getMemoryMXBean().gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        System.out.printf(
                "%-28s %6.2f s, %10.2f us each, longest step %7.1f ms, live heap %d MiB, memoryBytes %d KiB%n",
                what, nanos / 1e9, nanos / 1e3 / count, longestLap / 1e6, heap >> 20, store.memoryBytes() >> 10);
        longestLap = 0;
        start = THREADS.getCurrentThreadCpuTime();
        lap = start;
    }

    private void write(long count) {
        byte[] payload = new byte[PAYLOAD];
        CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
        long from = store.state().lastSequence() + 1;
        for (long sequence = from; sequence <= count; sequence++) {
            String key = key(sequence);
            require(store.subject(key) == null, key);
            store.append(sequence, sequence, key, payload, 0, 0, 0, PAYLOAD);
            if (sequence % CHECKPOINT_EVERY == 0 || sequence == count) {
                written.join();
                StreamStore.Checkpoint checkpoint = store.beginCheckpoint(sequence, new byte[0]);
                written = CompletableFuture.runAsync(() -> write(checkpoint));
            }
            if (sequence % BATCH == 0) {
                lap();
            }
        }
        written.join();
        report("put of a new key", Math.max(1, count - from + 1));
    }

    private void write(StreamStore.Checkpoint checkpoint) {
        try {
            checkpoint.write();
            directory.syncDirectories();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read(long count) {
        require(store.state().subjects() == count, store.state());
        get("get, any key", count, 300_000);
        get("get, 10,000 hot keys", 10_000, 1_000_000);
        Random random = new Random(2);
        int pages = 3000;
        for (int i = 0; i < pages; i++) {
            int[] left = {100};
            String after = key(1 + random.nextLong(count));
            store.subjects(
                    SubjectFilter.ALL, after.substring(0, PREFIX.length() + 1), after, 4000, (_, _) -> --left[0] > 0);
            lap();
        }
        report("page of 100 by prefix", pages);
        long[] listed = {0};
        String after = null;
        do {
            after = store.subjects(SubjectFilter.ALL, "", after, 4000, (_, _) -> ++listed[0] > 0);
            lap();
        } while (after != null);
        require(listed[0] == count, listed[0]);
        report("list all, 4,000 a step", count);
        SubjectFilter all = SubjectFilter.of("*.bucket.*");
        long counted = 0;
        for (long from = 1; from <= count; ) {
            long to = store.sliceEnd(from, 16_000);
            counted += store.pending(all, from, to, false);
            from = to + 1;
            lap();
        }
        require(counted == count, counted);
        report("count, 16,000 a step", count);
    }

    private void get(String what, long keys, int gets) {
        Random random = new Random(1);
        for (int i = 1; i <= gets; i++) {
            long sequence = 1 + random.nextLong(keys);
            String key = key(sequence);
            StoredMessage message = store.load(store.lastSequence(SubjectFilter.of(key), Long.MAX_VALUE));
            require(message.sequence() == sequence && message.subject().equals(key), key);
            if (i % BATCH == 0) {
                lap();
            }
        }
        report(what, gets);
    }

    private static void require(boolean holds, Object what) {
        if (!holds) {
            throw new IllegalStateException("wrong: " + what);
        }
    }
}
