package io.penstock.controlplane.provisioning.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.AccountStatus;
import io.penstock.controlplane.clients.accountservice.AccountService.GroupStatus;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.provisioning.sharing.SharingClaims;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountPool;
import io.penstock.controlplane.tenants.account.AccountRegions;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.account.CalloutRows;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.GroupScopes;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.project.DefaultReplicas;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.job.Backoff;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Brings the broker to the desired state through account-service and keeps what was observed. Level-triggered: each round sends
 * the whole desired state, so that a lost answer or a crash only costs a repeat.
 */
@ApplicationScoped
public class Reconciler {
    private static final Logger LOG = Logger.getLogger(Reconciler.class);

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    private final CalloutRows callouts;
    private final Tenancy tenancy;
    private final SyncQueue queue;
    private final AccountRepository accounts;
    private final GroupRepository groups;
    private final ProjectRepository projects;
    private final DefaultReplicas replicas;
    private final Accounts factory;
    private final AccountViews views;
    private final SharingClaims sharing;
    private final GroupScopes scopes;
    private final AccountPool shares;
    private final AccountService accountService;
    private final ObjectMapper json;
    private final RegionHealth regionHealth;
    private final Ids ids;
    private final Clock clock;

    Reconciler(
            Tenancy tenancy,
            SyncQueue queue,
            AccountRepository accounts,
            GroupRepository groups,
            ProjectRepository projects,
            DefaultReplicas replicas,
            Accounts factory,
            AccountViews views,
            SharingClaims sharing,
            GroupScopes scopes,
            AccountPool shares,
            AccountService accountService,
            ObjectMapper json,
            RegionHealth regionHealth,
            Ids ids,
            Clock clock,
            CalloutRows callouts) {
        this.callouts = callouts;
        this.tenancy = tenancy;
        this.queue = queue;
        this.accounts = accounts;
        this.groups = groups;
        this.projects = projects;
        this.replicas = replicas;
        this.factory = factory;
        this.views = views;
        this.sharing = sharing;
        this.scopes = scopes;
        this.shares = shares;
        this.accountService = accountService;
        this.json = json;
        this.regionHealth = regionHealth;
        this.ids = ids;
        this.clock = clock;
    }

    private record Desired(
            AccountEntity account, List<GroupEntity> groups, AccountService.AccountSpec spec, boolean hasCalloutRow) {}

    /** One account now, for callers that want to wait for it. Returns whether the broker has everything. */
    public boolean now(String orgId, String accountId) {
        // Taking the account's task spares the workers a repeat.
        Optional<SyncQueue.Task> task = tenancy.worker(() -> queue.take(accountId));
        boolean settled = false;
        try {
            settled = reconcile(orgId, accountId);
            return settled;
        } finally {
            if (task.isPresent()) {
                finish(task.get(), settled);
            }
        }
    }

    /** Sends one group now, and throws if account-service refuses it. */
    public void sendGroup(Reason why, GroupEntity group) {
        push(why, group, views.defaultPermissions(known(why, group.orgId, group.accountId)));
    }

    /**
     * Sends the account's callout, or its deletion, and throws if account-service refuses it. These calls carry no generation, so the
     * row is read again after each: a slow sender then repairs whatever newer state it has overwritten.
     */
    public void sendCallout(Reason why, String orgId, String accountId) {
        CalloutRows.Row sent = null;
        while (true) {
            CalloutRows.Row row =
                    tenancy.runAs(orgId, _ -> callouts.stored(accountId).orElse(null));
            if (row == null || row.equals(sent)) {
                return;
            }
            known(why, orgId, accountId);
            if (row.enabled()) {
                row.spec().targetAccountIds().forEach(target -> known(why, orgId, target));
                accountService.putCallout(why, accountId, row.spec());
            } else {
                accountService.deleteCallout(why, accountId);
            }
            sent = row;
        }
    }

    /** Returns the account, after sending it if account-service may not have it yet. */
    private AccountEntity known(Reason why, String orgId, String accountId) {
        AccountEntity account = tenancy.runAs(orgId, scope -> accounts.any(scope, accountId));
        if (account.publicKey == null) {
            accountService.putAccount(
                    why, accountId, tenancy.runAs(orgId, scope -> spec(accounts.any(scope, accountId))), true);
        }
        return account;
    }

    private void finish(SyncQueue.Task task, boolean settled) {
        tenancy.worker(() -> {
            if (settled) {
                queue.done(task);
            } else {
                queue.again(task, POLL, false);
            }
            return null;
        });
    }

    void work(SyncQueue.Task task) {
        try {
            finish(task, reconcile(task.orgId(), task.accountId()));
        } catch (RuntimeException failed) {
            LOG.warnf("account %s is not in sync: %s", task.accountId(), failed.toString());
            tenancy.runAs(task.orgId(), _ -> {
                accounts.update(
                        "syncState = 'failed', syncError = ?1 where id = ?2",
                        "account-service could not be reached or refused",
                        task.accountId());
                queue.keep(task.accountId());
                return null;
            });
            tenancy.worker(() -> {
                queue.again(task, RETRY.pause(task.attempts()), true);
                return null;
            });
        }
    }

    private boolean reconcile(String orgId, String accountId) {
        Desired desired = tenancy.runAs(orgId, scope -> {
            AccountEntity account = accounts.any(scope, accountId);
            return new Desired(
                    account,
                    groups.list("orgId = ?1 and accountId = ?2 order by id", orgId, accountId),
                    spec(account),
                    callouts.stored(accountId).isPresent());
        });
        if ("deleting".equals(desired.account().state)) {
            return true;
        }
        try {
            return send(orgId, accountId, desired);
        } catch (RuntimeException failed) {
            tenancy.runAs(orgId, _ -> resyncIfOutdated(desired));
            throw failed;
        }
    }

    /**
     * Groups are sent without a generation, so a slow round can overwrite what a later one has sent, after that one has finished
     * the task. A round that sent an outdated state therefore queues another. Returns whether it did.
     */
    private boolean resyncIfOutdated(Desired sent) {
        AccountEntity account = sent.account();
        String newer = "id = ?1 and desiredGeneration > ?2";
        boolean outdated = accounts.count(newer, account.id, account.desiredGeneration) > 0
                || sent.groups().stream().anyMatch(group -> groups.count(newer, group.id, group.desiredGeneration) > 0);
        if (outdated) {
            queue.resync(account.orgId, account.id);
        }
        return outdated;
    }

    private boolean send(String orgId, String accountId, Desired desired) {
        Reason why = new Reason("system:reconciler", "account.reconcile", ids.next("req"));
        AccountEntity account = desired.account();
        AccountStatus status = accountService.putAccount(
                why, accountId, desired.spec(), !desired.groups().isEmpty());
        List<Optional<GroupStatus>> groupStates = desired.groups().stream()
                .map(group -> pushOrMarkFailed(why, group, views.defaultPermissions(account)))
                .toList();
        if (desired.hasCalloutRow()) {
            sendCallout(why, orgId, accountId);
        }
        AccountStatus after = accountService.getAccount(why, accountId);
        // Before the account shows as synced, it must be known which regions are still behind.
        regionHealth.refreshIfAnyIsDown();
        return observe(orgId, desired, groupStates, after.publicKey() == null ? status : after);
    }

    /** Everything that stands in the account's claims but its keys. A deleted account is closed and keeps its streams. */
    private AccountService.AccountSpec spec(AccountEntity account) {
        PermissionSet permissions = views.defaultPermissions(account);
        ObjectNode mappings = json.createObjectNode();
        for (SubjectMapping mapping : views.mappings(account)) {
            ArrayNode to = mappings.putArray(mapping.subject());
            for (SubjectMapping.Destination destination : mapping.destinations()) {
                to.addObject()
                        .put("subject", destination.subject())
                        .put("weight", destination.weight())
                        .put("cluster", destination.cluster() == null ? "" : destination.cluster());
            }
        }
        List<String> tags = new ArrayList<>(replicas.tags(projects.findById(account.projectId)));
        tags.addAll(AccountRegions.tags(account));
        if (!account.boundTags.isEmpty()) {
            tags.addAll(List.of(account.boundTags.split(",")));
        }
        return new AccountService.AccountSpec(
                account.desiredGeneration,
                account.name,
                PlanClaims.limits(account, views.limits(account)).withoutArchive(json),
                account.effectiveRateLimits(),
                permissions == null ? null : scopes.permissions(permissions),
                sharing.exports(account.id),
                sharing.imports(account.id),
                mappings,
                PlanClaims.tags(account, shares.hold(account), tags),
                "active".equals(account.state) ? "active" : "suspended");
    }

    /** Empty for a group that is being deleted or a tenant's key that is refused. Neither holds up the account. */
    private Optional<GroupStatus> pushOrMarkFailed(Reason why, GroupEntity group, PermissionSet defaults) {
        try {
            return Optional.of(push(why, group, defaults));
        } catch (ProblemException problem) {
            boolean removed = problem.params().containsKey(AccountService.GROUP_REMOVED);
            if (!removed && !(group.tenantHeld && AccountService.refused(problem))) {
                throw problem;
            }
            tenancy.runAs(
                    group.orgId,
                    _ -> groups.update(
                            "syncState = 'failed', syncError = ?1 where id = ?2", problem.getMessage(), group.id));
            return Optional.empty();
        }
    }

    private GroupStatus push(Reason why, GroupEntity group, PermissionSet defaults) {
        JsonNode template = scopes.forBroker(factory.template(group).orPermissions(defaults));
        GroupStatus status = accountService.putGroup(
                why,
                group.accountId,
                group.id,
                new AccountService.GroupSpec(
                        group.name,
                        group.description,
                        template,
                        group.tenantHeld ? group.publicKey : null,
                        group.tenantHeld ? group.unscoped : null));
        if (group.awaitsRegistration() && tenancy.runAs(group.orgId, _ -> groups.count("id", group.id)) == 0) {
            accountService.deleteGroup(why, group.accountId, group.id);
        } else if (group.tenantHeld && status.publicKey() == null) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "This key was removed before the service was restored from a backup. Delete the group.");
        }
        return status;
    }

    /**
     * Notes what was observed, for the generation that was sent: a change that came meanwhile keeps its `syncing`. Statements and
     * not entities, so that observing does not count as a change of the object and its ETag stays.
     */
    private boolean observe(
            String orgId, Desired desired, List<Optional<GroupStatus>> groupStates, AccountStatus status) {
        boolean synced = "synced".equals(status.syncState());
        return tenancy.runAs(orgId, scope -> {
            String id = desired.account().id;
            long generation = desired.account().desiredGeneration;
            accounts.update("publicKey = ?1, syncError = ?2 where id = ?3", status.publicKey(), status.lastError(), id);
            if (synced) {
                accounts.update("observedGeneration = ?1 where id = ?2 and observedGeneration < ?1", generation, id);
            }
            for (int i = 0; i < groupStates.size(); i++) {
                GroupEntity group = desired.groups().get(i);
                groupStates.get(i).ifPresent(state -> observe(group, state, synced));
            }
            boolean outdated = resyncIfOutdated(desired);
            boolean settled = synced && !outdated && groups.count("accountId = ?1 and syncState = 'syncing'", id) == 0;
            accounts.update(
                    "syncState = ?1, syncSince = ?2 where id = ?3 and desiredGeneration = ?4 and syncState <> ?1",
                    settled ? "synced" : "failed".equals(status.syncState()) ? "failed" : "syncing",
                    clock.instant(),
                    id,
                    generation);
            if (!settled) {
                queue.keep(id);
            }
            return settled;
        });
    }

    private void observe(GroupEntity wanted, GroupStatus status, boolean synced) {
        long generation = wanted.desiredGeneration;
        // A rotation raises the generation, so an earlier round cannot bring back the previous key.
        groups.update(
                "publicKey = ?1, keyVersion = ?2, syncError = null where id = ?3 and (desiredGeneration = ?4 or keyVersion is null)",
                status.publicKey(),
                status.version(),
                wanted.id,
                generation);
        if (synced) {
            groups.update("observedGeneration = ?1 where id = ?2 and observedGeneration < ?1", generation, wanted.id);
        }
        groups.update(
                "syncState = ?1, syncSince = ?2 where id = ?3 and desiredGeneration = ?4 and syncState <> ?1",
                synced ? "synced" : "syncing",
                clock.instant(),
                wanted.id,
                generation);
    }
}
