package io.penstock.broker.auth.login;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** Logins that wait for their signatures to be checked. Accounts take turns. Thread-safe. */
public final class LoginQueue {
    static final int MAX_WAITING_PER_ACCOUNT = 10_000;
    static final int MAX_WAITING = 24_576;
    static final long MAX_WAITING_BYTES = 64L * 1024 * 1024;

    /**
     * Above this backlog an account's newest login goes first. Clients give up after about two seconds and try again, so a
     * long queue that is served in order answers only clients that have left.
     */
    static final int MAX_SERVED_IN_ORDER = 64;

    private record Waiting(long bytes, Runnable check, Runnable refuse) {}

    private final Executor threads;
    private final FairShares places = new FairShares(MAX_WAITING_PER_ACCOUNT);
    private final FairShares memory = new FairShares(MAX_WAITING_BYTES);

    /** The account whose turn is next comes first. Guarded by this. */
    private final LinkedHashMap<String, ArrayDeque<Waiting>> accounts = new LinkedHashMap<>();

    public LoginQueue(Executor threads) {
        this.threads = threads;
    }

    /**
     * Runs either {@code check} in the account's turn, or {@code refuse} if the account has too much waiting. A refusal
     * runs on the thread of the call that caused it, so that the connection is freed at once.
     */
    public void add(String account, long bytes, Runnable check, Runnable refuse) {
        Waiting dropped = enqueue(account, new Waiting(bytes, check, refuse));
        if (dropped == null) {
            threads.execute(() -> next().check.run());
        } else {
            dropped.refuse.run();
        }
    }

    private synchronized Waiting enqueue(String account, Waiting login) {
        ArrayDeque<Waiting> waiting = accounts.get(account);
        if (waiting == null) {
            // Account names are not verified yet, so invented ones must not lock a quiet account out.
            places.add(account, 1);
            memory.add(account, login.bytes);
            accounts.computeIfAbsent(account, _ -> new ArrayDeque<>(2)).add(login);
            return null;
        }
        if (!memory.tryTake(account, login.bytes, MAX_WAITING_BYTES)) {
            return login;
        }
        waiting.add(login);
        if (places.tryTake(account, 1, MAX_WAITING)) {
            return null;
        }
        Waiting dropped = waiting.removeFirst();
        memory.release(account, dropped.bytes);
        return dropped;
    }

    private synchronized Waiting next() {
        Map.Entry<String, ArrayDeque<Waiting>> turn = accounts.pollFirstEntry();
        ArrayDeque<Waiting> waiting = turn.getValue();
        Waiting login = waiting.size() > MAX_SERVED_IN_ORDER ? waiting.removeLast() : waiting.removeFirst();
        places.release(turn.getKey(), 1);
        memory.release(turn.getKey(), login.bytes);
        if (!waiting.isEmpty()) {
            accounts.put(turn.getKey(), waiting);
        }
        return login;
    }
}
