package io.penstock.benchmarks.sizes;

import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Publishes 10 MB a second without waiting for acknowledgements, and counts them. */
final class SteadyWriter implements AutoCloseable {
    static final double BYTES_PER_SECOND = 10e6;

    private final ApiConnection connection;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong stored = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private final Thread thread;
    private volatile boolean stopped;

    SteadyWriter(ApiConnection connection, String subject, int size) {
        this.connection = connection;
        this.thread = Thread.ofPlatform().daemon().start(() -> write(subject, size));
    }

    private void write(String subject, int size) {
        long begin = System.nanoTime();
        try {
            while (!stopped) {
                long now = System.nanoTime();
                if (sent.get() * size > (now - begin) / 1e9 * BYTES_PER_SECOND) {
                    LockSupport.parkNanos(10_000_000L);
                    continue;
                }
                sent.incrementAndGet();
                connection.request(subject, Session.randomBytes(size), (status, body) -> {
                    longestNanos.accumulateAndGet(System.nanoTime() - now, Math::max);
                    (RequestLoad.problem(status, body).isEmpty() ? stored : refused).incrementAndGet();
                });
            }
        } catch (IOException _) {
            refused.incrementAndGet();
        }
    }

    /** Stops, waits up to ten seconds for the last answers, and returns the number of stored messages. */
    long finish() throws InterruptedException {
        stopped = true;
        thread.join(Duration.ofSeconds(10));
        for (int i = 0; i < 100 && stored.get() + refused.get() < sent.get(); i++) {
            LockSupport.parkNanos(100_000_000L);
        }
        return stored.get();
    }

    @Override
    public String toString() {
        return "the writer waited up to %,d ms; of %,d publishes %,d were refused and %,d not answered"
                .formatted(
                        longestNanos.get() / 1_000_000,
                        sent.get(),
                        refused.get(),
                        sent.get() - stored.get() - refused.get());
    }

    @Override
    public void close() throws IOException {
        stopped = true;
        connection.close();
    }
}
