package io.penstock.broker.testing;

import io.penstock.broker.InterestListener;
import io.penstock.broker.Subscription;
import io.penstock.broker.transport.SocketConnection;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the subscriptions that come or go in one turn of their loop. It makes each take a twentieth of a turn or more. */
public final class TestingTurns implements InterestListener {
    /** What two turns hold: a request's first turn may follow the input before it. */
    public static final int MOST_IN_A_TURN = 42;

    private static final long EACH_NANOS = 50_000;

    private final AtomicInteger total = new AtomicInteger();
    private final AtomicInteger inTurn = new AtomicInteger();
    private final AtomicInteger most = new AtomicInteger();

    @Override
    public void subscribed(Subscription subscription) {
        if (subscription.connection() instanceof SocketConnection connection && connection.lane.loop.inEventLoop()) {
            int count = inTurn.incrementAndGet();
            if (count == 1) {
                connection.lane.nextTurn(() -> inTurn.set(0));
            }
            most.accumulateAndGet(count, Math::max);
            for (long start = System.nanoTime(); System.nanoTime() - start < EACH_NANOS; ) {
                Thread.onSpinWait();
            }
            total.incrementAndGet();
        }
    }

    @Override
    public void unsubscribed(Subscription subscription) {
        subscribed(subscription);
    }

    /** Waits for so many changes, and returns the most that one turn had. */
    public int mostAfter(int changes) {
        TestingSide.await(changes + " changes of subscriptions", () -> total.get() >= changes);
        return most.get();
    }
}
