package io.penstock.jetstream.archive;

import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.state.StreamMachine;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/** Limits and counts the archivers' jobs on a node. Accounts take turns. Thread-safe. */
public final class ArchiveJobs {
    static final int MAX_JOBS = 8;
    static final int MAX_JOBS_PER_ACCOUNT = 4;

    /** A stream's contribution to the gauges. */
    record Health(boolean failing, long eraseSeconds) {
        static final Health GOOD = new Health(false, 0);
    }

    final LongAdder uploadedBytes = new LongAdder();
    final LongAdder rewrites = new LongAdder();
    final LongAdder deletedObjects = new LongAdder();
    final LongAdder failures = new LongAdder();

    private final Map<StreamMachine, Health> unhealthy = new ConcurrentHashMap<>();

    /** The account whose turn is next comes first. A stream queues only a few jobs. Guarded by this, as all below. */
    private final LinkedHashMap<String, ArrayDeque<Runnable>> waiting = new LinkedHashMap<>();

    private final Map<String, Integer> running = new HashMap<>();
    private int total;

    /**
     * Queues a job.
     *
     * @param prepare runs on the loop when the job's turn comes, and returns the blocking work
     * @param done runs on the loop with the result, or with what either step threw
     */
    <T> void run(String account, LoopContext context, Callable<Callable<T>> prepare, BiConsumer<T, Throwable> done) {
        BiConsumer<T, RuntimeException> finish = (result, failure) -> {
            release(account);
            done.accept(result, failure == null ? null : failure.getCause());
        };
        Runnable start = () -> {
            try {
                Callable<T> work = call(prepare);
                context.remote(() -> call(work), finish);
            } catch (CompletionException e) {
                finish.accept(null, e);
            }
        };
        acquire(account, () -> context.loop().execute(start));
    }

    private static <T> T call(Callable<T> step) {
        try {
            return step.call();
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    synchronized void acquire(String account, Runnable granted) {
        waiting.computeIfAbsent(account, _ -> new ArrayDeque<>()).add(granted);
        grantNext();
    }

    synchronized void release(String account) {
        total--;
        running.compute(account, (_, jobs) -> jobs == 1 ? null : Integer.valueOf(jobs - 1));
        grantNext();
    }

    private void grantNext() {
        String account = waiting.keySet().stream()
                .filter(name -> running.getOrDefault(name, 0) < MAX_JOBS_PER_ACCOUNT)
                .findFirst()
                .orElse(null);
        if (account == null || total == MAX_JOBS) {
            return;
        }
        ArrayDeque<Runnable> queue = waiting.remove(account);
        Runnable granted = queue.remove();
        if (!queue.isEmpty()) {
            waiting.put(account, queue);
        }
        total++;
        running.merge(account, 1, Integer::sum);
        granted.run();
    }

    void report(StreamMachine stream, Health health) {
        if (health.equals(Health.GOOD)) {
            unhealthy.remove(stream);
        } else {
            unhealthy.put(stream, health);
        }
    }

    public ArchiverFigures figures() {
        return new ArchiverFigures(
                uploadedBytes.sum(),
                rewrites.sum(),
                deletedObjects.sum(),
                failures.sum(),
                unhealthy.values().stream().filter(Health::failing).count(),
                unhealthy.values().stream()
                        .mapToLong(Health::eraseSeconds)
                        .max()
                        .orElse(0));
    }
}
