package io.penstock.jetstream.backup;

import io.penstock.jetstream.account.AccountContext;
import java.util.HashMap;
import java.util.Map;

/** How many backups and restores are under way on a node, each of which has a thread. Any thread. */
public final class Sessions {
    private static final int OF_NODE = 32;
    private static final int OF_ACCOUNT = 8;

    private final Map<String, Integer> byAccount = new HashMap<>();
    private int all;

    /**
     * Takes a place; false when there is none.
     *
     * @param management whether the service asks. It has as many places again, so tenants cannot keep its backups out
     */
    synchronized boolean enter(AccountContext account, boolean management) {
        int shares = management ? 2 : 1;
        if (all >= shares * OF_NODE || byAccount.getOrDefault(account.name(), 0) >= shares * OF_ACCOUNT) {
            return false;
        }
        all++;
        byAccount.merge(account.name(), 1, Integer::sum);
        return true;
    }

    synchronized void leave(AccountContext account) {
        all--;
        byAccount.computeIfPresent(account.name(), (name, count) -> count == 1 ? null : count - 1);
    }

    static String tooMany() {
        return "too many backups and restores at a time: " + OF_ACCOUNT + " of an account, " + OF_NODE
                + " of a node; try again when one has ended";
    }
}
