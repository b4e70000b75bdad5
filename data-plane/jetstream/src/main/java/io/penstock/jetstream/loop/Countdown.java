package io.penstock.jetstream.loop;

import java.util.concurrent.atomic.AtomicInteger;

/** Runs an action once all its parts are done, on the thread of the last one. Any thread. */
public final class Countdown {
    private final AtomicInteger left = new AtomicInteger(1);
    private final Runnable action;

    public Countdown(Runnable action) {
        this.action = action;
    }

    /** Adds a part; the answer is to be run once, when that part is done. */
    public Runnable part() {
        left.incrementAndGet();
        return this::done;
    }

    /** No more parts are added. */
    public void start() {
        done();
    }

    private void done() {
        if (left.decrementAndGet() == 0) {
            action.run();
        }
    }
}
