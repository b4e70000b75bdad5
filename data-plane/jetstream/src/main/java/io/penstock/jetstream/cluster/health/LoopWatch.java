package io.penstock.jetstream.cluster.health;

import io.penstock.consensus.ThreadedGroupLoop;
import java.lang.management.ManagementFactory;

/** Tells a loop that is stuck from one that is busy, by its thread's processor time. Not thread-safe. */
final class LoopWatch {
    /** A task that computes for so long is taken for an endless one. */
    static final long ENDLESS_MILLIS = 30_000;

    /** A thread that polls for something uses less than this between two looks. */
    private static final long WORKING_NANOS = 2_000_000;

    private final ThreadedGroupLoop loop;
    private long turn = -1;
    private long turnSeenAt;
    private long workedAt;
    private long processorNanos;

    LoopWatch(ThreadedGroupLoop loop) {
        this.loop = loop;
    }

    /** For how long the running task has made no progress. */
    long stuckMillis(long now) {
        long running = loop.turn();
        if (running < 0 || running != turn) {
            turn = running;
            turnSeenAt = now;
            workedAt = now;
            processorNanos = -1;
            return 0;
        }
        long used = ManagementFactory.getThreadMXBean()
                .getThreadCpuTime(loop.thread().threadId());
        if (used < 0 || (processorNanos >= 0 && used - processorNanos >= WORKING_NANOS)) {
            workedAt = now;
        }
        processorNanos = used;
        // An endless task's wait starts at 0 too, which gives the other replicas time to report the same.
        return Math.max(now - workedAt, now - turnSeenAt - ENDLESS_MILLIS);
    }
}
