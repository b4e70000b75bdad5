package io.penstock.jetstream.loop;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Shares the threads that compile and check schemas. An account holds one thread at a time, and the account that has
 * used least time goes next. One compilation can far outlast a slice, so as many threads again are reserved for
 * accounts that use little time. Thread-safe.
 */
public final class SchemaThreads {
    static final int SHARED_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors() / 4);
    public static final int MAX_THREADS = 2 * SHARED_THREADS;

    private static final long SLICE_NANOS = 1_000_000L;

    /** Work adds this multiple of its time to a lane's debt, which passing time pays off. */
    private static final int DEBT_FACTOR = 5;

    /** A lane with more debt gets no reserved thread. */
    private static final long QUIET_DEBT_NANOS = 50_000_000L;

    private static final long MAX_DEBT_NANOS = 1_000_000_000L;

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
        private long debtEndsAt = Long.MIN_VALUE;

        /** Only the lane's jobs use this, and they never run at the same time. */
        private boolean inLongCheck;

        /** Returns false while another job of this lane has a check of several turns under way. */
        public boolean beginLongCheck() {
            boolean free = !inLongCheck;
            inLongCheck = true;
            return free;
        }

        public void endLongCheck() {
            inLongCheck = false;
        }
    }

    private final Executor threads;
    private final LongSupplier clock;
    private final PriorityQueue<Lane> ready = new PriorityQueue<>(
            Comparator.<Lane>comparingLong(lane -> lane.usedNanos).thenComparingLong(lane -> lane.ticket));

    /** The used time of the lane that started last. A lane that was idle begins here, so it cannot save up time. */
    private long floorNanos;

    private long tickets;

    /** The lanes that hold or await a shared thread. */
    private int sharing;

    private int reservedInUse;

    /** @param threads has {@link #MAX_THREADS} threads, and gets at most that many tasks at a time */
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
        if (sharing >= SHARED_THREADS
                && reservedInUse < MAX_THREADS - SHARED_THREADS
                && lane.debtEndsAt <= clock.getAsLong() + QUIET_DEBT_NANOS) {
            reservedInUse++;
            Job job = lane.jobs.removeFirst();
            threads.execute(() -> run(lane, job, true));
            return;
        }
        lane.ticket = tickets++;
        ready.add(lane);
        if (++sharing <= SHARED_THREADS) {
            threads.execute(this::runNext);
        }
    }

    private void runNext() {
        Lane lane;
        Job job;
        synchronized (this) {
            lane = ready.remove();
            job = lane.jobs.removeFirst();
            floorNanos = lane.usedNanos;
        }
        run(lane, job, false);
    }

    private void run(Lane lane, Job job, boolean reserved) {
        long start = clock.getAsLong();
        try {
            if (job.run(start + SLICE_NANOS)) {
                submit(lane, job);
            }
        } finally {
            finished(lane, reserved, start, clock.getAsLong());
        }
    }

    private synchronized void finished(Lane lane, boolean reserved, long start, long end) {
        lane.usedNanos += end - start;
        lane.debtEndsAt =
                Math.min(Math.max(lane.debtEndsAt, start) + DEBT_FACTOR * (end - start), end + MAX_DEBT_NANOS);
        lane.scheduled = false;
        if (reserved) {
            reservedInUse--;
        } else if (--sharing >= SHARED_THREADS) {
            threads.execute(this::runNext);
        }
        if (!lane.jobs.isEmpty()) {
            schedule(lane);
        }
    }
}
