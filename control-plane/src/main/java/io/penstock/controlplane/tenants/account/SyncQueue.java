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

    private void enqueue(String orgId, String accountId) {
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

    /** Queues the account and shows it as syncing, within its present generation. */
    public void resync(String orgId, String accountId) {
        sql.update(
                "update account set sync_state = 'syncing', sync_since = ?2 where id = ?1", accountId, clock.instant());
        enqueue(orgId, accountId);
    }

    /** Queues the account unless it has a task. A round that ends unsettled calls it, as an overlapping one may have removed the task. */
    public void keep(String accountId) {
        sql.update(
                "insert into sync_task (account_id, org_id, attempts, due_at) select id, org_id, 0, ?2 from account"
                        + " where id = ?1 on conflict do nothing",
                accountId,
                clock.instant());
    }

    /** As {@link #touch}, for a signing-key group. Its account is syncing for as long as the group is. */
    public void touchGroup(String orgId, String accountId, String groupId) {
        resync(orgId, accountId);
        sql.update(
                "update signing_key_group set desired_generation = desired_generation + 1, sync_state = 'syncing',"
                        + " sync_since = ?2 where id = ?1",
                groupId,
                clock.instant());
    }

    /** Call it before changing a group's row. The reconciler locks the account first, and the other order could deadlock. */
    public void lock(String accountId) {
        sql.execute("select 1 from account where id = ? for no key update", accountId);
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

    /** This account's task, even if it is not due or a worker has it. */
    public Optional<Task> takeOver(String accountId) {
        sql.update("update sync_task set due_at = ?2 where account_id = ?1", accountId, Instant.EPOCH);
        return take(accountId);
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
