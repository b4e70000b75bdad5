package io.penstock.benchmarks.jobs;

import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.Latencies;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.process.Period;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Twenty workers with jobs of 100 ms, and 2,000 small customers who together send ten jobs a second. */
final class Customers implements AutoCloseable {
    /** Customers from this number on are importers. */
    static final int SMALL = 2_000;

    private static final int WORKERS = 20;
    private static final Duration JOB = Duration.ofMillis(100);
    private static final Duration BETWEEN_SMALL_JOBS = Duration.ofMillis(100);

    /**
     * @param waits from the publish of a small job to its start; one that has not started counts with its age
     * @param imported the importers' jobs that succeeded
     * @param mostRunning the most jobs of one customer that workers ran at a time
     */
    record Tally(Latencies waits, long imported, int mostRunning) {}

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<Void>> tasks = new ArrayList<>();
    private volatile boolean closed;

    /** Guarded by this, as all below. */
    private final Map<Integer, Integer> running = new HashMap<>();

    private final Set<Job> unstarted = new HashSet<>();
    private Latencies waits = new Latencies();
    private long imported;
    private int mostRunning;
    private String refusal = "";

    Customers(JobQueue queue) {
        for (int i = 0; i < WORKERS; i++) {
            int number = i;
            start(() -> work(queue, number));
        }
        start(() -> sendSmallJobs(queue));
    }

    private void start(Callable<Void> task) {
        tasks.add(threads.submit(task));
    }

    private Void work(JobQueue queue, int number) throws IOException, InterruptedException {
        try (Puller puller = new Puller(queue, number)) {
            while (!closed) {
                Optional<Puller.Delivery> next = puller.next();
                if (next.isPresent()) {
                    Job job = next.get().job();
                    boolean succeeds = next.get().attempt() > job.failures();
                    started(job);
                    Period.elapse(JOB);
                    ended(job, succeeds);
                    puller.answer(next.get(), succeeds ? "+ACK" : "-NAK");
                }
            }
        }
        return null;
    }

    private Void sendSmallJobs(JobQueue queue) throws IOException, InterruptedException {
        Random random = new Random(1);
        try (ApiConnection connection = queue.connect()) {
            while (!closed) {
                Job job = new Job(random.nextInt(SMALL), 0, System.nanoTime());
                sent(job);
                connection.request(job.subject(), job.bytes(), (status, body) -> {
                    if (!closed) {
                        answered(RequestLoad.problem(status, body));
                    }
                });
                Period.elapse(BETWEEN_SMALL_JOBS);
            }
        }
        return null;
    }

    private synchronized void sent(Job job) {
        unstarted.add(job);
    }

    private synchronized void answered(String problem) {
        refusal = refusal.isEmpty() ? problem : refusal;
    }

    private synchronized void started(Job job) {
        mostRunning = Math.max(mostRunning, running.merge(job.customer(), 1, Integer::sum));
        if (unstarted.remove(job)) {
            waits.add(System.nanoTime() - job.sentNanos());
        }
    }

    private synchronized void ended(Job job, boolean succeeded) {
        running.merge(job.customer(), -1, Integer::sum);
        imported += succeeded && job.customer() >= SMALL ? 1 : 0;
    }

    /** The figures since the last call. */
    synchronized Tally take() throws IOException {
        if (!refusal.isEmpty()) {
            throw new IOException("a small job was refused: " + refusal);
        }
        unstarted.forEach(job -> waits.add(System.nanoTime() - job.sentNanos()));
        Tally tally = new Tally(waits, imported, mostRunning);
        waits = new Latencies();
        imported = 0;
        mostRunning = 0;
        return tally;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        threads.close();
        for (Future<Void> task : tasks) {
            if (task.state() == Future.State.FAILED) {
                throw new IOException(task.exceptionNow());
            }
        }
    }
}
