package io.penstock.jetstream.node;

import io.penstock.consensus.ThreadedGroupLoop;
import io.penstock.jetstream.loop.SchemaThreads;
import io.penstock.jetstream.loop.clock.NodeClock;
import io.penstock.protocol.metrics.LatencyRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/** The threads of JetStream on a node: the control loop, the group loops, and the pool for work that waits for the disk. */
public final class NodeLoops implements AutoCloseable {
    private static final int POOL_THREADS = 4;

    private final NodeClock clock = NodeClock.system();
    private final List<ThreadedGroupLoop> loops = new ArrayList<>();

    /** Its queue is bounded by those who use it: each account has few tasks under way. */
    private final ExecutorService pool = Executors.newFixedThreadPool(
            POOL_THREADS,
            Thread.ofPlatform().name("jetstream-read-", 1).daemon().factory());

    /** Platform threads, because a few uploads would occupy all carriers of virtual ones. Callers bound their tasks. */
    private final ExecutorService remote = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("jetstream-archive-", 1).daemon().factory());

    /** Its threads start with the first schema. */
    private final ExecutorService schemas = Executors.newFixedThreadPool(
            SchemaThreads.MAX_THREADS,
            Thread.ofPlatform().name("jetstream-schema-", 1).daemon().factory());

    /** @param groupLoops how many there are beside the control loop */
    public NodeLoops(int groupLoops, LatencyRecorder turns) {
        for (int i = 0; i <= groupLoops; i++) {
            loops.add(new ThreadedGroupLoop(i == 0 ? "jetstream" : "jetstream-" + i, clock::now, turns::record));
        }
    }

    /** The control loop first. */
    public List<ThreadedGroupLoop> all() {
        return loops;
    }

    /** The time of all loops. */
    public NodeClock clock() {
        return clock;
    }

    public Executor pool() {
        return untilStopped(pool);
    }

    /** Runs work that waits for the object store. */
    public Executor remote() {
        return untilStopped(remote);
    }

    /** Compiles and checks schemas. */
    public Executor schemas() {
        return untilStopped(schemas);
    }

    private static Executor untilStopped(Executor executor) {
        return task -> {
            try {
                executor.execute(task);
            } catch (RejectedExecutionException stopped) {
                // The node has stopped, and no loop is left to take the result.
            }
        };
    }

    @Override
    public void close() {
        // An interrupt would close the file that a task is reading.
        pool.shutdown();
        remote.shutdown();
        schemas.shutdown();
        loops.forEach(ThreadedGroupLoop::close);
    }
}
