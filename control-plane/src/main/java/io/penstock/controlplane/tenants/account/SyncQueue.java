package io.penstock.controlplane.tenants.account;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Accounts that the reconciler must look at. One row an account, however many changes wait. */
@ApplicationScoped
public class SyncQueue {
    /** A task taken by a process that died comes back after this time. */
    private static final Duration LEASE = Duration.ofSeconds(60);

    private final Sql sql;
    private final Clock clock;

    SyncQueue(Sql sql, Clock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /** A task to work on. `dueAt` tells whether another change came meanwhile. */
    public record Task(String accountId, String orgId, int attempts, Instant dueAt) {}

    /** In the transaction of the change. */
    public void enqueue(String orgId, String accountId) {
        sql.update(
                "insert into sync_task (account_id, org_id, attempts, due_at) values (?1, ?2, 0, ?3)"
                        + " on conflict (account_id) do update set attempts = 0, due_at = excluded.due_at",
                accountId,
                orgId,
                clock.instant());
    }

    /**
     * Raises the account's desired generation, in the transaction of the change, and returns the new one. A statement, so that two
     * changes at once get two generations, and the account's ETag stays.
     */
    public long touch(String orgId, String accountId) {
        long generation = sql.one(
                "update account set desired_generation = desired_generation + 1, sync_state = 'syncing', sync_since = ?2"
                        + " where id = ?1 returning desired_generation",
                Sql.LONG,
                accountId,
                clock.instant());
        enqueue(orgId, accountId);
        return generation;
    }

    /** Which of the due tasks is taken. */
    public enum Order {
        OLDEST,
        NEWEST
    }

    public Optional<Task> take(Order order) {
        return lease(order == Order.OLDEST ? "order by due_at" : "order by due_at desc", null);
    }

    /** This account's task, if it is due and no worker has it. */
    public Optional<Task> take(String accountId) {
        return lease("and account_id = ?3", accountId);
    }

    private Optional<Task> lease(String choice, String accountId) {
        Instant lease = clock.instant().plus(LEASE);
        return sql.first(
                "with due as materialized (select account_id from sync_task where due_at <= ?1 " + choice
                        + " limit 1 for update skip locked) update sync_task t set due_at = ?2 from due"
                        + " where t.account_id = due.account_id returning t.account_id, t.org_id, t.attempts",
                row -> new Task(row.getString(1), row.getString(2), row.getInt(3), lease),
                clock.instant(),
                lease,
                accountId);
    }

    /** The organisation of an account that has a task. */
    public Optional<String> organizationOf(String accountId) {
        return sql.first("select org_id from sync_task where account_id = ?1", Sql.TEXT, accountId);
    }

    /** Unless a change came while we worked, which has set another due time. */
    public void done(Task task) {
        sql.update("delete from sync_task where account_id = ?1 and due_at = ?2", task.accountId(), task.dueAt());
    }

    public void again(Task task, Duration wait, boolean failed) {
        sql.update(
                "update sync_task set due_at = ?3, attempts = attempts + ?4" + " where account_id = ?1 and due_at = ?2",
                task.accountId(),
                task.dueAt(),
                clock.instant().plus(wait),
                failed ? 1 : 0);
    }
}
