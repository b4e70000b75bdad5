package io.penstock.controlplane.tenants.org;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.Map;

/** Marks an organisation as closed, in its caller's transaction. Billing learns of it through the directory and cancels the plan. */
@ApplicationScoped
public class Closing {
    private final Sql sql;
    private final Audit audit;
    private final Clock clock;

    Closing(Sql sql, Audit audit, Clock clock) {
        this.sql = sql;
        this.audit = audit;
        this.clock = clock;
    }

    public boolean isClosed(String orgId) {
        return sql.exists("select 1 from organization where id = ?1 and state = 'closed'", orgId);
    }

    /** Does nothing if the organisation is closed already. */
    public void close(Scope scope) {
        int closed = sql.update(
                "update organization set state = 'closed', updated_at = ?2, version = version + 1"
                        + " where id = ?1 and state <> 'closed'",
                scope.orgId(),
                clock.instant());
        if (closed == 0) {
            return;
        }
        sql.update(
                "update service_account set disabled = true, version = version + 1 where org_id = ?1", scope.orgId());
        sql.update("update invitation set state = 'revoked' where org_id = ?1 and state = 'pending'", scope.orgId());
        audit.success(scope, "organization.closed", "/v1/orgs/" + scope.orgId(), Map.of());
    }
}
