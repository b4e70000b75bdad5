package io.penstock.controlplane.recovery.snapshot;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Reservations;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.recovery.snapshot.SnapshotEntity.State;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/** Starts the snapshots of schedules and deletes the surplus. Every run leaves a snapshot, which tells its outcome. */
@ApplicationScoped
class ScheduledRuns implements DueHandler {
    static final String KIND = "snapshot.schedule";

    /** Each schedule holds one snapshot more than it keeps while it runs. Those of deleted schedules count too. */
    static final int MAX_SCHEDULED_PER_ACCOUNT =
            SnapshotSchedules.MAX_KEPT_PER_ACCOUNT + SnapshotSchedules.MAX_PER_ACCOUNT;

    private final Tenancy tenancy;
    private final SnapshotRows rows;
    private final Snapshots snapshots;
    private final StreamAccess streams;
    private final AccountRepository accounts;
    private final JetStream jetStream;
    private final Pool pool;
    private final DueTasks tasks;
    private final Clock clock;

    ScheduledRuns(
            Tenancy tenancy,
            SnapshotRows rows,
            Snapshots snapshots,
            StreamAccess streams,
            AccountRepository accounts,
            JetStream jetStream,
            Pool pool,
            DueTasks tasks,
            Clock clock) {
        this.tenancy = tenancy;
        this.rows = rows;
        this.snapshots = snapshots;
        this.streams = streams;
        this.accounts = accounts;
        this.jetStream = jetStream;
        this.pool = pool;
        this.tasks = tasks;
        this.clock = clock;
    }

    @Override
    public String kind() {
        return KIND;
    }

    /** Does not call the broker, because the due tasks of all tenants run one after the other. */
    @Override
    public void run(DueTasks.Task task) {
        tenancy.runAs(task.orgId(), scope -> {
            rows.lockOrganization(scope);
            rows.schedule(scope, task.ref()).ifPresent(schedule -> {
                if (schedule.nextAt.isAfter(clock.instant())) {
                    tasks.add(scope, KIND, schedule.id, schedule.accountId, schedule.nextAt);
                } else {
                    start(scope, schedule);
                    planNext(scope, schedule);
                }
            });
            return null;
        });
    }

    void planNext(Scope scope, SnapshotScheduleEntity schedule) {
        schedule.nextAt = schedule.runAfter(clock.instant());
        tasks.add(scope, KIND, schedule.id, schedule.accountId, schedule.nextAt);
    }

    void stop(Scope scope, SnapshotScheduleEntity schedule) {
        tasks.remove(KIND, schedule.id);
        deleteFailed(scope, rows.lockScheduled(schedule));
    }

    private void start(Scope scope, SnapshotScheduleEntity schedule) {
        AccountEntity account = accounts.any(scope, schedule.accountId);
        List<SnapshotEntity> earlier = rows.lockScheduled(schedule);
        if (account.deletedAt != null || earlier.stream().anyMatch(row -> row.state == State.CREATING)) {
            return;
        }
        deleteFailed(scope, earlier);
        SnapshotEntity row = snapshots.draft(scope, schedule.accountId, schedule.stream);
        row.scheduled = true;
        row.withConsumers = schedule.withConsumers;
        obstacle(scope, account)
                .ifPresentOrElse(reason -> snapshots.refuse(scope, row, reason), () -> snapshots.start(scope, row));
    }

    private Optional<String> obstacle(Scope scope, AccountEntity account) {
        if (!"active".equals(account.state) || pool.standing(scope.orgId()).refusesGrowth()) {
            return Optional.of("No snapshot is taken while the account is suspended or restricted.");
        }
        if (rows.of(scope, account.id).stream().filter(row -> row.scheduled).count() >= MAX_SCHEDULED_PER_ACCOUNT) {
            return Optional.of("An account keeps at most " + MAX_SCHEDULED_PER_ACCOUNT
                    + " scheduled snapshots. Delete some, such as those of deleted schedules.");
        }
        return Optional.empty();
    }

    private void deleteFailed(Scope scope, List<SnapshotEntity> scheduled) {
        scheduled.stream().filter(row -> row.state == State.FAILED).forEach(row -> {
            // A run that never started has nothing in the broker.
            if (row.attempts == 0) {
                rows.remove(row);
            } else {
                snapshots.delete(scope, row);
            }
        });
    }

    /** Call outside a transaction. */
    StreamAccess.Found living(SnapshotEntity job) {
        return streams.living(job.orgId, job.accountId, job.stream)
                .orElseThrow(() -> ProblemException.of(
                        ErrorCode.STATE_CONFLICT, job.stream + " was deleted. Restore it, or delete its schedule."));
    }

    /** Checks that the snapshot fits, and returns its region. Call outside a transaction. */
    String checkedRegion(SnapshotEntity job, StreamAccess.Found stream) {
        snapshots.requireSmallEnough(stream);
        // What a broken attempt stored counts as used, but the next attempt replaces it.
        if (job.storedBytes == 0) {
            SnapshotRoom.require(
                    Reservations.addTo(
                            jetStream.call(job.accountId, "INFO", null), jetStream.streamsAsKnown(job.accountId, null)),
                    stream.info());
        }
        return snapshots.regionOf(stream);
    }

    /** Deletes what earlier runs spared and no rollback needs any more, because this run may need its room. */
    boolean makeRoom(SnapshotEntity job, StreamInfo stream) {
        return tenancy.runAs(job.orgId, scope -> {
            rows.lockOrganization(scope);
            return deleteSurplus(scope, job, stream);
        });
    }

    /** Never leaves fewer than {@code keep}. One that is being restored goes next time. Returns whether it deleted any. */
    boolean deleteSurplus(Scope scope, SnapshotEntity run, StreamInfo stream) {
        SnapshotScheduleEntity schedule = rows.scheduleOf(scope, run.accountId, run.stream)
                .filter(found -> found.stream.equals(run.stream))
                .orElse(null);
        if (schedule == null) {
            return false;
        }
        List<SnapshotEntity> taken = rows.lockScheduled(schedule).stream()
                .filter(SnapshotEntity::isTaken)
                .toList();
        List<SnapshotEntity> byHand = rows.of(scope, run.accountId).stream()
                .filter(row -> !row.scheduled && row.stream.equals(run.stream))
                .toList();
        List<SnapshotEntity> surplus = new Surplus(schedule.keep, stream, byHand, clock.instant())
                .of(taken, run.isTaken()).stream()
                        .filter(row -> row.state == State.READY)
                        .toList();
        surplus.forEach(row -> snapshots.delete(scope, row));
        return !surplus.isEmpty();
    }
}
