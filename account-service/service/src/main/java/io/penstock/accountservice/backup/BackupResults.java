package io.penstock.accountservice.backup;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.operator.MeteringAccount;
import io.penstock.statement.Statement;
import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.Map;

/** Keeps how the last backups ended. The command is too short-lived to be scraped, so this service shows it. */
@ApplicationScoped
public class BackupResults implements GaugeSource {
    private final Sql sql;
    private final AuditLog audit;
    private final Clock clock;

    /** A failed backup that has bytes is partial: it is whole for all accounts but a few. */
    public record Result(Boolean failed, long bytes, long seconds) {}

    private record State(double attemptedAt, int failed, double succeededAt, long bytes, long seconds, int restoring) {}

    BackupResults(Sql sql, AuditLog audit, Clock clock) {
        this.sql = sql;
        this.audit = audit;
        this.clock = clock;
    }

    void add(Statement statement, Result result) {
        if (result == null || result.failed() == null || result.bytes() < 0 || result.seconds() < 0) {
            throw ProblemException.invalid("a result needs failed, and bytes and seconds cannot be negative");
        }
        Transaction.run(() -> {
            sql.update(
                    "update account_service.backup_state set attempted_at = ?1, failed = ?2",
                    clock.instant(),
                    result.failed());
            if (!result.failed() || result.bytes() > 0) {
                sql.update(
                        "update account_service.backup_state set succeeded_at = attempted_at, bytes = ?1, seconds = ?2",
                        result.bytes(),
                        result.seconds());
            }
            audit.append(
                    statement,
                    result.failed() ? "backup.failed" : "backup.completed",
                    MeteringAccount.OWNER,
                    Map.of("bytes", result.bytes()));
        });
    }

    @Override
    public String name() {
        return "backup";
    }

    @Override
    public void read(Gauges gauges) {
        State state = Transaction.call(() -> sql.one(
                """
                        select coalesce(extract(epoch from attempted_at), 0) as attempted, cast(failed as integer) as failed,
                          coalesce(extract(epoch from succeeded_at), 0) as succeeded, bytes, seconds,
                          cast(restoring as integer) as restoring
                        from account_service.backup_state""",
                row -> new State(
                        row.getDouble(1),
                        row.getInt(2),
                        row.getDouble(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getInt(6))));
        gauges.add(
                "penstock_backup_last_attempt_timestamp_seconds",
                "When the last backup ended; 0 before the first.",
                state.attemptedAt());
        gauges.add(
                "penstock_backup_last_attempt_failed",
                "1 if the last backup failed, or is partial or incomplete.",
                state.failed());
        gauges.add(
                "penstock_backup_last_success_timestamp_seconds",
                "When the last complete or partial backup ended; 0 before the first.",
                state.succeededAt());
        gauges.add(
                "penstock_backup_last_success_bytes",
                "The size of the last complete or partial backup.",
                state.bytes());
        gauges.add(
                "penstock_backup_last_success_duration_seconds",
                "How long the last complete or partial backup took.",
                state.seconds());
        gauges.add("penstock_restore_in_progress", "1 while a restore keeps tenants out.", state.restoring());
    }
}
