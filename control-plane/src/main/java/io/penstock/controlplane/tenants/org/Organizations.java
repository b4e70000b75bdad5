package io.penstock.controlplane.tenants.org;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.SignInRules;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Which organisations a person or service account belongs to. */
@ApplicationScoped
public class Organizations {
    private final Tenancy tenancy;
    private final EntityManager database;

    Organizations(Tenancy tenancy, EntityManager database) {
        this.tenancy = tenancy;
        this.database = database;
    }

    /** An organisation and the strongest role in the whole of it; null when there are roles in projects only. `needs` is what the session lacks there, or null. */
    public record Membership(String id, String name, String role, String needs) {}

    /** Those of {@link #memberships} that admit the session. */
    public List<Membership> admitting(Principal who) {
        return memberships(who).stream().filter(one -> one.needs() == null).toList();
    }

    /** In order of ids. With a token or by single sign-on, only the one organisation that it works in. */
    public List<Membership> memberships(Principal who) {
        List<?> rows = tenancy.asUser(
                who,
                () -> database.createNativeQuery("select o.id, o.name, a.role, " + SignInRules.COLUMNS
                                + " from organization o left join role_assignment a"
                                + " on a.org_id = o.id and a.principal_id = ?1 and a.project_id is null"
                                + " where exists (select from membership m where m.org_id = o.id and m.user_id = ?1)"
                                + " or exists (select from service_account s where s.org_id = o.id and s.id = ?1)"
                                + " order by o.id")
                        .setParameter(1, who.userId())
                        .getResultList());
        Map<String, Membership> strongest = new LinkedHashMap<>();
        for (Object row : rows) {
            Object[] fields = (Object[]) row;
            String id = (String) fields[0];
            SignInRules rules = SignInRules.of(id, fields, 3);
            if ((who.token() == null || who.token().orgId().equals(id)) && rules.visibleTo(who.signIn())) {
                String role = (String) fields[2];
                String needs = rules.need(who.signIn(), Role.OWNER.code().equals(role))
                        .map(SignInRules.Need::code)
                        .orElse(null);
                strongest.merge(id, new Membership(id, (String) fields[1], role, needs), Organizations::stronger);
            }
        }
        return List.copyOf(strongest.values());
    }

    private static Membership stronger(Membership one, Membership other) {
        return Role.of(one.role()).compareTo(Role.of(other.role())) <= 0 ? one : other;
    }
}
