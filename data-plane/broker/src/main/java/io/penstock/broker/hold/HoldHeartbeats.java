package io.penstock.broker.hold;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a Java client idle heartbeats while it holds messages. A completed pull gets none from the leader, and that
 * client then discards its prefetched messages, which would stay held until their bound. Any thread may start it.
 */
public final class HoldHeartbeats {
    private static final long INTERVAL_SECONDS = 1;

    private final ScheduledExecutorService loop;
    private final WorkerHolds holds;
    private final Runnable send;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    public HoldHeartbeats(ScheduledExecutorService loop, WorkerHolds holds, Runnable send) {
        this.loop = loop;
        this.holds = holds;
        this.send = send;
    }

    public void start() {
        if (scheduled.compareAndSet(false, true)) {
            var _ = loop.schedule(this::tick, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void tick() {
        scheduled.set(false);
        if (holds.held() > 0) {
            send.run();
            start();
        }
    }
}
