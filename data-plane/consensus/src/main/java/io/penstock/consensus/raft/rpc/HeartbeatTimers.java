package io.penstock.consensus.raft.rpc;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Makes all groups send their heartbeats at the same moment, so that an idle node wakes once for all of them. SOFAJRaft
 * finds this class through its service loader.
 */
@SPI(name = "penstock", priority = 100)
public final class HeartbeatTimers extends DefaultRaftTimerFactory {
    /** Heartbeats in one election timeout. */
    public static final int PER_TIMEOUT = 6;

    /** The heartbeat interval under the default election timeout. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** SOFAJRaft counts whole milliseconds, so a timer that is in step can seem due just before the common moment. */
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Scheduler scheduler = new AlignedScheduler();

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
        return scheduler;
    }

    /** Shortens a delay of about one interval so that it ends at the common moment. Other delays stay as they are. */
    static long align(long now, long delay) {
        long untilCommon = INTERVAL_NANOS - Math.floorMod(now, INTERVAL_NANOS);
        boolean heartbeat = delay > INTERVAL_NANOS / 2 && delay <= INTERVAL_NANOS;
        return heartbeat && untilCommon <= delay + SLACK_NANOS ? untilCommon : delay;
    }

    private static final class AlignedScheduler extends ScheduledThreadPoolExecutor implements Scheduler {
        AlignedScheduler() {
            super(
                    1,
                    Thread.ofPlatform()
                            .name("raft-timer")
                            .inheritInheritableThreadLocals(false)
                            .daemon()
                            .factory());
            setRemoveOnCancelPolicy(true);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            long nanos = unit.toNanos(delay);
            // The longer timers, such as a transfer's, take a group's lock. Heartbeats must not wait behind them.
            Runnable due = nanos > INTERVAL_NANOS
                    ? () -> Thread.ofVirtual().name("raft-timeout").start(task)
                    : task;
            return super.schedule(due, align(System.nanoTime(), nanos), TimeUnit.NANOSECONDS);
        }

        /** Each group calls this when it stops, but the scheduler serves the whole process. */
        @Override
        public void shutdown() {}
    }
}
