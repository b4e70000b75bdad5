package io.penstock.admin.backup.work;

import io.penstock.admin.support.AdminException;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Works on several items at a time. */
public record Workers(int threads, Progress progress) {
    /** Work on one item. */
    public interface Task<T> {
        void run(T item) throws IOException;
    }

    /** Runs a phase. After a failure no further item starts, and the first failure is thrown. */
    public <T> void each(String phase, Collection<T> items, Task<T> task) throws IOException {
        progress.phase(phase, items.size());
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        Callable<Void> worker = () -> {
            try {
                for (T item = waiting.poll(); item != null; item = waiting.poll()) {
                    task.run(item);
                    progress.step();
                }
                return null;
            } finally {
                waiting.clear();
            }
        };
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            for (Future<Void> result : pool.invokeAll(Collections.nCopies(threads, worker))) {
                result.get();
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                default -> throw new IllegalStateException(e);
            }
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
    }
}
