package io.penstock.broker.auth.login;

import java.util.HashMap;
import java.util.Map;

/**
 * Divides a node's capacity for waiting logins. An account may hold at most as much as it leaves free, so one account
 * gets half, and several busy accounts still leave room for a quiet one. Thread-safe.
 */
public final class FairShares {
    private final long maxPerAccount;
    private final Map<String, Long> held = new HashMap<>();
    private long total;

    public FairShares(long maxPerAccount) {
        this.maxPerAccount = maxPerAccount;
    }

    public synchronized boolean tryTake(String account, long amount, long capacity) {
        long after = held.getOrDefault(account, 0L) + amount;
        if (after > maxPerAccount || after > capacity - total - amount) {
            return false;
        }
        add(account, amount);
        return true;
    }

    public synchronized void release(String account, long amount) {
        add(account, -amount);
    }

    /** Takes the amount whether or not there is room. */
    synchronized void add(String account, long amount) {
        total += amount;
        if (held.merge(account, amount, Long::sum) == 0) {
            held.remove(account);
        }
    }
}
