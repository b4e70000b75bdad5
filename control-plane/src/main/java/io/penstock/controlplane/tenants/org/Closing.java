package io.penstock.controlplane.tenants.org;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Clock;
import java.util.Map;

/** Marks an organisation as closed, in its caller's transaction. Billing learns of it through the directory and cancels the plan. */
@ApplicationScoped
public class Closing {
    private final EntityManager database;
    private final Audit audit;
    private final Clock clock;

    Closing(EntityManager database, Audit audit, Clock clock) {
        this.database = database;
        this.audit = audit;
        this.clock = clock;
    }

    public boolean isClosed(String orgId) {
        return !database.createNativeQuery("select 1 from organization where id = ?1 and state = 'closed'")
                .setParameter(1, orgId)
                .getResultList()
                .isEmpty();
    }

    /** Does nothing if the organisation is closed already. */
    public void close(Scope scope) {
        int closed = database.createNativeQuery(
                        "update organization set state = 'closed', updated_at = ?2, version = version + 1"
                                + " where id = ?1 and state <> 'closed'")
                .setParameter(1, scope.orgId())
                .setParameter(2, clock.instant())
                .executeUpdate();
        if (closed == 0) {
            return;
        }
        database.createNativeQuery(
                        "update service_account set disabled = true, version = version + 1 where org_id = ?1")
                .setParameter(1, scope.orgId())
                .executeUpdate();
        database.createNativeQuery("update invitation set state = 'revoked' where org_id = ?1 and state = 'pending'")
                .setParameter(1, scope.orgId())
                .executeUpdate();
        audit.success(scope, "organization.closed", "/v1/orgs/" + scope.orgId(), Map.of());
    }
}
