package io.penstock.jetstream.cluster.health;

import io.penstock.consensus.ThreadedGroupLoop;
import io.penstock.protocol.time.PauseClock;
import io.penstock.storage.disk.WatchedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that measures a node's disk and loops, and drives its {@link NodeHealth}. */
public final class HealthWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);

    private final NodeHealth health;
    private final WatchedDisk disk;
    private final List<LoopWatch> loops;
    private final DiskProbe probe;
    private final Stalls stalls;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("health-watch").daemon().factory());

    /** The clock leaves out pauses of the whole process, so they make nothing look hung. */
    private final PauseClock clock;

    private final long start;

    /** @param directory on the watched disk */
    public HealthWatch(
            NodeHealth health, PauseClock clock, WatchedDisk disk, Path directory, List<ThreadedGroupLoop> loops) {
        this.clock = clock;
        this.start = clock.running(System.nanoTime());
        this.health = health;
        this.disk = disk;
        this.loops = loops.stream().map(LoopWatch::new).toList();
        this.probe = new DiskProbe(disk, directory);
        this.stalls = new Stalls(clock);
    }

    public void start() {
        probe.start();
        var _ = thread.scheduleWithFixedDelay(this::step, 0, NodeHealth.STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Notes that the node has finished starting. */
    public void serving() {
        stalls.serving(System.nanoTime());
    }

    private void step() {
        long now = TimeUnit.NANOSECONDS.toMillis(clock.running(System.nanoTime()) - start);
        try {
            long stuck = 0;
            for (LoopWatch loop : loops) {
                stuck = Math.max(stuck, loop.stuckMillis(now));
            }
            long stalled = stalls.millis(System.nanoTime());
            if (health.step(now, new Vitals(disk.sample(now), stuck, probe.millis(), stalled))) {
                probe.request();
            }
        } catch (RuntimeException | AssertionError e) {
            LOG.error("the check of this node's health failed", e);
        }
    }

    @Override
    public void close() {
        thread.close();
        probe.close();
    }
}
