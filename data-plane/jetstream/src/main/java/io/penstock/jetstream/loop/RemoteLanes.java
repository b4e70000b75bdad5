package io.penstock.jetstream.loop;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.Executor;

/** Bounds a node's concurrent reads from the object store, and serves accounts round-robin. Thread-safe. */
public final class RemoteLanes {
    static final int MAX_NODE_READS = 32;
    static final int MAX_ACCOUNT_READS = 8;

    private static final class Lane {
        private final String account;
        private final LinkedHashSet<Runnable> waiting = new LinkedHashSet<>();
        private int running;

        Lane(String account) {
            this.account = account;
        }
    }

    private final Executor threads;
    private final Map<String, Lane> lanes = new HashMap<>();

    /** Lanes that may start a read, the next one first. */
    private final LinkedHashSet<Lane> ready = new LinkedHashSet<>();

    private int running;

    /** @param threads gives each task a thread that may block */
    public RemoteLanes(Executor threads) {
        this.threads = threads;
    }

    Executor threads() {
        return threads;
    }

    /** Queues a read. Each reader has at most one, which bounds the queue. */
    synchronized void submit(String account, Runnable read) {
        Lane lane = lanes.computeIfAbsent(account, Lane::new);
        lane.waiting.add(read);
        update(lane);
        startReady();
    }

    /** Drops a read unless it has started. */
    synchronized void cancel(String account, Runnable read) {
        Lane lane = lanes.get(account);
        if (lane != null && lane.waiting.remove(read)) {
            update(lane);
        }
    }

    private synchronized void finished(Lane lane) {
        running--;
        lane.running--;
        update(lane);
        startReady();
    }

    private void update(Lane lane) {
        if (!lane.waiting.isEmpty() && lane.running < MAX_ACCOUNT_READS) {
            ready.add(lane);
        } else {
            ready.remove(lane);
        }
        if (lane.waiting.isEmpty() && lane.running == 0) {
            lanes.remove(lane.account);
        }
    }

    private void startReady() {
        while (running < MAX_NODE_READS && !ready.isEmpty()) {
            Lane lane = ready.removeFirst();
            Runnable read = lane.waiting.removeFirst();
            running++;
            lane.running++;
            update(lane);
            threads.execute(() -> {
                try {
                    read.run();
                } finally {
                    finished(lane);
                }
            });
        }
    }
}
