package io.penstock.broker.auth.login;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** Logins that wait for their signatures to be checked. Accounts take turns. Thread-safe. */
public final class LoginQueue {
    static final int MAX_WAITING_PER_ACCOUNT = 10_000;

    /**
     * Above this backlog an account's newest login goes first. Clients give up after about two seconds and try again, so a
     * long queue that is served in order answers only clients that have left.
     */
    static final int MAX_SERVED_IN_ORDER = 64;

    private record Waiting(Runnable check, Runnable refuse) {}

    private final Executor threads;

    /** The account whose turn is next comes first. Guarded by this. */
    private final LinkedHashMap<String, ArrayDeque<Waiting>> accounts = new LinkedHashMap<>();

    public LoginQueue(Executor threads) {
        this.threads = threads;
    }

    /** Runs either {@code check} in the account's turn, or {@code refuse} if too many later logins push this one out. */
    public void add(String account, Runnable check, Runnable refuse) {
        Waiting dropped = enqueue(account, new Waiting(check, refuse));
        threads.execute(dropped == null ? () -> next().check.run() : dropped.refuse);
    }

    private synchronized Waiting enqueue(String account, Waiting login) {
        ArrayDeque<Waiting> waiting = accounts.computeIfAbsent(account, _ -> new ArrayDeque<>(2));
        waiting.add(login);
        return waiting.size() > MAX_WAITING_PER_ACCOUNT ? waiting.removeFirst() : null;
    }

    private synchronized Waiting next() {
        Map.Entry<String, ArrayDeque<Waiting>> turn = accounts.pollFirstEntry();
        ArrayDeque<Waiting> waiting = turn.getValue();
        Waiting login = waiting.size() > MAX_SERVED_IN_ORDER ? waiting.removeLast() : waiting.removeFirst();
        if (!waiting.isEmpty()) {
            accounts.put(turn.getKey(), waiting);
        }
        return login;
    }
}
