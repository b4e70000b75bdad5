package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** When each account is sampled next. A lease gives an account to one worker of one process. */
@ApplicationScoped
class SampleQueue {
    /** An account that a dead process had taken comes back after this time. */
    private static final Duration LEASE = Duration.ofSeconds(30);

    private static final Duration LARGE_LEASE = Duration.ofMinutes(2);

    private final Sql sql;
    private final Tenancy tenancy;

    /**
     * An account that is leased.
     *
     * @param quietUntil no client connected between the last sample and this time
     */
    record Task(
            String accountId,
            String orgId,
            boolean large,
            int failures,
            Optional<Instant> quietUntil,
            Instant leasedUntil) {}

    /**
     * When it is due again.
     *
     * @param earliest when it is due if it is woken
     */
    record Next(Instant earliest, Instant due, boolean large, int failures) {}

    SampleQueue(Sql sql, Tenancy tenancy) {
        this.sql = sql;
        this.tenancy = tenancy;
    }

    /** The account that has waited longest among the large ones, or among the others. */
    Optional<Task> take(boolean large, Instant now) {
        return lease("large = ?3 and next_at <= ?1", large, now, large ? LARGE_LEASE : LEASE);
    }

    /** This account, whether it is due or not; empty while another worker has it. */
    Optional<Task> take(String accountId, Instant now) {
        return lease("account_id = ?3", accountId, now, LARGE_LEASE);
    }

    private Optional<Task> lease(String condition, Object value, Instant now, Duration length) {
        Instant until = now.plus(length);
        // Without `materialized`, PostgreSQL may run the subquery for each row of the table and lease them all.
        return tenancy.worker(() -> sql.first(
                "with due as materialized (select account_id, quiet_until from sample_task where leased_until <= ?1 and "
                        + condition + " order by next_at limit 1 for update skip locked)"
                        + " update sample_task t set leased_until = ?2, woken = false, quiet_until = null from due"
                        + " where t.account_id = due.account_id"
                        + " returning t.account_id, t.org_id, t.large, t.failures, due.quiet_until",
                row -> new Task(
                        row.getString(1),
                        row.getString(2),
                        row.getBoolean(3),
                        row.getInt(4),
                        Optional.ofNullable(Sql.instant(row, 5)),
                        until),
                now,
                until,
                value));
    }

    /** Ends the lease in the caller's transaction. False when it was lost: then nothing may be written. */
    boolean finish(Task task, Next next) {
        return sql.update(
                        "update sample_task set leased_until = 'epoch', earliest_at = ?3,"
                                + " due_at = ?4, large = ?5, failures = ?6 where account_id = ?1 and leased_until = ?2",
                        task.accountId(),
                        task.leasedUntil(),
                        next.earliest(),
                        next.due(),
                        next.large(),
                        next.failures())
                == 1;
    }

    /**
     * Brings an account forward if it is due later than {@code dueAfter}. Runs in the caller's transaction, and never waits for the
     * sampler, which may hold the row.
     */
    void wake(String accountId, Instant dueAfter) {
        sql.update(
                "update sample_task set woken = true where account_id in (select account_id"
                        + " from sample_task where account_id = ?1 and not woken and due_at > ?2 for update skip locked)",
                accountId,
                dueAfter);
    }

    /** Notes that a client connected to these accounts after {@code since}, and wakes those due later than {@code dueAfter}. */
    void connected(List<String> accountIds, Instant since, Instant dueAfter) {
        tenancy.worker(() -> sql.update(
                "update sample_task set quiet_until = coalesce(quiet_until, ?2),"
                        + " woken = woken or due_at > ?3 or (not large and leased_until > 'epoch')"
                        + " where account_id in (select account_id from sample_task where account_id = any (?1)"
                        + " and (quiet_until is null or (not woken and due_at > ?3)) for update skip locked)",
                accountIds,
                since,
                dueAfter));
    }

    /** Wakes every account that is due later than {@code dueAfter}. */
    void wakeAll(Instant dueAfter) {
        tenancy.worker(() -> sql.update(
                "update sample_task set woken = true where account_id in"
                        + " (select account_id from sample_task where not woken and due_at > ?1 for update skip locked)",
                dueAfter));
    }
}
