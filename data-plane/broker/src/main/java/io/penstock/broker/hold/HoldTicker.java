package io.penstock.broker.hold;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a task every second while a connection holds messages. Any thread may start it. */
public final class HoldTicker {
    private static final long INTERVAL_SECONDS = 1;

    private final ScheduledExecutorService loop;
    private final WorkerHolds holds;
    private final Runnable task;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    public HoldTicker(ScheduledExecutorService loop, WorkerHolds holds, Runnable task) {
        this.loop = loop;
        this.holds = holds;
        this.task = task;
    }

    public void start() {
        if (scheduled.compareAndSet(false, true)) {
            var _ = loop.schedule(this::tick, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void tick() {
        scheduled.set(false);
        if (holds.charged() > 0) {
            task.run();
            start();
        }
    }
}
