package io.penstock.broker.mqtt;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.transport.SocketConnection;
import io.penstock.broker.transport.Turns;
import java.time.Duration;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Brings callbacks from other threads to a connection's loop, in order. Those that arrive together share one flush, and
 * none runs after the connection has closed.
 */
final class SessionEvents implements Executor {
    private static final int MAX_PER_TURN = 256;

    private final SocketConnection connection;
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Lists that are being worked through. On the loop. */
    private int holds;

    SessionEvents(SocketConnection connection) {
        this.connection = connection;
    }

    @Override
    public void execute(Runnable event) {
        if (connection.isClosing() || connection.lane.loop.isShuttingDown()) {
            return;
        }
        events.add(event);
        if (scheduled.compareAndSet(false, true)) {
            connection.lane.loop.execute(this::drain);
        }
    }

    <T> Consumer<T> callback(Consumer<T> onLoop) {
        return value -> execute(() -> onLoop.accept(value));
    }

    ScheduledFuture<?> after(Duration delay, Runnable event) {
        return connection.lane.loop.schedule(() -> execute(event), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Works through a list in turns. Events wait meanwhile, so no stored message meets half of the subscriptions. */
    <T> void inTurns(Iterator<T> items, Consumer<T> action, Runnable done) {
        holds++;
        Turns.each(connection, items, action, () -> {
            holds--;
            done.run();
            drainLater();
        });
    }

    private void drain() {
        connection.inBurst(() -> {
            for (int i = 0; i < MAX_PER_TURN && holds == 0 && !events.isEmpty() && !connection.isClosing(); i++) {
                events.remove().run();
            }
            connection.input().settleMemory();
        });
        scheduled.set(false);
        drainLater();
    }

    private void drainLater() {
        if (connection.isClosing()) {
            events.clear();
        } else if (holds == 0 && !events.isEmpty() && scheduled.compareAndSet(false, true)) {
            connection.lane.nextTurn(this::drain);
        }
    }
}
