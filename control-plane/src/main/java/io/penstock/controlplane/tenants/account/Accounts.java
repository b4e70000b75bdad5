package io.penstock.controlplane.tenants.account;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.controlplane.tenants.plan.Room;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.function.BiConsumer;

/** Makes accounts with their first signing-key group. Every method runs in its caller's transaction. */
@ApplicationScoped
public class Accounts {
    /** Name of the group that comes with an account. */
    public static final String DEFAULT_GROUP = "default";

    private final AccountRepository accounts;
    private final GroupRepository groups;
    private final SyncQueue queue;
    private final Locator locator;
    private final Audit audit;
    private final ObjectMapper json;
    private final Ids ids;
    private final Clock clock;
    private final Pool pool;
    private final AccountPool shares;
    private final AccountRegions regions;

    Accounts(
            AccountRepository accounts,
            GroupRepository groups,
            SyncQueue queue,
            Locator locator,
            Audit audit,
            ObjectMapper json,
            Ids ids,
            Clock clock,
            Pool pool,
            AccountPool shares,
            AccountRegions regions) {
        this.accounts = accounts;
        this.groups = groups;
        this.queue = queue;
        this.locator = locator;
        this.audit = audit;
        this.json = json;
        this.ids = ids;
        this.clock = clock;
        this.pool = pool;
        this.shares = shares;
        this.regions = regions;
    }

    public AccountEntity create(Scope scope, String projectId, String id, String name) {
        return create(scope, projectId, id, name, (row, defaults) -> {});
    }

    /** `settings` fills in what the caller wants otherwise than by default. */
    public AccountEntity create(
            Scope scope, String projectId, String id, String name, BiConsumer<AccountEntity, DefaultLimits> settings) {
        Room room = pool.room(scope);
        DefaultLimits defaults = shares.defaults(room, id);
        Instant now = clock.instant();
        AccountEntity account = new AccountEntity();
        account.id = id;
        account.orgId = scope.orgId();
        account.projectId = projectId;
        account.name = name;
        account.state = "active";
        account.storeLimits(defaults.account(), json);
        account.homeRegion = regions.forNewAccount();
        account.desiredGeneration = 1;
        account.syncState = "syncing";
        account.syncSince = now;
        account.createdAt = now;
        account.updatedAt = now;
        settings.accept(account, defaults);
        shares.admit(room, account);
        locator.add(id, scope.orgId(), projectId);
        accounts.persistAndFlush(account);
        audit.success(scope, "account.created", "/v1/accounts/" + id, Map.of("name", name));
        return account;
    }

    public GroupEntity createGroup(
            Scope scope, String accountId, String id, String name, String description, ScopeTemplate template) {
        return createGroup(scope, accountId, id, name, description, template, null);
    }

    /** A signing key whose seed stays with the tenant. */
    public record TenantKey(String publicKey, boolean unscoped) {}

    /** With a null {@code key}, account-service makes one. */
    public GroupEntity createGroup(
            Scope scope,
            String accountId,
            String id,
            String name,
            String description,
            ScopeTemplate template,
            TenantKey key) {
        Instant now = clock.instant();
        GroupEntity group = new GroupEntity();
        if (key != null) {
            group.tenantHeld = true;
            group.publicKey = key.publicKey();
            group.unscoped = key.unscoped();
        }
        group.id = id;
        group.orgId = scope.orgId();
        group.accountId = accountId;
        group.name = name;
        group.description = description == null ? "" : description;
        store(group, template == null ? ScopeTemplate.everything() : template.forNewGroup());
        group.desiredGeneration = 1;
        group.syncState = "syncing";
        group.syncSince = now;
        group.createdAt = now;
        group.updatedAt = now;
        locator.add(id, scope.orgId(), accountId);
        queue.resync(scope.orgId(), accountId);
        groups.persistAndFlush(group);
        audit.success(scope, "signing_key_group.created", "/v1/signing-key-groups/" + id, group.auditDetails());
        return group;
    }

    public String nextAccountId() {
        return ids.next("acct");
    }

    public String nextGroupId() {
        return ids.next("skg");
    }

    public ScopeTemplate template(GroupEntity group) {
        return read(group.template, ScopeTemplate.class)
                .withConnections(group.userConnections == null ? -1 : group.userConnections);
    }

    /** The bound has a column, because a replica of the previous release refuses JSON with a field that it does not know. */
    public void store(GroupEntity group, ScopeTemplate template) {
        ObjectNode fields = json.valueToTree(template);
        group.template = write(fields.without("connections"));
        group.userConnections = template.connections();
    }

    public String write(Object value) {
        try {
            return json.writeValueAsString(value);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private <T> T read(String text, Class<T> type) {
        try {
            return json.readValue(text, type);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("a stored " + type.getSimpleName() + " cannot be read", damaged);
        }
    }
}
