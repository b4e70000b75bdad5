package io.penstock.controlplane.provisioning.credential;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Prepares an account for MQTT devices, which share one signing-key group. Runs in its caller's transaction. */
@ApplicationScoped
class DeviceGroups {

    private static final String NAME = "mqtt-devices";

    private final AccountRepository accounts;
    private final GroupRepository groups;
    private final Accounts factory;
    private final AccountViews views;
    private final SyncQueue queue;
    private final Audit audit;
    private final ObjectMapper json;
    private final Clock clock;

    DeviceGroups(
            AccountRepository accounts,
            GroupRepository groups,
            Accounts factory,
            AccountViews views,
            SyncQueue queue,
            Audit audit,
            ObjectMapper json,
            Clock clock) {
        this.accounts = accounts;
        this.groups = groups;
        this.factory = factory;
        this.views = views;
        this.queue = queue;
        this.audit = audit;
        this.json = json;
        this.clock = clock;
    }

    /**
     * @param synced whether the broker already has the group and the account's settings
     * @param changes sentences on what was changed, for a dry run
     */
    record Prepared(String groupId, boolean synced, List<String> changes) {}

    /** Allows bearer tokens and creates the group where needed. Each step requires its own permission. */
    Prepared prepare(Scope scope, String accountId) {
        AccountEntity account = accounts.get(scope, accountId);
        // Terraform creates an account's first devices in parallel.
        accounts.getEntityManager().refresh(account, LockModeType.PESSIMISTIC_WRITE);
        List<String> changes = new ArrayList<>();
        if (!views.limits(account).bearerTokensAllowed()) {
            allowBearerTokens(scope, account);
            changes.add(
                    "The account's bearer_tokens_allowed is turned on, for all its signing-key groups with bearer.");
        }
        List<GroupEntity> all = groups.list("accountId = ?1 order by id", accountId);
        GroupEntity group = all.stream()
                .filter(one -> !one.tenantHeld && DeviceTopics.grantsOnlyTags(factory.template(one)))
                .findFirst()
                .orElse(null);
        if (group == null) {
            scope.require(Permission.SIGNING_KEYS_WRITE);
            String name = SiteUsers.freeName(NAME, wanted -> all.stream().anyMatch(one -> one.name.equals(wanted)));
            group = factory.createGroup(
                    scope,
                    accountId,
                    factory.nextGroupId(),
                    name,
                    "MQTT devices, each limited to the topics in its tags",
                    DeviceTopics.TEMPLATE);
            changes.add("The signing-key group " + name
                    + " is created. Whoever may issue credentials can then give a device any topics.");
        }
        boolean synced = changes.isEmpty() && "synced".equals(account.syncState) && "synced".equals(group.syncState);
        return new Prepared(group.id, synced, changes);
    }

    /** The groups whose users are devices. */
    List<String> ids(String accountId) {
        return groups.list("accountId", accountId).stream()
                .filter(group -> DeviceTopics.readsTags(factory.template(group)))
                .map(group -> group.id)
                .toList();
    }

    private void allowBearerTokens(Scope scope, AccountEntity account) {
        scope.require(Permission.ACCOUNTS_WRITE);
        AccountLimits before = views.limits(account);
        AccountLimits after = before.withBearerTokens();
        account.storeLimits(after, json);
        account.updatedAt = clock.instant();
        accounts.flush();
        queue.touch(scope.orgId(), account.id);
        audit.success(
                scope,
                "account.updated",
                "/v1/accounts/" + account.id,
                Audit.named(account.name, Map.of("limits", Map.of("from", before, "to", after))));
    }
}
