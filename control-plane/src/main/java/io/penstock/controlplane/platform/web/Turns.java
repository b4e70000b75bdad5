package io.penstock.controlplane.platform.web;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Bounds the work that runs at a time, for each organisation and in all. Callers wait in order. Thread-safe. */
public final class Turns {
    private final int perOrganization;
    private final int maxCallers;
    private final Semaphore shared;
    private final Duration longestWait;
    private final Map<String, Line> lines = new ConcurrentHashMap<>();

    private record Line(Semaphore permits, int callers) {}

    /** @param maxCallers how many of one organisation may run or wait */
    public Turns(int perOrganization, int inAll, int maxCallers, Duration longestWait) {
        this.perOrganization = perOrganization;
        this.maxCallers = maxCallers;
        this.shared = new Semaphore(inAll, true);
        this.longestWait = longestWait;
    }

    /** Answers 503 when the turn does not come in time. */
    public <T> T take(String orgId, Supplier<T> work) {
        long deadline = System.nanoTime() + longestWait.toNanos();
        Line own = lines.compute(
                orgId,
                (_, line) -> line == null
                        ? new Line(new Semaphore(perOrganization, true), 1)
                        : new Line(line.permits(), line.callers() + 1));
        try {
            if (own.callers() > maxCallers) {
                throw busy();
            }
            return holding(own.permits(), deadline, () -> holding(shared, deadline, work));
        } finally {
            lines.compute(
                    orgId, (_, line) -> line.callers() == 1 ? null : new Line(line.permits(), line.callers() - 1));
        }
    }

    private static <T> T holding(Semaphore permits, long deadline, Supplier<T> work) {
        try {
            if (!permits.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw busy();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw busy();
        }
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }

    public static ProblemException busy() {
        return ProblemException.of(
                        ErrorCode.UNAVAILABLE,
                        "The service is busy with other calls of this kind. Try again in a moment.")
                .header("Retry-After", "1");
    }
}
