package io.penstock.broker.transport;

import io.penstock.broker.internal.ReadPause;
import java.util.Iterator;
import java.util.function.Consumer;

/** Works through a list of any length on an event loop, one turn at a time. The first turn is part of the call. */
public final class Turns {
    private Turns() {}

    /** For work that must be finished whatever happens to its connection. */
    public static <T> void each(LoopLane lane, Iterator<T> items, Consumer<T> action, Runnable done) {
        if (takeTurn(lane, items, action)) {
            done.run();
        } else {
            lane.queueReader(() -> each(lane, items, action, done));
        }
    }

    /** For a request: the connection's further input waits for it. If the connection closes, {@code done} never runs. */
    public static <T> void each(SocketConnection connection, Iterator<T> items, Consumer<T> action, Runnable done) {
        boolean finished = takeTurn(connection.lane, items, item -> {
            if (!connection.isClosing()) {
                action.accept(item);
            }
        });
        if (connection.isClosing()) {
            return;
        }
        if (finished) {
            done.run();
            return;
        }
        ReadPause pause = connection.pauseInput();
        connection.lane.queueReader(() -> {
            connection.inBurst(() -> each(connection, items, action, done));
            pause.resume();
        });
    }

    /** Returns whether no item is left. */
    private static <T> boolean takeTurn(LoopLane lane, Iterator<T> items, Consumer<T> action) {
        long start = System.nanoTime();
        while (items.hasNext()) {
            action.accept(items.next());
            if (lane.isTurnOver(start)) {
                break;
            }
        }
        return !items.hasNext();
    }
}
