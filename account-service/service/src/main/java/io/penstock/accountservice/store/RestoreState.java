package io.penstock.accountservice.store;

import io.penstock.accountservice.problem.ProblemException;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;

/** Whether the installation is being restored from a backup and still lacks its streams. */
@ApplicationScoped
public class RestoreState {
    private final EntityManager entities;

    RestoreState(EntityManager entities) {
        this.entities = entities;
    }

    @Transactional
    public boolean inProgress() {
        return (Boolean) entities.createNativeQuery("select restoring from {h-schema}backup_state")
                .getSingleResult();
    }

    /** Keeps the other services away from the nodes, where they would take missing streams for deleted ones. */
    public void refuseWhileInProgress() {
        if (inProgress()) {
            throw ProblemException.unavailable("restoring", "the streams are being restored from a backup");
        }
    }

    /**
     * Ends the restore and has all claims signed again. The flag is committed first, so no account can be signed for the
     * restore after its revision was raised.
     */
    public void end() {
        update("update {h-schema}backup_state set restoring = false");
        update("update {h-schema}account set revision = revision + 1 where state <> 'DELETED'");
    }

    private void update(String sql) {
        QuarkusTransaction.requiringNew()
                .run(() -> entities.createNativeQuery(sql).executeUpdate());
    }
}
