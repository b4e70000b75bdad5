package io.penstock.accountservice.backup;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.operator.MeteringAccount;
import io.penstock.accountservice.problem.ProblemException;
import io.penstock.statement.Statement;
import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;
import java.time.Clock;
import java.util.Map;

/** Keeps how the last backups ended. The command is too short-lived to be scraped, so this service shows it. */
@ApplicationScoped
public class BackupResults implements GaugeSource {
    private final EntityManager entities;
    private final AuditLog audit;
    private final Clock clock;

    public record Result(Boolean failed, long bytes, long seconds) {}

    BackupResults(EntityManager entities, AuditLog audit, Clock clock) {
        this.entities = entities;
        this.audit = audit;
        this.clock = clock;
    }

    @Transactional
    void add(Statement statement, Result result) {
        if (result == null || result.failed() == null || result.bytes() < 0 || result.seconds() < 0) {
            throw ProblemException.invalid("a result needs failed, and bytes and seconds cannot be negative");
        }
        entities.createNativeQuery("update {h-schema}backup_state set attempted_at = ?1, failed = ?2")
                .setParameter(1, clock.instant())
                .setParameter(2, result.failed())
                .executeUpdate();
        if (!result.failed()) {
            entities.createNativeQuery(
                            "update {h-schema}backup_state set succeeded_at = attempted_at, bytes = ?1, seconds = ?2")
                    .setParameter(1, result.bytes())
                    .setParameter(2, result.seconds())
                    .executeUpdate();
        }
        audit.append(
                statement,
                result.failed() ? "backup.failed" : "backup.completed",
                MeteringAccount.OWNER,
                Map.of("bytes", result.bytes()));
    }

    @Override
    public String name() {
        return "backup";
    }

    @Override
    @Transactional
    public void read(Gauges gauges) {
        Object[] row = (Object[]) entities.createNativeQuery("""
                        select coalesce(extract(epoch from attempted_at), 0) as attempted, cast(failed as integer) as failed,
                          coalesce(extract(epoch from succeeded_at), 0) as succeeded, bytes, seconds,
                          cast(restoring as integer) as restoring
                        from {h-schema}backup_state""").getSingleResult();
        gauges.add(
                "penstock_backup_last_attempt_timestamp_seconds",
                "When the last backup ended; 0 before the first.",
                (Number) row[0]);
        gauges.add("penstock_backup_last_attempt_failed", "1 if the last backup failed or is incomplete.", (Number)
                row[1]);
        gauges.add(
                "penstock_backup_last_success_timestamp_seconds",
                "When the last complete backup ended; 0 before the first.",
                (Number) row[2]);
        gauges.add("penstock_backup_last_success_bytes", "The size of the last complete backup.", (Number) row[3]);
        gauges.add("penstock_backup_last_success_duration_seconds", "How long the last complete backup took.", (Number)
                row[4]);
        gauges.add("penstock_restore_in_progress", "1 while a restore keeps tenants out.", (Number) row[5]);
    }
}
