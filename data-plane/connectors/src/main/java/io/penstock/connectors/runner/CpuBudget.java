package io.penstock.connectors.runner;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Keeps a runner's average CPU use within {@link #MAX_CORES} by pausing its connectors. Times are in nanoseconds. Thread-safe. */
final class CpuBudget {
    private static final int MAX_CORES = 1;

    /** The unused time that a runner can save up. */
    private static final long MAX_BURST = Duration.ofSeconds(5).toNanos();

    /** Well below the timeouts of requests that are in flight. */
    private static final long MAX_PAUSE = Duration.ofSeconds(2).toNanos();

    private static final long SAMPLE_INTERVAL = Duration.ofMillis(100).toNanos();

    private final LongSupplier clock;
    private final LongSupplier cpuTime;
    private final LongConsumer pause;

    private long sampledAt;
    private long used;

    /** The moment at which the allowance covers all CPU time used so far. */
    private long coveredAt;

    CpuBudget(LongSupplier clock, LongSupplier cpuTime, LongConsumer pause) {
        this.clock = clock;
        this.cpuTime = cpuTime;
        this.pause = pause;
        sampledAt = clock.getAsLong();
        used = cpuTime.getAsLong();
        coveredAt = sampledAt - MAX_BURST;
    }

    /** Counts all threads of this process, including those of client libraries and the garbage collector. */
    static CpuBudget ofThisProcess() {
        return new CpuBudget(
                System::nanoTime,
                () -> ProcessHandle.current()
                        .info()
                        .totalCpuDuration()
                        .orElse(Duration.ZERO)
                        .toNanos(),
                LockSupport::parkNanos);
    }

    void pauseIfSpent() {
        long excess = excess();
        if (excess > 0) {
            pause.accept(Math.min(excess, MAX_PAUSE));
        }
    }

    private synchronized long excess() {
        long now = clock.getAsLong();
        if (now - sampledAt >= SAMPLE_INTERVAL) {
            long total = Math.max(used, cpuTime.getAsLong());
            coveredAt = Math.max(coveredAt + (total - used) / MAX_CORES, now - MAX_BURST);
            used = total;
            sampledAt = now;
        }
        return coveredAt - now;
    }
}
