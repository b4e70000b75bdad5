package io.penstock.controlplane.recovery.snapshot;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Snapshots and their schedules in the database. Runs in its caller's transaction. */
@ApplicationScoped
class SnapshotRows {
    private final EntityManager database;
    private final Sql sql;

    SnapshotRows(EntityManager database, Sql sql) {
        this.database = database;
        this.sql = sql;
    }

    /** Oldest first, without those that are being deleted. */
    List<SnapshotEntity> of(Scope scope, String account) {
        return database.createQuery(
                        "from SnapshotEntity where orgId = ?1 and accountId = ?2 and state <> ?3 order by id",
                        SnapshotEntity.class)
                .setParameter(1, scope.orgId())
                .setParameter(2, account)
                .setParameter(3, SnapshotEntity.State.DELETING)
                .getResultList();
    }

    /** The row, locked until the transaction ends. */
    Optional<SnapshotEntity> lock(Scope scope, String id) {
        return Optional.ofNullable(database.find(SnapshotEntity.class, id, LockModeType.PESSIMISTIC_WRITE))
                .filter(row -> row.orgId.equals(scope.orgId()));
    }

    /** As {@link #lock}, for the API: 404 unless the account has it. */
    SnapshotEntity get(Scope scope, String account, String id) {
        if (!StreamKind.storesSnapshot(StreamKind.SNAPSHOT_PREFIX + id)) {
            throw ProblemException.notFound();
        }
        return lock(scope, id)
                .filter(row -> row.accountId.equals(account) && row.state != SnapshotEntity.State.DELETING)
                .orElseThrow(ProblemException::notFound);
    }

    /** Serialises what counts an organisation's snapshots or leases. Take it before any row. */
    void lockOrganization(Scope scope) {
        sql.lock("snapshots " + scope.orgId());
    }

    boolean anyLeased(Scope scope, Instant now) {
        return database.createQuery(
                                "select count(*) from SnapshotEntity where orgId = ?1 and leaseUntil > ?2", Long.class)
                        .setParameter(1, scope.orgId())
                        .setParameter(2, now)
                        .getSingleResult()
                > 0;
    }

    /** What schedules took of this stream, newest first and locked until the transaction ends. */
    List<SnapshotEntity> lockScheduled(SnapshotScheduleEntity schedule) {
        return database.createQuery(
                        "from SnapshotEntity where orgId = ?1 and accountId = ?2 and stream = ?3 and scheduled = true"
                                + " and state <> ?4 order by id desc",
                        SnapshotEntity.class)
                .setParameter(1, schedule.orgId)
                .setParameter(2, schedule.accountId)
                .setParameter(3, schedule.stream)
                .setParameter(4, SnapshotEntity.State.DELETING)
                .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                .getResultList();
    }

    List<SnapshotScheduleEntity> schedules(Scope scope, String account) {
        return database.createQuery(
                        "from SnapshotScheduleEntity where orgId = ?1 and accountId = ?2", SnapshotScheduleEntity.class)
                .setParameter(1, scope.orgId())
                .setParameter(2, account)
                .getResultList();
    }

    /** Take {@link #lockOrganization} first to change the schedule. */
    Optional<SnapshotScheduleEntity> schedule(Scope scope, String id) {
        return Optional.ofNullable(database.find(SnapshotScheduleEntity.class, id))
                .filter(row -> row.orgId.equals(scope.orgId()));
    }

    /** The schedule that copies this stream, or else the one that a failover has moved away from it. */
    Optional<SnapshotScheduleEntity> scheduleOf(Scope scope, String account, String stream) {
        return schedules(scope, account).stream()
                .filter(row -> row.stream.equals(stream))
                .findFirst()
                .or(() -> schedule(scope, SnapshotScheduleEntity.id(account, stream)));
    }

    /** Does nothing if the stream has a schedule already. */
    void moveSchedule(Scope scope, SnapshotScheduleEntity row, String stream) {
        lockOrganization(scope);
        sql.update(
                "update snapshot_schedule set stream = ?1 where id = ?2 and not exists (select from snapshot_schedule where org_id = ?3 and account_id = ?4 and stream = ?1)",
                stream,
                row.id,
                row.orgId,
                row.accountId);
    }

    void add(SnapshotScheduleEntity row) {
        database.persist(row);
    }

    void add(SnapshotEntity row) {
        database.persist(row);
    }

    void remove(SnapshotScheduleEntity row) {
        database.remove(row);
    }

    void remove(SnapshotEntity row) {
        database.remove(row);
    }
}
