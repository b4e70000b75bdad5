package io.penstock.jetstream.group;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Whether a group's subscriptions are suspended because this node hangs. It works without the group's loop. Thread-safe. */
public final class Withdrawal {
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private volatile boolean active;

    public boolean isActive() {
        return active;
    }

    /** One thread at a time. The listeners run on it. */
    public void set(boolean withdrawn) {
        if (active != withdrawn) {
            active = withdrawn;
            listeners.forEach(Runnable::run);
        }
    }

    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    public void removeListener(Runnable listener) {
        listeners.remove(listener);
    }
}
