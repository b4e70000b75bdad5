package io.penstock.connectors.runner;

import java.time.Duration;
import java.time.Instant;

/** A thread that is interrupted if it is slow to stop. Used by the runner's main thread. */
final class SupervisedThread {
    static final Duration INTERRUPT_AFTER = Duration.ofSeconds(5);
    static final Duration MAX_STOP_TIME = Duration.ofSeconds(30);

    private final Thread thread;
    private Instant stopRequestedAt;
    private boolean interrupted;

    SupervisedThread(String name, Runnable work) {
        thread = Thread.ofPlatform().daemon().name(name).start(work);
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    boolean isStopping() {
        return stopRequestedAt != null;
    }

    /**
     * Call repeatedly once the work is no longer wanted. Returns whether the thread has ended.
     *
     * @throws IllegalStateException if it does not end, since only the end of the process can stop it then
     */
    boolean stop(Instant now) {
        if (stopRequestedAt == null) {
            stopRequestedAt = now;
        }
        if (!thread.isAlive()) {
            return true;
        }
        if (!interrupted && !now.isBefore(stopRequestedAt.plus(INTERRUPT_AFTER))) {
            interrupted = true;
            thread.interrupt();
        } else if (!now.isBefore(stopRequestedAt.plus(MAX_STOP_TIME))) {
            throw new IllegalStateException(thread.getName() + " does not stop");
        }
        return false;
    }
}
