package io.penstock.server.log;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Writes log lines on a thread of its own. A caller waits for its line, so that the log is complete when the process is
 * killed. Once a line is late, nobody waits until the queue is empty again: a hung disk or a full pipe must not stop the
 * event loops. Thread-safe.
 */
final class LineQueue {
    /** Lines beyond this are dropped and counted. */
    static final int MAX_QUEUED_BYTES = 1 << 20;

    private static final long LINE_MILLIS = 100;
    private static final long FLUSH_MILLIS = 3_000;

    /** After a late line nobody waits for so long either, or a slow disk would delay every line. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Consumer<byte[]> output;
    private final LongFunction<byte[]> droppedLine;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(Thread.ofPlatform()
            .daemon()
            .name("penstock-log")
            .inheritInheritableThreadLocals(false)
            .factory());
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private volatile boolean late;
    private volatile long lateAt;

    /** @param droppedLine makes the line that reports so many dropped ones */
    LineQueue(Consumer<byte[]> output, LongFunction<byte[]> droppedLine) {
        this.output = output;
        this.droppedLine = droppedLine;
    }

    void write(byte[] line) {
        if (late && queuedBytes.get() >= MAX_QUEUED_BYTES) {
            dropped.incrementAndGet();
            return;
        }
        if (queuedBytes.getAndAdd(line.length) == 0 && late && System.nanoTime() - lateAt > LATE_NANOS) {
            late = false;
        }
        CountDownLatch written = new CountDownLatch(1);
        writer.execute(() -> {
            queuedBytes.addAndGet(-line.length);
            output.accept(line);
            written.countDown();
            long lost = dropped.getAndSet(0);
            if (lost > 0) {
                output.accept(droppedLine.apply(lost));
            }
        });
        if (!late && !await(written, LINE_MILLIS)) {
            lateAt = System.nanoTime();
            late = true;
        }
    }

    /** Waits a few seconds at most for the lines written so far. */
    void flush() {
        CountDownLatch written = new CountDownLatch(1);
        writer.execute(written::countDown);
        var _ = await(written, FLUSH_MILLIS);
    }

    private static boolean await(CountDownLatch written, long millis) {
        try {
            return written.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
