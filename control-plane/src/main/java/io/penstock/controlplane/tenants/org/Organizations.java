package io.penstock.controlplane.tenants.org;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.SignInRules;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.sql.Sql;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Which organisations a person or service account belongs to. */
@ApplicationScoped
public class Organizations {
    private final Tenancy tenancy;
    private final Sql sql;

    private record Held(String name, String role, SignInRules rules) {}

    Organizations(Tenancy tenancy, Sql sql) {
        this.tenancy = tenancy;
        this.sql = sql;
    }

    /** An organisation and the strongest role in the whole of it; null when there are roles in projects only. `needs` is what the session lacks there, or null. */
    @Schema
    public record Membership(
            @Doc(id = "org") String id,
            String name,

            @Nullable
            @Doc(
                    value = "Strongest role in the whole organisation; null when there are roles in projects only.",
                    schema = "Role")
            String role,

            @Nullable
            @Doc(
                    value = "What the organisation requires and this session lacks. Calls to it then give 403 "
                            + "`sso_required` or `second_factor_required`.",
                    values = {"sso", "second_factor"})
            String needs) {}

    /** Those of {@link #memberships} that admit the session. */
    public List<Membership> admitting(Principal who) {
        return memberships(who).stream().filter(one -> one.needs() == null).toList();
    }

    /** In order of ids. With a token or by single sign-on, only the one organisation that it works in. */
    public List<Membership> memberships(Principal who) {
        List<Held> rows = tenancy.asUser(
                who,
                () -> sql.list(
                        "select o.id, o.name, a.role, " + SignInRules.COLUMNS
                                + " from organization o left join role_assignment a"
                                + " on a.org_id = o.id and a.principal_id = ?1 and a.project_id is null"
                                + " where exists (select from membership m where m.org_id = o.id and m.user_id = ?1)"
                                + " or exists (select from service_account s where s.org_id = o.id and s.id = ?1)"
                                + " order by o.id",
                        row -> new Held(row.getString(2), row.getString(3), SignInRules.of(row.getString(1), row)),
                        who.userId()));
        Map<String, Membership> strongest = new LinkedHashMap<>();
        for (Held row : rows) {
            SignInRules rules = row.rules();
            String id = rules.orgId();
            if ((who.token() == null || who.token().orgId().equals(id)) && rules.visibleTo(who.signIn())) {
                String role = row.role();
                String needs = rules.need(who.signIn(), Role.OWNER.code().equals(role))
                        .map(SignInRules.Need::code)
                        .orElse(null);
                strongest.merge(id, new Membership(id, row.name(), role, needs), Organizations::stronger);
            }
        }
        return List.copyOf(strongest.values());
    }

    private static Membership stronger(Membership one, Membership other) {
        return Role.of(one.role()).compareTo(Role.of(other.role())) <= 0 ? one : other;
    }
}
