package io.penstock.controlplane.provisioning.accountapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.clients.broker.BrokerUsage;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.clients.region.Region;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.provisioning.reconcile.Holds;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountPool;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountUse;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.account.DefaultLimits;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.controlplane.tenants.account.SyncView;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.controlplane.tenants.project.ProjectEntity;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Accounts. */
@Path("/v1")
@Produces("application/json")
@RunOnVirtualThread
public class AccountResource {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final ProjectRepository projects;
    private final AccountRepository accounts;
    private final Accounts factory;
    private final AccountViews views;
    private final AccountChanges changes;
    private final AccountDeletion deletion;
    private final AccountUse use;
    private final Commands commands;
    private final DryRuns dryRuns;
    private final BrokerUsage usage;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;
    private final Pool pool;
    private final AccountPool shares;
    private final Holds holds;
    private final CreationQueue creations;
    private final Regions regions;
    private final RegionChanges regionChanges;
    private final boolean tlsRequired;

    AccountResource(
            RequestInfo request,
            Tenancy tenancy,
            ProjectRepository projects,
            AccountRepository accounts,
            Accounts factory,
            AccountViews views,
            AccountChanges changes,
            AccountDeletion deletion,
            AccountUse use,
            Commands commands,
            DryRuns dryRuns,
            BrokerUsage usage,
            Paging paging,
            Bodies bodies,
            Idempotency idempotency,
            Pool pool,
            AccountPool shares,
            Holds holds,
            CreationQueue creations,
            Regions regions,
            RegionChanges regionChanges,
            @ConfigProperty(name = "penstock.tls-required", defaultValue = "false") boolean tlsRequired) {
        this.request = request;
        this.tenancy = tenancy;
        this.projects = projects;
        this.accounts = accounts;
        this.factory = factory;
        this.views = views;
        this.changes = changes;
        this.deletion = deletion;
        this.use = use;
        this.commands = commands;
        this.dryRuns = dryRuns;
        this.usage = usage;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
        this.pool = pool;
        this.shares = shares;
        this.holds = holds;
        this.creations = creations;
        this.regions = regions;
        this.regionChanges = regionChanges;
        this.tlsRequired = tlsRequired;
    }

    /** An account as it is shown. */
    public record Account(
            String id,
            String organizationId,
            String projectId,
            String name,
            String publicKey,
            String state,
            String homeRegion,
            List<String> regions,
            List<String> pendingRegions,
            AccountLimits limits,
            RateLimits rateLimits,
            RateLimits effectiveRateLimits,
            boolean deletionProtection,
            PermissionSet defaultPermissions,
            List<SubjectMapping> mappings,
            Instant deletedAt,
            Instant purgeAt,
            BrokerUsage.AccountUsage usage,
            SyncView sync,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {
        static Account of(AccountEntity row, AccountViews views) {
            List<String> open = views.regions(row);
            return new Account(
                    row.id,
                    row.orgId,
                    row.projectId,
                    row.name,
                    row.publicKey,
                    row.state,
                    open.getFirst(),
                    open,
                    views.pendingRegions(row),
                    views.limits(row),
                    row.rateLimits,
                    row.effectiveRateLimits(),
                    row.deletionProtection,
                    views.defaultPermissions(row),
                    views.mappings(row),
                    row.deletedAt,
                    row.purgeAt,
                    null,
                    AccountViews.sync(row),
                    row.createdAt,
                    row.updatedAt,
                    Etags.ofVersion(row.version));
        }

        Account with(BrokerUsage.AccountUsage measured) {
            return new Account(
                    id,
                    organizationId,
                    projectId,
                    name,
                    publicKey,
                    state,
                    homeRegion,
                    regions,
                    pendingRegions,
                    limits,
                    rateLimits,
                    effectiveRateLimits,
                    deletionProtection,
                    defaultPermissions,
                    mappings,
                    deletedAt,
                    purgeAt,
                    measured,
                    sync,
                    createdAt,
                    updatedAt,
                    etag);
        }
    }

    /** A new account. */
    public record AccountCreate(
            @NotNull(message = "a name is needed") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            String homeRegion,
            List<String> regions,
            AccountLimitsPatch limits,
            JsonNode rateLimits,
            Boolean deletionProtection,
            PermissionSet defaultPermissions,
            List<SubjectMapping> mappings) {}

    /** What may be changed. */
    public record AccountPatch(
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            String homeRegion,
            List<String> regions,
            AccountLimitsPatch limits,
            JsonNode rateLimits,
            Boolean deletionProtection,
            PermissionSet defaultPermissions,
            List<SubjectMapping> mappings) {}

    /** Where clients connect. The URLs beside {@code regions} are those of the home region. */
    public record ConnectInfo(
            List<String> clientUrls,
            List<String> websocketUrls,
            boolean tlsRequired,
            String accountPublicKey,
            String serverVersion,
            String jetstreamDomain,
            List<RegionUrls> regions) {}

    /** Where clients connect in one region. */
    public record RegionUrls(String name, List<String> clientUrls, List<String> websocketUrls, List<String> leafUrls) {}

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/projects/{project}/accounts")
    public Paging.Page<Account> list(
            @PathParam("project") String project,
            @QueryParam("filter[name]") String name,
            @QueryParam("filter[state]") String state,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        if (state != null && !"deleted".equals(state)) {
            throw ProblemException.invalidQuery("filter[state]", "can be `deleted`");
        }
        String condition = "deletedAt is " + (state == null ? "null" : "not null");
        return tenancy.onResource(request.principal(), project, scope -> {
            projects.get(scope, project);
            scope.require(Permission.ACCOUNTS_READ);
            List<AccountEntity> rows = name == null
                    ? accounts.window(scope, "projectId", project, window, condition)
                    : accounts.window(scope, "projectId", project, window, condition + " and name = ?4", name);
            return paging.page(window, rows, row -> row.id, row -> Account.of(row, views));
        });
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/projects/{project}/accounts")
    @Consumes("application/json")
    public Response create(@PathParam("project") String project, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        AccountCreate form = bodies.read(body, AccountCreate.class);
        changes.validate(form.defaultPermissions(), form.mappings());
        holds.release(request.principal(), project);
        return creations.run(
                project,
                () -> commands.create(
                        project, dryRun, body, "/v1/accounts/", scope -> Outcome.created(make(scope, project, form))));
    }

    private Account make(Scope scope, String project, AccountCreate form) {
        pool.lock(scope.orgId());
        pool.requireOpen(scope.orgId());
        ProjectEntity parent = projects.get(scope, project);
        scope.require(Permission.ACCOUNTS_WRITE);
        AccountEntity row = factory.create(
                scope,
                project,
                factory.nextAccountId(),
                form.name(),
                (fresh, defaults) -> changes.apply(fresh, form, parent.isProduction(), defaults));
        factory.createGroup(scope, row.id, factory.nextGroupId(), Accounts.DEFAULT_GROUP, "", null);
        return Account.of(row, views);
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/accounts/{account}")
    public Response get(@PathParam("account") String id) {
        Account account = tenancy.onResource(
                request.principal(), id, scope -> Account.of(load(scope, id, Permission.ACCOUNTS_READ), views));
        return Etags.answer(account.with(usage.of(id).orElse(null)));
    }

    @PATCH
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/accounts/{account}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("account") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ObjectNode raw = bodies.object(body);
        DefaultLimits defaults = raw.hasNonNull("limits") ? defaultsFor(id) : null;
        AccountPatch patch =
                bodies.read(defaults == null ? body : changes.withDefaultLimits(raw, defaults), AccountPatch.class);
        changes.validate(patch.defaultPermissions(), patch.mappings());
        AccountUse.Use now = patch.limits() == null ? null : useFor(id, patch.limits(), defaults);
        if (raw.has("regions")) {
            RegionChoice before = tenancy.onResource(
                    request.principal(),
                    id,
                    scope -> regionChanges.current(load(scope, id, Permission.ACCOUNTS_WRITE)));
            regionChanges.requireEmpty(id, before.closedBy(regionChanges.patched(before, raw, patch)));
        }
        Function<Scope, Outcome<Account>> work = scope -> changes.update(scope, id, ifMatch, raw, patch, now);
        Response answer = commands.update(id, dryRun, work);
        if (!dryRun && patch.limits() != null && patch.limits().tiers() != null) {
            // New tiers may block the streams until they are measured, so that is done at once.
            holds.release(request.principal(), id);
        }
        return answer;
    }

    private DefaultLimits defaultsFor(String id) {
        holds.release(request.principal(), id);
        return tenancy.onResource(request.principal(), id, scope -> shares.defaults(pool.room(scope), id));
    }

    private AccountUse.Use useFor(String id, AccountLimitsPatch patch, DefaultLimits defaults) {
        AccountLimits old = tenancy.onResource(
                request.principal(), id, scope -> views.limits(load(scope, id, Permission.ACCOUNTS_WRITE)));
        return use.forChange(id, old, patch.onto(old, defaults));
    }

    @DELETE
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/accounts/{account}")
    public Response delete(
            @PathParam("account") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun) {
        if (dryRun) {
            tenancy.onResource(request.principal(), id, scope -> load(scope, id, Permission.ACCOUNTS_WRITE));
            Map<String, Object> now = use.now(id).affected();
            return Response.ok(dryRuns.of(
                            id,
                            scope -> deletion.delete(scope, id, ifMatch, now).outcome()))
                    .build();
        }
        return accepted(tenancy.onResource(
                request.principal(),
                id,
                scope -> deletion.delete(scope, id, ifMatch, Map.of()).operation()));
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/accounts/{account}/actions/restore")
    @Consumes("application/json")
    public Response restore(@PathParam("account") String id, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        bodies.nothing(body);
        holds.release(request.principal(), id);
        if (dryRun) {
            return Response.ok(
                            dryRuns.of(id, scope -> deletion.restore(scope, id).outcome()))
                    .build();
        }
        return idempotency.once(
                body,
                () -> tenancy.onResource(request.principal(), id, scope -> {
                    Operations.View operation = deletion.restore(scope, id).operation();
                    return idempotency.settle(new Idempotency.Answer(
                            202, operation, operation, null, "/v1/operations/" + operation.id()));
                }));
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/accounts/{account}/connect-info")
    public ConnectInfo connectInfo(@PathParam("account") String id) {
        AccountEntity row =
                tenancy.onResource(request.principal(), id, scope -> load(scope, id, Permission.ACCOUNTS_READ));
        List<Region> open = regions.open(row.homeRegion, row.otherRegions);
        return new ConnectInfo(
                open.getFirst().clientUrls(),
                open.getFirst().websocketUrls(),
                tlsRequired,
                row.publicKey,
                usage.serverVersion().orElse(null),
                regions.domain().orElse(null),
                open.stream()
                        .map(region -> new RegionUrls(
                                region.name(), region.clientUrls(), region.websocketUrls(), region.leafUrls()))
                        .toList());
    }

    private AccountEntity load(Scope scope, String id, Permission needed) {
        AccountEntity row = accounts.get(scope, id);
        scope.require(needed);
        return row;
    }

    private static Response accepted(Operations.View operation) {
        return Response.accepted(operation)
                .location(URI.create("/v1/operations/" + operation.id()))
                .build();
    }
}
