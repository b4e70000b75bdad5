package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.host.HostedAccount;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds how many requests of one kind an account has under way. At the bound, its further requests wait in its request
 * queue, which has a bound of its own. Owned by the control loop.
 */
public final class InFlight {
    private final int most;
    private final Map<String, Integer> counts = new HashMap<>();

    public InFlight(int most) {
        this.most = most;
    }

    public void begin(HostedAccount account) {
        if (counts.merge(account.name(), 1, Integer::sum) == most) {
            account.requests().pause();
        }
    }

    public void end(HostedAccount account) {
        if (counts.get(account.name()) == most) {
            account.requests().resume();
        }
        counts.compute(account.name(), (name, count) -> count == 1 ? null : count - 1);
    }
}
