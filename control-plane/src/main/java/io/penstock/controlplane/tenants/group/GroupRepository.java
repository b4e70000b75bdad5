package io.penstock.controlplane.tenants.group;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;

/** Signing-key groups of one organisation. */
@ApplicationScoped
public class GroupRepository extends TenantRepository<GroupEntity> {

    /** The group for a new user: `id` of the account, or the one called `default` when `id` is null. */
    public GroupEntity ofAccount(Scope scope, String accountId, String id) {
        GroupEntity group = id == null
                ? find("orgId = ?1 and accountId = ?2 and name = 'default'", scope.orgId(), accountId)
                        .firstResult()
                : findById(id);
        if (group == null || !group.accountId.equals(accountId)) {
            throw ProblemException.invalid(
                    "signing_key_group_id", "exists", "the account has no such signing-key group");
        }
        if (group.tenantHeld) {
            throw ProblemException.invalid(
                    "signing_key_group_id",
                    "tenant_held_key",
                    "you hold the key of the group " + group.name
                            + ", so the service cannot sign for it. Sign the JWT yourself, or choose another group");
        }
        return group;
    }

    public long countTenantHeld(String accountId) {
        return count("accountId = ?1 and tenantHeld = true", accountId);
    }
}
