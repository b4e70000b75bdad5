package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.org.Organizations;
import jakarta.inject.Singleton;
import java.util.Map;

/** Records a change of a person's sign-in in the audit log of every organisation that the person belongs to. */
@Singleton
class MemberAudit {
    private final Organizations organizations;
    private final Tenancy tenancy;
    private final Audit audit;

    MemberAudit(Organizations organizations, Tenancy tenancy, Audit audit) {
        this.organizations = organizations;
        this.tenancy = tenancy;
        this.audit = audit;
    }

    void record(Principal who, String action) {
        for (Organizations.Membership membership : organizations.memberships(who)) {
            tenancy.onOrganization(who.withoutSignInRules(), membership.id(), scope -> {
                audit.success(scope, action, "/v1/orgs/" + scope.orgId() + "/members/" + who.userId(), Map.of());
                return null;
            });
        }
    }
}
