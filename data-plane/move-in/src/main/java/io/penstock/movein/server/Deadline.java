package io.penstock.movein.server;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The end of a wait, by the steady clock. */
public record Deadline(long nanos) {
    public static Deadline in(Duration time) {
        return new Deadline(System.nanoTime() + time.toNanos());
    }

    public boolean passed() {
        return System.nanoTime() - nanos >= 0;
    }

    /** Waits before the next attempt; false, at once, if the deadline has passed. */
    public boolean pause(Duration time) {
        if (passed()) {
            return false;
        }
        LockSupport.parkNanos(time.toNanos());
        return true;
    }
}
