package io.penstock.admin.support;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits between attempts. */
public final class Pause {
    private Pause() {}

    public static void of(Duration length) {
        long end = System.nanoTime() + length.toNanos();
        for (long left = length.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.interrupted()) {
                throw AdminException.interrupted(new InterruptedException());
            }
        }
    }
}
