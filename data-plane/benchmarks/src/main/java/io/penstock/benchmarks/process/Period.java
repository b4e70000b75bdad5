package io.penstock.benchmarks.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A period of fixed length in which another process measures or warms up. Conditions are polled with a deadline instead. */
public final class Period {
    private Period() {}

    public static void elapse(Duration length) throws InterruptedException {
        long end = System.nanoTime() + length.toNanos();
        for (long left = length.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
