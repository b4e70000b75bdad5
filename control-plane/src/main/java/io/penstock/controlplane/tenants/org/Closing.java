package io.penstock.controlplane.tenants.org;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.mail.MailQueue;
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
    private final MailQueue mails;

    Closing(Sql sql, Audit audit, Clock clock, MailQueue mails) {
        this.sql = sql;
        this.audit = audit;
        this.clock = clock;
        this.mails = mails;
    }

    public boolean isClosed(String orgId) {
        return sql.exists("select 1 from organization where id = ?1 and state = 'closed'", orgId);
    }

    /** Closes the organisation and mails its members. Does nothing if it is closed already. */
    public void close(Scope scope) {
        if (closeWithoutMail(scope)) {
            mails.toMembers(
                    scope,
                    "Your Penstock organisation was closed",
                    "All its accounts are deleted, with their streams, buckets, snapshots and credentials."
                            + " This cannot be undone.\nYour login stays, and so do your other organisations. Open invoices stay due.");
        }
    }

    /** Returns false if the organisation is closed already. */
    public boolean closeWithoutMail(Scope scope) {
        int closed = sql.update(
                "update organization set state = 'closed', updated_at = ?2, version = version + 1"
                        + " where id = ?1 and state <> 'closed'",
                scope.orgId(),
                clock.instant());
        if (closed == 0) {
            return false;
        }
        sql.update(
                "update service_account set disabled = true, version = version + 1 where org_id = ?1", scope.orgId());
        sql.update("update invitation set state = 'revoked' where org_id = ?1 and state = 'pending'", scope.orgId());
        audit.success(scope, "organization.closed", "/v1/orgs/" + scope.orgId(), Map.of());
        return true;
    }
}
