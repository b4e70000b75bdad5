package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.OnLoop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs the changes of an account's streams one at a time, so that each is checked against the outcome of the one before.
 * Owned by the control loop.
 */
public final class ChangeQueue {
    private final Map<String, ArrayDeque<Runnable>> waiting = new HashMap<>();
    private final InFlight inFlight;

    /** @param maxChanges with so many changes under way or waiting, no further request of the account is read */
    public ChangeQueue(int maxChanges) {
        this.inFlight = new InFlight(maxChanges);
    }

    /** Runs a change when those before it are done. It must call {@link #done}. */
    public void add(HostedAccount account, Runnable change) {
        assert OnLoop.check(account.host().loop());
        inFlight.begin(account);
        ArrayDeque<Runnable> queue = waiting.get(account.name());
        if (queue == null) {
            waiting.put(account.name(), new ArrayDeque<>());
            change.run();
        } else {
            queue.add(change);
        }
    }

    public void done(HostedAccount account) {
        assert OnLoop.check(account.host().loop());
        Runnable next = waiting.get(account.name()).poll();
        if (next == null) {
            waiting.remove(account.name());
        } else {
            account.host().execute(next);
        }
        inFlight.end(account);
    }
}
