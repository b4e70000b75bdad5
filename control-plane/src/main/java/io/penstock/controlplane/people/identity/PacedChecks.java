package io.penstock.controlplane.people.identity;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Bounds what checks of sessions cost the identity provider and the caller. Each person has a budget of checks, and the
 * calls of a session share the one under way. A check that its callers stopped waiting for still runs to its end.
 * Thread-safe.
 */
final class PacedChecks {
    static final int BURST = 40;
    /** After a burst, a person gets one check in this time. */
    static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Duration IDLE = Duration.ofMinutes(5);
    private static final CompletableFuture<Boolean> UNCHECKED = CompletableFuture.completedFuture(true);

    private final Map<String, Person> people = new ConcurrentHashMap<>();
    private final Executor threads;
    private final LongSupplier nanos;
    private final Duration patience;

    PacedChecks(Executor threads, LongSupplier nanos, Duration patience) {
        this.threads = threads;
        this.nanos = nanos;
        this.patience = patience;
    }

    /** False only if {@code check}, or the one under way for this session, says so in time. */
    boolean holds(String person, String session, BooleanSupplier check) {
        return people.computeIfAbsent(person, _ -> new Person())
                .ask(session, check)
                .join();
    }

    void forgetIdle() {
        people.values().removeIf(Person::isIdle);
    }

    /** One person's budget, and the checks under way by session. */
    private final class Person {
        private final Map<String, CompletableFuture<Boolean>> running = new HashMap<>();
        /** When the budget is full again. */
        private long fullAt = nanos.getAsLong();
        /** Whether the last check took too long. Calls do not wait until one is quick again. */
        private boolean slow;

        synchronized CompletableFuture<Boolean> ask(String session, BooleanSupplier check) {
            if (!running.containsKey(session) && spend()) {
                start(session, check);
            }
            return slow ? UNCHECKED : running.getOrDefault(session, UNCHECKED);
        }

        private boolean spend() {
            long now = nanos.getAsLong();
            long owed = Math.max(fullAt - now, 0) + INTERVAL.toNanos();
            if (owed > BURST * INTERVAL.toNanos()) {
                return false;
            }
            fullAt = now + owed;
            return true;
        }

        private void start(String session, BooleanSupplier check) {
            CompletableFuture<Boolean> answer =
                    new CompletableFuture<Boolean>().completeOnTimeout(true, patience.toNanos(), TimeUnit.NANOSECONDS);
            running.put(session, answer);
            threads.execute(() -> {
                boolean holds = true;
                try {
                    holds = check.getAsBoolean();
                } finally {
                    finish(session, answer, holds);
                }
            });
        }

        private synchronized void finish(String session, CompletableFuture<Boolean> answer, boolean holds) {
            running.remove(session);
            slow = !answer.complete(holds);
        }

        synchronized boolean isIdle() {
            return nanos.getAsLong() - fullAt > IDLE.toNanos();
        }
    }
}
