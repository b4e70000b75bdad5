package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.plan.Owners;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import java.util.List;

/**
 * Says who may mail people outside an organisation. The owner of an organisation that staff have suspended may not, from
 * any other. Runs in its caller's transaction.
 */
@Singleton
public class Senders {
    private final Sql sql;
    private final Owners owners;
    private final Logins logins;

    private record Login(Principal person, boolean notedDisabled) {}

    Senders(Sql sql, Owners owners, Logins logins) {
        this.sql = sql;
        this.owners = owners;
        this.logins = logins;
    }

    /** Refuses with 403 a caller who may not. */
    public void require(Scope scope) {
        Principal who = scope.principal();
        if (isBarred(scope.orgId(), who.kind(), who.userId())) {
            throw ProblemException.of(
                    ErrorCode.ACCOUNT_SUSPENDED,
                    who.kind() == Principal.Kind.USER
                            ? "You cannot send invitations or confirmation codes while an organisation that you own or"
                                    + " owned is suspended. Contact support."
                            : "Service accounts cannot send invitations or confirmation codes while staff restrict an"
                                    + " owner or admin of this organisation. Ask another member to send it.");
        }
    }

    /** Whether the invitation's sender is blocked, disabled or barred at present. */
    boolean isStopped(InvitationEntity row) {
        return sql.exists(
                        "select 1 from app_user where id = ?1 and blocked_since is not null"
                                + " union all select 1 from service_account where id = ?1 and disabled",
                        row.inviterId)
                || isBarred(row.orgId, row.inviterKind(), row.inviterId)
                || hasDisabledLogin(row.inviterId);
    }

    private boolean hasDisabledLogin(String id) {
        return sql.first(
                        "select sub, email, name, login_disabled from app_user where id = ?1",
                        row -> new Login(
                                new Principal(id, row.getString(1), row.getString(2), row.getString(3)),
                                row.getBoolean(4)),
                        id)
                .filter(login -> logins.isDisabled(login.person(), login.notedDisabled()))
                .isPresent();
    }

    /** A service account stands for everybody who can get a token of it. */
    private boolean isBarred(String orgId, Principal.Kind kind, String id) {
        List<String> addresses = kind == Principal.Kind.USER
                ? sql.list("select email from app_user where id = ?1", Sql.TEXT, id)
                : sql.list(
                        "select distinct u.email from role_assignment a join app_user u on u.id = a.principal_id"
                                + " where a.org_id = ?1 and a.role in ('owner', 'admin')",
                        Sql.TEXT,
                        orgId);
        return addresses.stream().anyMatch(owners::isBarredByStaff);
    }
}
