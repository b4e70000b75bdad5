package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.KeyType;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.KeyFields;
import io.penstock.controlplane.provisioning.reconcile.Reconciler;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Creates signing-key groups whose key the tenant holds. */
@ApplicationScoped
class TenantGroups {
    static final int MAX_PER_ACCOUNT = 100;

    private static final Logger LOG = Logger.getLogger(TenantGroups.class);

    private final Caller caller;
    private final Commands commands;
    private final AccountRepository accounts;
    private final GroupRepository groups;
    private final Accounts factory;
    private final CredentialViews views;
    private final Reconciler reconciler;
    private final AccountService accountService;
    private final Locator locator;

    TenantGroups(
            Caller caller,
            Commands commands,
            AccountRepository accounts,
            GroupRepository groups,
            Accounts factory,
            CredentialViews views,
            Reconciler reconciler,
            AccountService accountService,
            Locator locator) {
        this.caller = caller;
        this.commands = commands;
        this.accounts = accounts;
        this.groups = groups;
        this.factory = factory;
        this.views = views;
        this.reconciler = reconciler;
        this.accountService = accountService;
        this.locator = locator;
    }

    /** The row is stored before account-service hears of the key, so no key ever signs without being listed. */
    Change<CredentialViews.SigningKeyGroup> create(String account, GroupResource.SigningKeyGroupCreate form) {
        var key = new Accounts.TenantKey(
                KeyFields.publicKey(KeyType.ACCOUNT, "public_key", form.publicKey()),
                Boolean.TRUE.equals(form.unscoped()));
        checkTemplate(key.unscoped(), form.template());
        return commands.resumable(earlier -> {
                    GroupEntity group = commands.commit(
                            account,
                            scope -> Outcome.of(earlier.flatMap(since -> withKey(account, key)
                                            .filter(one -> one.tenantHeld && !one.createdAt.isBefore(since)))
                                    .orElseGet(() -> insert(scope, account, form, key))));
                    register(group);
                    return caller.onResource(account, scope -> views.group(groups.get(scope, group.id)));
                })
                .plan(() -> commands.rolledBack(
                        account, scope -> Outcome.of(views.group(insert(scope, account, form, key)))));
    }

    /** An unscoped group shows the open template, so a client may send that one back. */
    static void checkTemplate(boolean unscoped, ScopeTemplate template) {
        if (unscoped && template != null && !template.withDefaults().equals(ScopeTemplate.everything())) {
            throw ProblemException.invalid(
                    "template",
                    "unscoped",
                    "an unscoped group has no template; each user JWT brings its own permissions");
        }
    }

    private GroupEntity insert(
            Scope scope, String account, GroupResource.SigningKeyGroupCreate form, Accounts.TenantKey key) {
        AccountEntity owner = accounts.get(scope, account);
        accounts.getEntityManager().refresh(owner, LockModeType.PESSIMISTIC_WRITE);
        if (key.publicKey().equals(owner.publicKey) || withKey(account, key).isPresent()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "The account already uses this key. Generate a new key pair for the group.");
        }
        if (groups.countTenantHeld(account) >= MAX_PER_ACCOUNT) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An account has at most " + MAX_PER_ACCOUNT
                                    + " groups with your own keys. Delete one first.")
                    .param("limit", MAX_PER_ACCOUNT);
        }
        return factory.createGroup(
                scope, account, factory.nextGroupId(), form.name(), form.description(), form.template(), key);
    }

    private Optional<GroupEntity> withKey(String account, Accounts.TenantKey key) {
        return groups.find("accountId = ?1 and publicKey = ?2", account, key.publicKey())
                .firstResultOptional();
    }

    /** A refused group is removed again. During an outage the group stays, and the reconciler registers it later. */
    private void register(GroupEntity group) {
        try {
            reconciler.sendGroup(caller.reason("signing_key_group.create"), group);
        } catch (RuntimeException failed) {
            if (failed instanceof ProblemException problem && AccountService.refused(problem)) {
                remove(group, problem);
                afterDeletion(group);
                throw problem;
            }
            LOG.warnf("the key of group %s is registered later: %s", group.id, failed.toString());
        }
    }

    private void remove(GroupEntity group, ProblemException refusal) {

        commands.commit(group.accountId, _ -> {
            groups.deleteById(group.id);
            locator.remove(group.id);
            return Outcome.of(null)
                    .audited(
                            "signing_key_group.deleted",
                            "/v1/signing-key-groups/" + group.id,
                            Map.of("name", group.name, "reason", refusal.getMessage()));
        });
    }

    /** Removes a key that the reconciler registered for the first time just before its row was deleted. */
    void afterDeletion(GroupEntity group) {
        if (group.awaitsRegistration()) {
            accountService.deleteGroup(caller.reason("signing_key_group.delete"), group.accountId, group.id);
        }
    }
}
