package io.penstock.broker.auth.login;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Checks an account's connections in slices, so that a large account does not delay others. For one thread. */
public final class Rechecks<T> {
    public static final int SLICE = 16;

    private final Consumer<T> check;
    private final BiConsumer<T, Runnable> onLoop;
    private final Executor later;
    private final Map<String, SequencedSet<T>> waiting = new HashMap<>();

    /**
     * @param onLoop runs a task once a connection's event loop has applied the result of its check
     * @param later runs the next slice on the same thread
     */
    public Rechecks(Consumer<T> check, BiConsumer<T, Runnable> onLoop, Executor later) {
        this.check = check;
        this.onLoop = onLoop;
        this.later = later;
    }

    /** Checks the first slice at once if the account has none waiting. A connection that already waits keeps its place. */
    public void add(String account, Collection<T> connections) {
        boolean idle = !waiting.containsKey(account);
        waiting.computeIfAbsent(account, _ -> new LinkedHashSet<>()).addAll(connections);
        if (idle) {
            runSlice(account);
        }
    }

    private void runSlice(String account) {
        SequencedSet<T> connections = waiting.get(account);
        List<T> slice = new ArrayList<>(SLICE);
        try {
            for (int i = 0; i < SLICE && !connections.isEmpty(); i++) {
                slice.add(connections.removeFirst());
                check.accept(slice.getLast());
            }
        } finally {
            if (connections.isEmpty()) {
                waiting.remove(account);
            } else {
                continueAfter(slice, account);
            }
        }
    }

    /** Closing takes longer than checking, so without this wait the event loops' queues would fill up. */
    private void continueAfter(List<T> slice, String account) {
        AtomicInteger left = new AtomicInteger(slice.size());
        Runnable applied = () -> {
            if (left.decrementAndGet() == 0) {
                later.execute(() -> runSlice(account));
            }
        };
        slice.forEach(connection -> onLoop.accept(connection, applied));
    }
}
