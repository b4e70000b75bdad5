package io.penstock.jetstream;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.api.JsApi;
import io.penstock.jetstream.backup.Sessions;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.clock.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;

/**
 * The loops of one node in virtual time: the control loop, then three group loops. Each has a queue of its own, and a seed
 * decides which of them runs next, so that tests meet the interleavings that threads would give.
 */
public final class TestingLoops {
    public static final int GROUP_LOOPS = 3;

    private final GroupLoop base;
    private final Random random;
    private final List<Loop> loops = new ArrayList<>();
    private final List<Loop> ready = new ArrayList<>();

    /** Runs requests to the object store. A test replaces it to delay them. */
    public Executor remote;

    /** How long each slice of schema work waits for its thread. */
    public long schemaDelayNanos;

    /** Compared with no other clock until {@link #watchClock}. */
    public final NodeClock clock;

    /** How far this node's wall clock is ahead, in nanoseconds. */
    public long skew;

    /** If set, takes the tasks that other threads hand in, for the test's thread to run. */
    public Executor fromOtherThreads;

    private final Thread owner = Thread.currentThread();
    private boolean clockWatched;

    /** The loop whose task runs; null in the test's own code. */
    private Loop running;

    /** @param base runs the tasks and keeps the time */
    TestingLoops(GroupLoop base, long seed) {
        this.base = base;
        this.remote = base;
        this.clock = new NodeClock(base::steady, base::now);
        this.random = new Random(seed);
        for (int i = 0; i <= GROUP_LOOPS; i++) {
            loops.add(new Loop());
        }
    }

    /** Gives the loops the time of {@link #clock}, as on a real node. Until then they read the wall clock. */
    public GroupLoop watchClock() {
        clockWatched = true;
        return loops.getFirst();
    }

    List<? extends GroupLoop> all() {
        return loops;
    }

    /** Hosts on these loops. Background work runs as a task of its own. */
    GroupHosts hosts(JetStreamOptions options, long seed, boolean clustered) {
        Sessions sessions = new Sessions();
        return new GroupHosts(
                loops,
                clock,
                options,
                new Random(seed),
                clustered,
                base,
                task -> remote.execute(task),
                this::runSchemaWork,
                () -> new JsApi(options, sessions));
    }

    private void runSchemaWork(Runnable task) {
        if (schemaDelayNanos == 0) {
            base.execute(task);
        } else {
            var _ = base.schedule(schemaDelayNanos, task);
        }
    }

    /** A loop runs nothing for so long, as if one task took that time. The control loop has index 0. */
    public void stall(int index, long nanos) {
        Loop loop = loops.get(index);
        loop.stalls++;
        var _ = base.schedule(nanos, () -> {
            loop.stalls--;
            loop.stalledNanos += nanos;
            loop.tasks.forEach(task -> base.execute(this::runNext));
        });
    }

    private void runNext() {
        ready.clear();
        for (Loop loop : loops) {
            if (loop.stalls == 0 && !loop.tasks.isEmpty()) {
                ready.add(loop);
            }
        }
        if (ready.isEmpty()) {
            return;
        }
        Loop next = ready.get(random.nextInt(ready.size()));
        next.run(next.tasks.remove());
    }

    private final class Loop implements GroupLoop {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private int stalls;
        private long stalledNanos;

        private void run(Runnable task) {
            running = this;
            try {
                task.run();
            } finally {
                running = null;
            }
        }

        @Override
        public void execute(Runnable task) {
            if (fromOtherThreads != null && !Thread.currentThread().equals(owner)) {
                fromOtherThreads.execute(() -> execute(task));
                return;
            }
            tasks.add(task);
            base.execute(TestingLoops.this::runNext);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            boolean[] cancelled = {false};
            Runnable unlessCancelled = () -> {
                if (!cancelled[0]) {
                    task.run();
                }
            };
            Timer due = base.schedule(delayNanos, () -> {
                if (stalls == 0) {
                    run(task);
                } else {
                    execute(unlessCancelled);
                }
            });
            return () -> {
                cancelled[0] = true;
                due.cancel();
            };
        }

        @Override
        public long now() {
            return clockWatched ? clock.now() : base.now() + skew;
        }

        @Override
        public long steady() {
            return base.steady();
        }

        @Override
        public long busyNanos() {
            return stalledNanos;
        }

        @Override
        public boolean inLoop() {
            return running == null || running == this;
        }
    }
}
