package io.penstock.controlplane.platform.task;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.StaffHolds;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.job.Backoff;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** The queue of what falls due by itself: purges of what was deleted, revocations after an overlap. */
@ApplicationScoped
public class DueTasks {
    private static final Logger LOG = Logger.getLogger(DueTasks.class);
    private static final int BATCH = 20;
    private static final Duration HOLD_PAUSE = Duration.ofMinutes(10);
    /** A task taken by a process that died comes back after this time. */
    private static final Duration LEASE = Duration.ofMinutes(5);

    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(30));

    private final Sql sql;
    private final Tenancy tenancy;
    private final Instance<DueHandler> handlers;
    private final Clock clock;
    private final StaffHolds holds;

    DueTasks(Sql sql, Tenancy tenancy, @Any Instance<DueHandler> handlers, Clock clock, StaffHolds holds) {
        this.sql = sql;
        this.tenancy = tenancy;
        this.handlers = handlers;
        this.clock = clock;
        this.holds = holds;
    }

    /** What to do: `ref` names the object for its kind's handler. */
    public record Task(String kind, String ref, String orgId, String accountId, int attempts) {}

    /** In the transaction of the change. */
    public void add(Scope scope, String kind, String ref, String accountId, Instant dueAt) {
        sql.update(
                "insert into due_task (kind, ref, org_id, account_id, attempts, due_at)"
                        + " values (?1, ?2, ?3, ?4, 0, ?5)"
                        + " on conflict (kind, ref) do update set attempts = 0, due_at = excluded.due_at",
                kind,
                ref,
                scope.orgId(),
                accountId,
                dueAt);
    }

    /** In the transaction of the change. */
    public void remove(String kind, String ref) {
        sql.update("delete from due_task where kind = ?1 and ref = ?2", kind, ref);
    }

    @Scheduled(every = "${penstock.due-tasks.every:1s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void round() {
        Instant lease = clock.instant().plus(LEASE);
        for (Task task : take(/* parallel= */ false, lease, BATCH)) {
            work(task, () -> lease);
        }
    }

    void work(Task task, Supplier<Instant> lease) {
        try {
            DueHandler found = handlers.stream()
                    .filter(handler -> handler.kind().equals(task.kind()))
                    .findFirst()
                    .orElseThrow();
            if (found.removesData() && tenancy.runAs(task.orgId(), scope -> holds.isHeld(scope.orgId()))) {
                tenancy.worker(() -> sql.update(
                        "update due_task set due_at = ?3 where kind = ?1 and ref = ?2",
                        task.kind(),
                        task.ref(),
                        clock.instant().plus(HOLD_PAUSE)));
                return;
            }
            found.run(task);
            // A task that was added again meanwhile has another due time, and stays.
            tenancy.worker(() -> sql.update(
                    "delete from due_task where kind = ?1 and ref = ?2 and due_at = ?3",
                    task.kind(),
                    task.ref(),
                    lease.get()));
        } catch (RuntimeException failed) {
            LOG.warnf("%s of %s failed and is tried again: %s", task.kind(), task.ref(), failed.toString());
            Instant again = clock.instant().plus(RETRY.pause(task.attempts()));
            tenancy.worker(() -> sql.update(
                    "update due_task set attempts = attempts + 1, due_at = ?3 where kind = ?1 and ref = ?2",
                    task.kind(),
                    task.ref(),
                    again));
        }
    }

    /**
     * Leases due tasks, either of the kinds that run in parallel or of the other known ones. A kind that only a later
     * release knows stays due for its replicas.
     */
    List<Task> take(boolean parallel, Instant lease, int most) {
        String kinds = handlers.stream()
                .filter(handler -> handler.runsInParallel() == parallel)
                .map(DueHandler::kind)
                .collect(Collectors.joining(" "));
        return tenancy.worker(() -> sql.list(
                "update due_task set due_at = ?2 where (kind, ref) in (select kind, ref from due_task"
                        + " where due_at <= ?1 and kind = any(string_to_array(?4, ' '))"
                        + " order by due_at limit ?3 for update skip locked)"
                        + " returning kind, ref, org_id, account_id, attempts",
                row -> new Task(row.getString(1), row.getString(2), row.getString(3), row.getString(4), row.getInt(5)),
                clock.instant(),
                lease,
                most,
                kinds));
    }

    /** False if the task no longer has that lease. */
    boolean renew(Task task, Instant lease, Instant next) {
        return tenancy.worker(() -> sql.update(
                        "update due_task set due_at = ?4 where kind = ?1 and ref = ?2 and due_at = ?3",
                        task.kind(),
                        task.ref(),
                        lease,
                        next))
                > 0;
    }
}
