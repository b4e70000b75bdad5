package io.penstock.jetstream.cluster.membership;

import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.loop.Slices;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Has the server load accounts that are in use elsewhere in the cluster, since any of their streams may come to be led
 * here. Owned by the control loop.
 */
public final class AccountLoader {
    private final GroupHost control;
    private final Consumer<String> load;

    /** Accounts with streams that were asked for since the last retry. */
    private final Set<String> requested = new HashSet<>();

    public AccountLoader(GroupHost control, Consumer<String> load) {
        this.control = control;
        this.load = load;
    }

    /** An account has a stream in the cluster. */
    public void require(String account) {
        if (control.enabled(account) == null && requested.add(account)) {
            load.accept(account);
        }
    }

    /** Asks again for the accounts with streams that are still missing. */
    public void retry(MetaState state) {
        requested.clear();
        Slices.forEach(control.loop(), state.accounts().iterator(), this::require, () -> {});
    }

    /** These accounts are in use on another node. */
    void usedElsewhere(List<String> accounts) {
        Consumer<String> loadIfMissing = account -> {
            if (control.enabled(account) == null) {
                load.accept(account);
            }
        };
        Slices.forEach(control.loop(), accounts.iterator(), loadIfMissing, () -> {});
    }
}
