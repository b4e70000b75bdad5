package io.penstock.broker.client;

import io.penstock.broker.ConnectionSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Remembers the connections closed last. */
public final class ClosedLog {
    private final ArrayDeque<ConnectionSnapshot> entries = new ArrayDeque<>();

    public synchronized void add(ConnectionSnapshot closed, int max) {
        if (max <= 0) {
            return;
        }
        while (entries.size() >= max) {
            entries.removeFirst();
        }
        entries.addLast(closed);
    }

    public synchronized List<ConnectionSnapshot> all() {
        return new ArrayList<>(entries);
    }
}
