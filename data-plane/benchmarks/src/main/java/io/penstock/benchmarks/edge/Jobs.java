package io.penstock.benchmarks.edge;

import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Publishes numbered jobs with ids at a steady rate, to each of the {@link Workers} in turn. */
final class Jobs {
    static final int BYTES = 1_024;
    private static final long TICK_NANOS = 10_000_000L;

    private final Set<String> stored = ConcurrentHashMap.newKeySet();
    private final AtomicLong storedAt = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPause = new AtomicLong();
    private volatile ApiConnection connection;
    private Thread publisher;

    /** Publishes on this connection from now on. */
    void use(ApiConnection next) {
        connection = next;
    }

    void start(int perSecond) {
        long began = System.nanoTime();
        publisher = Thread.ofPlatform().daemon().start(() -> {
            for (long sent = 0; !Thread.interrupted(); LockSupport.parkNanos(TICK_NANOS)) {
                while (sent < (System.nanoTime() - began) * perSecond / 1_000_000_000L) {
                    publish(began + sent++);
                }
            }
        });
    }

    private void publish(long number) {
        String job = Long.toString(number);
        try {
            connection.request(
                    "S." + Workers.NAMES.get(Math.floorMod(number, Workers.NAMES.size())),
                    "Nats-Msg-Id: " + job,
                    (job + " ".repeat(BYTES - job.length())).getBytes(StandardCharsets.US_ASCII),
                    (status, answer) -> {
                        if (RequestLoad.problem(status, answer).isEmpty()) {
                            stored.add(job);
                            long now = System.nanoTime();
                            longestPause.accumulateAndGet(now - storedAt.getAndSet(now), Math::max);
                        }
                    });
        } catch (IOException _) {
            // The server is restarting. Only acknowledged jobs count.
        }
    }

    void stop() throws InterruptedException {
        publisher.interrupt();
        publisher.join();
    }

    /** The longest time between two acknowledged publishes since the last call. */
    double takePauseSeconds() {
        return longestPause.getAndSet(0) / 1e9;
    }

    int stored() {
        return stored.size();
    }

    long lost(Workers workers) {
        return workers.undelivered(stored);
    }
}
