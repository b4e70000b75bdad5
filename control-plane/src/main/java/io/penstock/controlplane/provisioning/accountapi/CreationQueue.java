package io.penstock.controlplane.provisioning.accountapi;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs a project's concurrent account creations in turn. They all need the organisation's lock, and a call that waits for it in the
 * database holds a connection and fails at the lock timeout. Thread-safe.
 */
@ApplicationScoped
class CreationQueue {
    /** After this time a call leaves the queue, and the database decides. */
    private static final long MAX_WAIT_SECONDS = 30;

    private final Map<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    <T> T run(String project, Supplier<T> creation) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> earlier = last.put(project, done);
        try {
            if (earlier != null) {
                earlier.completeOnTimeout(null, MAX_WAIT_SECONDS, TimeUnit.SECONDS)
                        .join();
            }
            return creation.get();
        } finally {
            last.remove(project, done);
            done.complete(null);
        }
    }
}
