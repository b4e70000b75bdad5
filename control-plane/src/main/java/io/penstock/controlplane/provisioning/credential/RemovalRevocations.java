package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.access.IssuanceRevoker;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * Revokes the issuances that a removed person was shown. They may be a fleet's passwords, so each account has one task,
 * which works in batches and makes no other organisation wait.
 */
@ApplicationScoped
class RemovalRevocations implements IssuanceRevoker, DueHandler {
    private static final String KIND = "removal.revoke";
    private static final int BATCH = 100;

    private final Tenancy tenancy;
    private final Revoking revoking;
    private final DueTasks due;
    private final Sql sql;
    private final Clock clock;

    RemovalRevocations(Tenancy tenancy, Revoking revoking, DueTasks due, Sql sql, Clock clock) {
        this.tenancy = tenancy;
        this.revoking = revoking;
        this.due = due;
        this.sql = sql;
        this.clock = clock;
    }

    @Override
    public void revokeAfterCommit(Scope scope, Collection<String> issuanceIds) {
        Instant now = clock.instant();
        List<String> accounts = sql.list(
                "update issuance set revoke_at = ?2 where id = any(string_to_array(?1, ' ')) and state = 'issued'"
                        + " returning account_id",
                Sql.TEXT,
                String.join(" ", issuanceIds),
                now);
        accounts.stream().distinct().forEach(account -> due.add(scope, KIND, account, account, now));
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public boolean runsInParallel() {
        return true;
    }

    @Override
    public void run(DueTasks.Task task) {
        for (List<String> batch = next(task); !batch.isEmpty(); batch = next(task)) {
            revoking.revokeInBackground(task, batch, "system:removal", "member removed");
        }
    }

    private List<String> next(DueTasks.Task task) {
        return tenancy.runAs(
                task.orgId(),
                _ -> sql.list(
                        "select id from issuance where account_id = ?1 and state = 'issued' and revoke_at <= ?2"
                                + " and expires_at > ?2 limit ?3",
                        Sql.TEXT,
                        task.accountId(),
                        clock.instant(),
                        BATCH));
    }
}
