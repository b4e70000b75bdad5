package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What people and service accounts of an organisation are called. Runs in its caller's transaction. */
@ApplicationScoped
public class PrincipalNames {
    private final Sql sql;

    PrincipalNames(Sql sql) {
        this.sql = sql;
    }

    /** A person or service account as lists show it. */
    @Schema
    public record PrincipalRef(
            @Doc(values = {"user", "service_account"}) String kind,
            @Doc("`usrp_…` or `sa_…`") String id,

            @Doc("E-mail of a person, name of a service account.")
            String name) {}

    /** By id. Who has left is missing. */
    Map<String, PrincipalRef> find(Scope scope, Collection<String> ids) {
        Map<String, PrincipalRef> out = new HashMap<>();
        if (ids.isEmpty()) {
            return out;
        }
        List<PrincipalRef> found = sql.list(
                "select 'user', u.id, u.email from app_user u join membership m"
                        + " on m.user_id = u.id where m.org_id = ?1 and u.id = any (?2) union all"
                        + " select 'service_account', id, name from service_account where org_id = ?1 and id = any (?2)",
                row -> new PrincipalRef(row.getString(1), row.getString(2), row.getString(3)),
                scope.orgId(),
                ids);
        found.forEach(principal -> out.put(principal.id(), principal));
        return out;
    }

    Optional<PrincipalRef> find(Scope scope, String id) {
        return Optional.ofNullable(find(scope, List.of(id)).get(id));
    }

    Optional<PrincipalRef> memberByEmail(Scope scope, String email) {
        return sql.first(
                "select u.id, u.email from app_user u join membership m"
                        + " on m.user_id = u.id where m.org_id = ?1 and lower(u.email) = lower(?2)",
                row -> new PrincipalRef("user", row.getString(1), row.getString(2)),
                scope.orgId(),
                email.strip());
    }
}
