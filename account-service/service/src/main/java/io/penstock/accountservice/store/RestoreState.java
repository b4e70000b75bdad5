package io.penstock.accountservice.store;

import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;

/** Whether the installation is being restored from a backup and still lacks its streams. */
@ApplicationScoped
public class RestoreState {
    private final Sql sql;

    RestoreState(Sql sql) {
        this.sql = sql;
    }

    public boolean inProgress() {
        return Transaction.join(
                () -> sql.one("select restoring from account_service.backup_state", row -> row.getBoolean(1)));
    }

    /** Keeps the other services away from the nodes, where they would take missing streams for deleted ones. */
    public void refuseWhileInProgress() {
        if (inProgress()) {
            throw ProblemException.of(503, "restoring", "the streams are being restored from a backup");
        }
    }

    /**
     * Ends the restore and has all claims signed again. The flag is committed first, so no account can be signed for the
     * restore after its revision was raised.
     */
    public void end() {
        update("update account_service.backup_state set restoring = false");
        update("update account_service.account set revision = revision + 1 where state <> 'DELETED'");
    }

    private void update(String statement) {
        Transaction.run(() -> sql.update(statement));
    }
}
