package io.penstock.broker.system;

import io.penstock.broker.Account;
import io.penstock.broker.callout.AccountQueues;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The questions that wait for the services' thread. Accounts take turns, and no tenant fills all places. Any thread. */
final class WaitingQuestions {
    static final int MAX_WAITING = 4096;
    static final int MAX_OF_TENANT = MAX_WAITING / 4;

    private final AccountQueues turns;

    /** Guarded by this, as is {@link #total}. */
    private final Map<String, Integer> byAccount = new HashMap<>();

    private int total;

    /** @param thread must take {@link #MAX_WAITING} tasks */
    WaitingQuestions(Executor thread) {
        this.turns = new AccountQueues(thread);
    }

    /** @throws RejectedExecutionException if too many wait */
    void execute(Account account, Runnable answer) {
        take(account);
        turns.execute(account.name(), () -> {
            release(account.name());
            answer.run();
        });
    }

    private synchronized void take(Account account) {
        if (total == MAX_WAITING
                || (!account.isSystem() && byAccount.getOrDefault(account.name(), 0) == MAX_OF_TENANT)) {
            throw new RejectedExecutionException();
        }
        total++;
        byAccount.merge(account.name(), 1, Integer::sum);
    }

    private synchronized void release(String account) {
        total--;
        byAccount.compute(account, (_, count) -> count == 1 ? null : count - 1);
    }
}
