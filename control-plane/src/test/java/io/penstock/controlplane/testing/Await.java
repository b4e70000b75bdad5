package io.penstock.controlplane.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for a condition with a deadline. The pauses grow, because most conditions cost a request. */
public final class Await {
    private static final long MIN_PAUSE_NANOS = 20_000_000;
    private static final long MAX_PAUSE_NANOS = 250_000_000;

    private Await() {}

    /** The first non-null value, or an assertion error after `most`. */
    public static <T> T until(Duration most, Supplier<T> condition) {
        long deadline = System.nanoTime() + most.toNanos();
        long pause = MIN_PAUSE_NANOS;
        while (true) {
            T value = condition.get();
            if (value != null) {
                return value;
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError("did not happen within " + most);
            }
            LockSupport.parkNanos(pause);
            pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
        }
    }
}
