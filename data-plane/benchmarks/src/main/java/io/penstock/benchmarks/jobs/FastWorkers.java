package io.penstock.benchmarks.jobs;

import io.penstock.benchmarks.client.ApiConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Workers that acknowledge at once, and pull as the clients' {@code consume} does: again after half of 500 jobs. */
final class FastWorkers {
    private static final int WORKERS = 4;
    private static final int BATCH = 500;
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private FastWorkers() {}

    /** Returns the jobs done in a second. */
    static double drain(JobQueue queue, int jobs) throws IOException, InterruptedException {
        CountDownLatch left = new CountDownLatch(jobs);
        List<ApiConnection> connections = new ArrayList<>();
        long begin = System.nanoTime();
        try {
            for (int i = 0; i < WORKERS; i++) {
                connections.add(queue.connect());
                consume(connections.getLast(), "worker." + i, left);
            }
            if (!left.await(LIMIT_NANOS, TimeUnit.NANOSECONDS)) {
                throw new IOException(left.getCount() + " jobs were not delivered");
            }
            return jobs * 1e9 / (System.nanoTime() - begin);
        } finally {
            for (ApiConnection connection : connections) {
                connection.close();
            }
        }
    }

    private static void consume(ApiConnection connection, String inbox, CountDownLatch left) throws IOException {
        AtomicInteger received = new AtomicInteger();
        connection.listen(inbox, (status, reply, _) -> {
            if (status == 0) {
                connection.send("PUB " + reply + " 0\r\n\r\n");
                if (received.incrementAndGet() % (BATCH / 2) == 0) {
                    connection.send(JobQueue.pull(inbox, BATCH / 2, LIMIT_NANOS));
                }
                left.countDown();
            }
        });
        connection.send(JobQueue.pull(inbox, BATCH, LIMIT_NANOS));
    }
}
