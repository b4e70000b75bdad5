package io.penstock.benchmarks.standby;

import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Publishes numbered jobs with ids at a steady rate, and works them off from a push consumer. */
final class Jobs {
    static final int BYTES = 1_024;
    private static final long TICK_NANOS = 10_000_000L;

    private final Set<Long> stored = ConcurrentHashMap.newKeySet();
    private final Set<Long> delivered = ConcurrentHashMap.newKeySet();
    private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();
    private final AtomicLong repeated = new AtomicLong();
    private final AtomicLong storedAt = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPause = new AtomicLong();
    private volatile ApiConnection connection;
    private Thread publisher;

    /** Works on this connection from now on. */
    void use(ApiConnection next) throws IOException {
        next.listen("work", (status, reply, body) -> {
            if (status == 0) {
                long job = body.getLong();
                delivered.add(job);
                repeated.addAndGet(confirmed.contains(job) ? 1 : 0);
                next.request(reply, new byte[0], (refusal, answer) -> {
                    if (refusal == 0 && answer != null) {
                        confirmed.add(job);
                    }
                });
            }
        });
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

    private void publish(long job) {
        try {
            connection.request(
                    "s.job",
                    "Nats-Msg-Id: " + job,
                    ByteBuffer.allocate(BYTES).putLong(job).array(),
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

    long undelivered() {
        return stored.stream().filter(job -> !delivered.contains(job)).count();
    }

    /** Deliveries of a job whose ack was confirmed. */
    long repeated() {
        return repeated.get();
    }
}
