package io.penstock.broker.cluster;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Matches the PONGs of an open route to its PINGs. On the route's loop. */
final class RoutePings {
    private record Waiter(long ping, CompletableFuture<Void> answered) {}

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>(0);
    private long sent;
    private long answered;

    void sending(byte[] line) {
        if (Arrays.equals(line, RouteSession.PING)) {
            sent++;
        }
    }

    /** Completes when the next PING is answered, or the route closes. */
    CompletableFuture<Void> next() {
        Waiter waiter = new Waiter(sent + 1, new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.answered;
    }

    void pong() {
        answered = Math.min(sent, answered + 1);
        completeUpTo(answered);
    }

    void close() {
        completeUpTo(Long.MAX_VALUE);
    }

    private void completeUpTo(long ping) {
        while (!waiters.isEmpty() && waiters.element().ping <= ping) {
            waiters.remove().answered.complete(null);
        }
    }
}
