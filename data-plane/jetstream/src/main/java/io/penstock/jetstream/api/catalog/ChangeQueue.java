package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.host.HostedAccount;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs the changes of an account's streams one at a time, so that each is checked against the outcome of the one before.
 * The account's further requests wait meanwhile in their own queue, which bounds this one. Owned by the control loop.
 */
final class ChangeQueue {
    private final Map<String, ArrayDeque<Runnable>> waiting = new HashMap<>();

    /** Runs a change when those before it are done. It must call {@link #done}. */
    void add(HostedAccount account, Runnable change) {
        ArrayDeque<Runnable> queue = waiting.get(account.name());
        if (queue == null) {
            waiting.put(account.name(), new ArrayDeque<>());
            account.requests().pause();
            change.run();
        } else {
            queue.add(change);
        }
    }

    void done(HostedAccount account) {
        Runnable next = waiting.get(account.name()).poll();
        if (next == null) {
            waiting.remove(account.name());
            account.requests().resume();
        } else {
            account.host().execute(next);
        }
    }
}
