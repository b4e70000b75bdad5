package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.org.OrganizationRepository;
import jakarta.enterprise.context.ApplicationScoped;

/** Finds the account that a share is for, and whether the caller accepts in its name. Runs in its caller's transaction. */
@ApplicationScoped
class ShareTargets {
    private final AccountRepository accounts;
    private final OrganizationRepository organizations;

    ShareTargets(AccountRepository accounts, OrganizationRepository organizations) {
        this.accounts = accounts;
        this.organizations = organizations;
    }

    /** {@code accountId} is null for an account of another organisation. {@code exporterName} is what the target is told. */
    record Target(String publicKey, String accountId, boolean accepted, String exporterName) {}

    Target find(Scope scope, AccountEntity exporter, ShareResource.ShareCreate form) {
        if ((form.targetAccountId() == null) == (form.targetPublicKey() == null)) {
            throw Shares.invalid(
                    "target_account_id", "exclusive", "give exactly one of target_account_id and target_public_key");
        }
        AccountEntity target = target(scope, form);
        String key = target == null ? form.targetPublicKey() : Shares.known(target);
        if (key.equals(exporter.publicKey)) {
            throw Shares.invalid("target_account_id", "other", "an account cannot share with itself");
        }
        return new Target(
                key,
                target == null ? null : target.id,
                accepted(scope, form, target),
                organizations.findById(scope.orgId()).name + ", " + exporter.name);
    }

    /** An account of the same organisation, also when it was named by its key; else null. */
    private AccountEntity target(Scope scope, ShareResource.ShareCreate form) {
        AccountEntity target = form.targetAccountId() == null
                ? accounts.find("publicKey", form.targetPublicKey()).firstResult()
                : accounts.findById(form.targetAccountId());
        if (form.targetAccountId() != null
                && (target == null || target.deletedAt != null || !target.orgId.equals(scope.orgId()))) {
            throw Shares.invalid("target_account_id", "exists", "the organisation has no such account");
        }
        return target;
    }

    private static boolean accepted(Scope scope, ShareResource.ShareCreate form, AccountEntity target) {
        if (target == null) {
            if (Boolean.TRUE.equals(form.autoAccept())) {
                throw Shares.invalid("auto_accept", "own", "only accounts of the own organisation can be accepted for");
            }
            return false;
        }
        boolean mayDecide = scope.rights().allows(Permission.SHARING_WRITE, target.projectId);
        if (Boolean.TRUE.equals(form.autoAccept()) && !mayDecide) {
            scope.require(Permission.SHARING_WRITE, target.projectId);
        }
        return mayDecide && (form.autoAccept() == null || form.autoAccept());
    }
}
