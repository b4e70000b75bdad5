package io.penstock.broker.callout;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Runs the tasks of accounts in turns, so a task waits for at most one task of each other account. Thread-safe. */
public final class AccountQueues {
    private final Executor threads;

    /** The accounts with tasks, in the order of their turns. Guarded by this. */
    private final LinkedHashMap<String, Queue<Runnable>> waiting = new LinkedHashMap<>();

    public AccountQueues(Executor threads) {
        this.threads = threads;
    }

    public void execute(String account, Runnable task) {
        synchronized (this) {
            waiting.computeIfAbsent(account, _ -> new ArrayDeque<>()).add(task);
        }
        threads.execute(() -> next().run());
    }

    private synchronized Runnable next() {
        Map.Entry<String, Queue<Runnable>> first = waiting.pollFirstEntry();
        Runnable task = first.getValue().remove();
        if (!first.getValue().isEmpty()) {
            waiting.putLast(first.getKey(), first.getValue());
        }
        return task;
    }
}
