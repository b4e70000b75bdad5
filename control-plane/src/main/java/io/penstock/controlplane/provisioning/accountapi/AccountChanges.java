package io.penstock.controlplane.provisioning.accountapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.provisioning.sharing.AccountSharing;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountPool;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountUse;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.account.ChosenLimits;
import io.penstock.controlplane.tenants.account.DefaultLimits;
import io.penstock.controlplane.tenants.account.RateLimitsPatch;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.group.TemplateCheck;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.controlplane.tenants.plan.Room;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Settings of an account and what a change of them does. Runs in its caller's transaction. */
@ApplicationScoped
public class AccountChanges {
    private final AccountRepository accounts;
    private final AccountSharing sharing;
    private final AccountViews views;
    private final Accounts factory;
    private final TemplateCheck templates;
    private final SyncQueue queue;
    private final ProjectRepository projects;
    private final Clock clock;
    private final DefaultPermissions defaults;
    private final ObjectMapper json;
    private final Pool pool;
    private final AccountPool shares;
    private final RegionChanges regionChanges;

    AccountChanges(
            AccountRepository accounts,
            AccountSharing sharing,
            AccountViews views,
            Accounts factory,
            TemplateCheck templates,
            SyncQueue queue,
            ProjectRepository projects,
            Clock clock,
            DefaultPermissions defaults,
            ObjectMapper json,
            Pool pool,
            AccountPool shares,
            RegionChanges regionChanges) {
        this.accounts = accounts;
        this.sharing = sharing;
        this.views = views;
        this.factory = factory;
        this.templates = templates;
        this.queue = queue;
        this.projects = projects;
        this.clock = clock;
        this.defaults = defaults;
        this.json = json;
        this.pool = pool;
        this.shares = shares;
        this.regionChanges = regionChanges;
    }

    /** Checks everything that needs no database. */
    void validate(PermissionSet permissions, List<SubjectMapping> mappings) {
        if (permissions != null) {
            templates.validate("default_permissions", permissions.asTemplate());
        }
        if (mappings != null) {
            SubjectMapping.checked(mappings);
        }
    }

    /** The body of a patch, with the limit of a new account in the place of each limit that is null. */
    byte[] withDefaultLimits(ObjectNode patch, DefaultLimits fitted) {
        ObjectNode out = patch.deepCopy();
        JsonNode initial = json.valueToTree(fitted.account());
        JsonNode limits = out.path("limits");
        replaceNulls(limits, initial);
        replaceNulls(limits.path("jetstream"), initial.path("jetstream"));
        List<String> tiers =
                limits.path("tiers").propertyStream().map(Map.Entry::getKey).toList();
        if (!tiers.isEmpty()) {
            JsonNode ofTier = json.valueToTree(fitted.tier(tiers));
            limits.path("tiers").forEach(tier -> replaceNulls(tier, ofTier));
        }
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void replaceNulls(JsonNode given, JsonNode initial) {
        for (Map.Entry<String, JsonNode> limit : initial.properties()) {
            if (given instanceof ObjectNode object
                    && given.path(limit.getKey()).isNull()
                    && limit.getValue().isValueNode()) {
                object.set(limit.getKey(), limit.getValue());
            }
        }
    }

    /** The default limits that fit this account into its organisation's plan. */
    DefaultLimits defaultLimits(Scope scope, String id) {
        return shares.defaults(pool.room(scope), id);
    }

    Outcome<AccountResource.Account> create(Scope scope, String project, AccountResource.AccountCreate form) {
        pool.lock(scope.orgId());
        pool.requireOpen(scope.orgId());
        boolean production = projects.get(scope, project).isProduction();
        AccountEntity row = factory.create(
                scope,
                project,
                factory.nextAccountId(),
                form.name(),
                (fresh, fitted) -> apply(fresh, form, production, fitted));
        factory.createGroup(scope, row.id, factory.nextGroupId(), Accounts.DEFAULT_GROUP, "", null);
        return Outcome.of(AccountResource.Account.of(row, views));
    }

    /** Fills a new account's settings in, before it is written first. */
    private void apply(
            AccountEntity row, AccountResource.AccountCreate form, boolean protectedByProject, DefaultLimits fitted) {
        row.deletionProtection = form.deletionProtection() == null ? protectedByProject : form.deletionProtection();
        regionChanges.applyToNew(row, form);
        if (form.limits() != null) {
            row.storeLimits(form.limits().onto(fitted.account(), fitted), json);
            ChosenLimits.created(row, json.valueToTree(form.limits()));
        }
        row.rateLimits = RateLimitsPatch.apply(form.rateLimits(), RateLimits.NONE);
        if (form.defaultPermissions() != null) {
            row.defaultPermissions = factory.write(form.defaultPermissions().withDefaults());
        }
        if (form.mappings() != null) {
            row.mappings = factory.write(SubjectMapping.checked(form.mappings()));
        }
    }

    /** `raw` tells null, which resets, from absent, which leaves. `use` is needed with limits. */
    Outcome<AccountResource.Account> update(
            Scope scope,
            String id,
            String ifMatch,
            ObjectNode raw,
            AccountResource.AccountPatch patch,
            AccountUse.Use use) {
        Room room = patch.limits() == null && patch.rateLimits() == null ? null : pool.room(scope);
        AccountEntity row = accounts.get(scope, id);
        Etags.check(ifMatch, Etags.ofVersion(row.version));
        Change change = new Change(row, AccountResource.Account.of(row, views));
        change.name(patch.name());
        change.protection(patch.deletionProtection());
        change.regions(regionChanges.patched(regionChanges.current(row), raw, patch));
        if (patch.limits() != null) {
            AccountLimits next = patch.limits().onto(change.before.limits(), shares.defaults(room, id));
            change.limits(scope, room, next, use);
            ChosenLimits.patched(row, raw.path("limits"), change.before.limits(), next);
        }
        change.rates(room, RateLimitsPatch.apply(patch.rateLimits(), row.rateLimits));
        if (raw.has("default_permissions")) {
            change.permissions(patch.defaultPermissions());
        }
        if (raw.has("mappings")) {
            change.mappings(patch.mappings());
        }
        if (change.made.containsKey("default_permissions")) {
            scope.requireAllGroups("change the default permissions, which could widen a group");
        }
        if (!change.made.isEmpty()) {
            row.updatedAt = clock.instant();
            if (change.broker) {
                touch(scope, row);
            }
        }
        accounts.flush();
        Outcome<AccountResource.Account> outcome =
                Outcome.changed(change.before, AccountResource.Account.of(row, views));
        if (!change.made.isEmpty()) {
            outcome = outcome.audited("account.updated", "/v1/accounts/" + id, Audit.named(row.name, change.made));
        }
        return change.made.containsKey("default_permissions")
                ? defaults.reach(id, change.before.defaultPermissions(), outcome)
                : outcome;
    }

    /** Takes the settings of an account over one by one, and notes what differs. */
    private final class Change {
        private final AccountEntity row;
        private final AccountResource.Account before;

        /** For the audit log. */
        private final Map<String, Object> made = new LinkedHashMap<>();

        /** Whether the broker is to hear of it. */
        private boolean broker;

        Change(AccountEntity row, AccountResource.Account before) {
            this.row = row;
            this.before = before;
        }

        void name(String next) {
            if (next != null && !next.equals(row.name)) {
                made.put("name", Map.of("from", row.name, "to", next));
                row.name = next;
                broker = true;
            }
        }

        void protection(Boolean next) {
            if (next != null && next != row.deletionProtection) {
                made.put("deletion_protection", next);
                row.deletionProtection = next;
            }
        }

        void regions(RegionChoice next) {
            if (!next.open().equals(before.regions()) || regionChanges.hasRetiredHome(row)) {
                made.put("regions", Map.of("from", before.regions(), "to", next.open()));
                made.put("home_region", next.home());
                regionChanges.store(row, next);
                broker = true;
            }
        }

        void limits(Scope scope, Room room, AccountLimits next, AccountUse.Use use) {
            if (!next.equals(before.limits())) {
                AccountUse.requireRoom(
                        before.limits(),
                        next,
                        use,
                        sharing.exports(row.id).size(),
                        sharing.imports(row.id).size());
                AccountUse.requireReserved(before.limits(), next, use, room);
                shares.change(scope, room, row, next);
                made.put("limits", Map.of("from", before.limits(), "to", next));
                row.storeLimits(next, json);
                broker = true;
            }
        }

        void rates(Room room, RateLimits next) {
            if (!next.equals(before.rateLimits())) {
                shares.setRates(room, row, before.rateLimits(), next);
                made.put("rate_limits", Map.of("from", before.rateLimits(), "to", next));
                broker = true;
            }
        }

        /** Null takes them away. */
        void permissions(PermissionSet asked) {
            PermissionSet next = asked == null ? null : asked.withDefaults();
            if (!Objects.equals(next, before.defaultPermissions())) {
                made.put("default_permissions", next == null ? "none" : next);
                row.defaultPermissions = next == null ? null : factory.write(next);
                broker = true;
            }
        }

        /** Null takes them away. */
        void mappings(List<SubjectMapping> asked) {
            List<SubjectMapping> next = asked == null ? List.of() : SubjectMapping.checked(asked);
            if (!next.equals(before.mappings())) {
                made.put("mappings", next);
                row.mappings = factory.write(next);
                broker = true;
            }
        }
    }

    /** Writes the row, has the broker told of it, and reads it again with its new generation. */
    void touch(Scope scope, AccountEntity row) {
        accounts.flush();
        queue.touch(scope.orgId(), row.id);
        accounts.getEntityManager().refresh(row);
    }
}
