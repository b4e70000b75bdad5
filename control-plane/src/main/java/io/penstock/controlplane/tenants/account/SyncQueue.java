package io.penstock.controlplane.tenants.account;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Query;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Accounts that the reconciler must look at. One row an account, however many changes wait. */
@ApplicationScoped
public class SyncQueue {
    /** A task taken by a process that died comes back after this time. */
    private static final Duration LEASE = Duration.ofSeconds(60);

    private final EntityManager database;
    private final Clock clock;

    SyncQueue(EntityManager database, Clock clock) {
        this.database = database;
        this.clock = clock;
    }

    /** A task to work on. `dueAt` tells whether another change came meanwhile. */
    public record Task(String accountId, String orgId, int attempts, Instant dueAt) {}

    /** In the transaction of the change. */
    public void enqueue(String orgId, String accountId) {
        database.createNativeQuery("insert into sync_task (account_id, org_id, attempts, due_at) values (?1, ?2, 0, ?3)"
                        + " on conflict (account_id) do update set attempts = 0, due_at = excluded.due_at")
                .setParameter(1, accountId)
                .setParameter(2, orgId)
                .setParameter(3, clock.instant())
                .executeUpdate();
    }

    /**
     * Raises the account's desired generation, in the transaction of the change, and returns the new one. A statement, so that two
     * changes at once get two generations, and the account's ETag stays.
     */
    public long touch(String orgId, String accountId) {
        Number generation = (Number) database.createNativeQuery(
                        "update account set desired_generation = desired_generation + 1, sync_state = 'syncing', sync_since = ?2"
                                + " where id = ?1 returning desired_generation")
                .setParameter(1, accountId)
                .setParameter(2, clock.instant())
                .getSingleResult();
        enqueue(orgId, accountId);
        return generation.longValue();
    }

    /** Which of the due tasks is taken. */
    public enum Order {
        OLDEST,
        NEWEST
    }

    public Optional<Task> take(Order order) {
        return lease(order == Order.OLDEST ? "order by due_at" : "order by due_at desc", query -> query);
    }

    /** This account's task, if it is due and no worker has it. */
    public Optional<Task> take(String accountId) {
        return lease("and account_id = ?3", query -> query.setParameter(3, accountId));
    }

    private Optional<Task> lease(String choice, UnaryOperator<Query> bind) {
        Instant lease = clock.instant().plus(LEASE);
        List<?> rows = bind.apply(database.createNativeQuery(
                        "with due as materialized (select account_id from sync_task where due_at <= ?1 " + choice
                                + " limit 1 for update skip locked) update sync_task t set due_at = ?2 from due"
                                + " where t.account_id = due.account_id returning t.account_id, t.org_id, t.attempts"))
                .setParameter(1, clock.instant())
                .setParameter(2, lease)
                .getResultList();
        return rows.stream()
                .map(row -> (Object[]) row)
                .map(row -> new Task((String) row[0], (String) row[1], ((Number) row[2]).intValue(), lease))
                .findFirst();
    }

    /** The organisation of an account that has a task. */
    public Optional<String> organizationOf(String accountId) {
        List<?> rows = database.createNativeQuery("select org_id from sync_task where account_id = ?1")
                .setParameter(1, accountId)
                .getResultList();
        return rows.stream().map(String.class::cast).findFirst();
    }

    /** Unless a change came while we worked, which has set another due time. */
    public void done(Task task) {
        database.createNativeQuery("delete from sync_task where account_id = ?1 and due_at = ?2")
                .setParameter(1, task.accountId())
                .setParameter(2, task.dueAt())
                .executeUpdate();
    }

    public void again(Task task, Duration wait, boolean failed) {
        database.createNativeQuery("update sync_task set due_at = ?3, attempts = attempts + ?4"
                        + " where account_id = ?1 and due_at = ?2")
                .setParameter(1, task.accountId())
                .setParameter(2, task.dueAt())
                .setParameter(3, clock.instant().plus(wait))
                .setParameter(4, failed ? 1 : 0)
                .executeUpdate();
    }
}
