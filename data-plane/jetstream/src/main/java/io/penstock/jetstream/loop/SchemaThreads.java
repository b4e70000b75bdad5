package io.penstock.jetstream.loop;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Shares the threads that compile and check schemas. An account holds one thread at a time, and the account that has
 * used least time goes next. Thread-safe.
 */
public final class SchemaThreads {
    public static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors() / 4);

    private static final long SLICE_NANOS = 1_000_000L;

    /** Work that is done in slices. */
    public interface Job {
        /** Works until the steady clock has passed {@code deadline}; returns whether work is left. */
        boolean run(long deadline);
    }

    /** One account's jobs, which take turns. Guarded by the {@link SchemaThreads}. */
    public static final class Lane {
        private final LinkedHashSet<Job> jobs = new LinkedHashSet<>();
        private boolean scheduled;
        private long usedNanos;
        private long ticket;
    }

    private final Executor threads;
    private final LongSupplier clock;
    private final PriorityQueue<Lane> ready = new PriorityQueue<>(
            Comparator.<Lane>comparingLong(lane -> lane.usedNanos).thenComparingLong(lane -> lane.ticket));

    /** The used time of the lane that started last. A lane that was idle begins here, so it cannot save up time. */
    private long floorNanos;

    private long tickets;

    /** @param threads has {@link #THREADS} threads; its queue holds at most one task for each account */
    public SchemaThreads(Executor threads, LongSupplier clock) {
        this.threads = threads;
        this.clock = clock;
    }

    /** Queues a job unless it is queued already. */
    public synchronized void submit(Lane lane, Job job) {
        lane.jobs.add(job);
        if (!lane.scheduled) {
            schedule(lane);
        }
    }

    private void schedule(Lane lane) {
        lane.scheduled = true;
        lane.usedNanos = Math.max(lane.usedNanos, floorNanos);
        lane.ticket = tickets++;
        ready.add(lane);
        threads.execute(this::runNext);
    }

    private void runNext() {
        Lane lane;
        Job job;
        synchronized (this) {
            lane = ready.remove();
            job = lane.jobs.removeFirst();
            floorNanos = lane.usedNanos;
        }
        long start = clock.getAsLong();
        try {
            if (job.run(start + SLICE_NANOS)) {
                submit(lane, job);
            }
        } finally {
            finished(lane, clock.getAsLong() - start);
        }
    }

    private synchronized void finished(Lane lane, long nanos) {
        lane.usedNanos += nanos;
        lane.scheduled = false;
        if (!lane.jobs.isEmpty()) {
            schedule(lane);
        }
    }
}
