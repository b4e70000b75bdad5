package io.penstock.broker.auth.login;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Checks an account's connections in slices, so that a large account does not delay others. For one thread. */
public final class Rechecks<T> {
    static final int SLICE = 32;

    private final Consumer<T> check;
    private final Executor later;
    private final Map<String, SequencedSet<T>> waiting = new HashMap<>();

    /** @param later runs the next slice on the same thread */
    public Rechecks(Consumer<T> check, Executor later) {
        this.check = check;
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
        try {
            for (int i = 0; i < SLICE && !connections.isEmpty(); i++) {
                check.accept(connections.removeFirst());
            }
        } finally {
            if (connections.isEmpty()) {
                waiting.remove(account);
            } else {
                later.execute(() -> runSlice(account));
            }
        }
    }
}
