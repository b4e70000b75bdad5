package io.penstock.controlplane.provisioning.accountapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.clients.broker.BrokerUsage;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.region.Region;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.provisioning.reconcile.Holds;
import io.penstock.controlplane.streams.stream.StreamRecords;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountUse;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.DefaultLimits;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.controlplane.tenants.account.SyncView;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.resteasy.reactive.RestResponse;

/** Accounts. */
@Path("/v1")
@Tag("accounts")
@Produces("application/json")
@RunOnVirtualThread
public class AccountResource {
    private final RegionHealth regionHealth;
    private final RequestInfo request;
    private final Caller caller;
    private final ProjectRepository projects;
    private final AccountRepository accounts;
    private final AccountViews views;
    private final AccountChanges changes;
    private final AccountDeletion deletion;
    private final AccountUse use;
    private final Commands commands;
    private final BrokerUsage usage;
    private final StreamRecords records;
    private final Paging paging;
    private final Bodies bodies;
    private final Holds holds;
    private final CreationQueue creations;
    private final Regions regions;
    private final RegionChanges regionChanges;
    private final boolean tlsRequired;

    AccountResource(
            RequestInfo request,
            Caller caller,
            ProjectRepository projects,
            AccountRepository accounts,
            AccountViews views,
            AccountChanges changes,
            AccountDeletion deletion,
            AccountUse use,
            Commands commands,
            BrokerUsage usage,
            StreamRecords records,
            Paging paging,
            Bodies bodies,
            Holds holds,
            CreationQueue creations,
            Regions regions,
            RegionChanges regionChanges,
            @ConfigProperty(name = "penstock.tls-required", defaultValue = "false") boolean tlsRequired,
            RegionHealth regionHealth) {
        this.regionHealth = regionHealth;
        this.request = request;
        this.caller = caller;
        this.projects = projects;
        this.accounts = accounts;
        this.views = views;
        this.changes = changes;
        this.deletion = deletion;
        this.use = use;
        this.commands = commands;
        this.usage = usage;
        this.records = records;
        this.paging = paging;
        this.bodies = bodies;
        this.holds = holds;
        this.creations = creations;
        this.regions = regions;
        this.regionChanges = regionChanges;
        this.tlsRequired = tlsRequired;
    }

    /** An account as it is shown. */
    @Schema(description = "`usage` is null in lists and when the broker cannot be asked.")
    public record Account(
            @Doc(id = "acct") String id,
            @Doc(id = "org") String organizationId,
            @Doc(id = "proj") String projectId,
            @Doc(schema = "Slug") String name,

            @Nullable @Doc("The account's nkey (A…); null until account-service has made it.")
            String publicKey,

            @Doc(
                    value = "`deleted` can be restored until purge_at; `deleting` cannot.",
                    values = {"active", "suspended", "deleted", "deleting"})
            String state,

            @Doc("Where streams and buckets are made unless they are placed elsewhere.")
            String homeRegion,

            @Doc("The regions in which clients may connect and streams may be stored, the home first.")
            List<String> regions,

            @Doc("Those of `regions` that have not confirmed the latest settings and revocations, even if "
                    + "`sync.state` is `synced`. They get them when they are back. It changes without a new "
                    + "ETag and may be 2 s old.")
            List<String> pendingRegions,

            AccountLimits limits,

            @Doc(value = "The account's own rates; -1 follows the plan.", schema = "RateLimits")
            RateLimits rateLimits,

            @Doc(
                    value = "What the broker is given: the lowest of the account's rates, the plan's and a spent "
                            + "budget's throttle. It changes with these, without a new ETag.",
                    schema = "RateLimits")
            RateLimits effectiveRateLimits,

            @Doc("While true a deletion is refused with 409 deletion_protected.")
            boolean deletionProtection,

            @Nullable PermissionSet defaultPermissions,
            List<SubjectMapping> mappings,
            @Nullable Instant deletedAt,

            @Nullable @Doc("From then on a deleted account is gone for good.")
            Instant purgeAt,

            @Nullable BrokerUsage.AccountUsage usage,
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
    @Schema(input = true)
    public record AccountCreate(
            @Doc(schema = "Slug")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Doc("One of `GET /v1/regions`. Default: the first region that is up.")
            String homeRegion,

            @Doc(value = "The regions to open, the home included. Default: the home alone.", minItems = 1)
            List<String> regions,

            AccountLimitsPatch limits,

            @Nullable
            @Doc(
                    value = "Rates below the plan's; null follows the plan. Above the plan's: 409 plan_limit_exceeded.",
                    schema = "RateLimitsPatch")
            JsonNode rateLimits,

            @Doc("While true a deletion is refused with 409 deletion_protected.")
            Boolean deletionProtection,

            @Nullable PermissionSet defaultPermissions,
            @Nullable List<SubjectMapping> mappings) {}

    /** What may be changed. */
    @Schema(
            input = true,
            description = "Merge patch. `default_permissions` and `mappings` are replaced as a whole. Default "
                    + "permissions hold for the users of every signing-key group whose template has no "
                    + "`publish` or `subscribe` subjects and no `responses`; a dry run counts them in "
                    + "`affected.users`.")
    public record AccountPatch(
            @Doc(schema = "Slug") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Doc("Opens the region if necessary. Existing streams stay where they are.")
            String homeRegion,

            @Nullable
            @Doc(
                    value = "Replaced as a whole, and must include the home; null leaves the home alone. A region "
                            + "that stores streams of the account cannot be closed (409), nor one that is away (503).",
                    minItems = 1)
            List<String> regions,

            AccountLimitsPatch limits,

            @Nullable
            @Doc(
                    value = "Rates below the plan's; null follows the plan. Above the plan's: 409 plan_limit_exceeded.",
                    schema = "RateLimitsPatch")
            JsonNode rateLimits,

            @Doc("While true a deletion is refused with 409 deletion_protected.")
            Boolean deletionProtection,

            @Nullable PermissionSet defaultPermissions,
            @Nullable List<SubjectMapping> mappings) {}

    /** Where clients connect. The URLs beside {@code regions} are those of the home region. */
    @Schema(description = "`client_urls`, `websocket_urls` and `mqtt_url` are those of the home region.")
    public record ConnectInfo(
            @Doc(
                    value = "Of the home region, or of another open region while the home is down.",
                    examples = "nats://127.0.0.1:4222")
            List<String> clientUrls,

            @Doc(examples = "ws://127.0.0.1:9222") List<String> websocketUrls,

            @Nullable @Doc(value = "Null when the service has no MQTT listener.", examples = "mqtt://127.0.0.1:1883")
            String mqttUrl,

            boolean tlsRequired,
            @Nullable String accountPublicKey,

            @Nullable @Doc("Of the node that answered last; null when none has.")
            String serverVersion,

            @Nullable @Doc("By which leaf nodes reach the streams here.")
            String jetstreamDomain,

            @Doc("The regions in which the account is open, the home first.")
            List<RegionUrls> regions) {}

    /** Where clients connect in one region. */
    @Schema
    public record RegionUrls(
            String name,
            List<String> clientUrls,
            List<String> websocketUrls,
            List<String> leafUrls,
            List<String> mqttUrls) {}

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/projects/{project}/accounts")
    @Endpoint(id = "listAccounts", summary = "List accounts")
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
        return caller.onResource(project, scope -> {
            projects.get(scope, project);
            request.authorize(scope);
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
    @Endpoint(
            id = "createAccount",
            summary = "Create an account",
            description = "Comes with a signing-key group `default`.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Account> create(@PathParam("project") String project, Body<AccountCreate> body) {
        AccountCreate form = body.read();
        changes.validate(form.defaultPermissions(), form.mappings());
        holds.release(request.principal(), project);
        return creations.run(
                project,
                () -> commands.inTransaction(project, scope -> changes.create(scope, project, form))
                        .once(body)
                        .created("/v1/accounts/"));
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/accounts/{account}")
    @Endpoint(id = "getAccount", summary = "Read an account")
    public RestResponse<Account> get(@PathParam("account") String id) {
        Account account = caller.onResource(id, scope -> Account.of(load(scope, id), views));
        Predicate<String> hidden = caller.onResource(id, _ -> records.hiddenIn(id));
        return Etags.ok(account.with(usage.of(id, hidden).orElse(null)));
    }

    @PATCH
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/accounts/{account}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateAccount", summary = "Rename an account", dryRun = true)
    public RestResponse<Account> update(
            @PathParam("account") String id, @HeaderParam("If-Match") String ifMatch, Body<AccountPatch> body) {
        ObjectNode raw = body.object();
        DefaultLimits defaults = raw.hasNonNull("limits") ? defaultsFor(id) : null;
        AccountPatch patch = defaults == null
                ? body.read()
                : bodies.read(changes.withDefaultLimits(raw, defaults), AccountPatch.class);
        changes.validate(patch.defaultPermissions(), patch.mappings());
        AccountUse.Use now = patch.limits() == null ? null : useFor(id, patch.limits(), defaults);
        if (raw.has("regions")) {
            RegionChoice before = caller.onResource(id, scope -> regionChanges.current(load(scope, id)));
            regionChanges.requireEmpty(id, before.closedBy(regionChanges.patched(before, raw, patch)));
        }
        return commands.inTransaction(id, scope -> changes.update(scope, id, ifMatch, raw, patch, now))
                .then(_ -> {
                    if (patch.limits() != null && patch.limits().tiers() != null) {
                        // New tiers may block the streams until they are measured, so that is done at once.
                        holds.release(request.principal(), id);
                    }
                })
                .ok();
    }

    private DefaultLimits defaultsFor(String id) {
        holds.release(request.principal(), id);
        return caller.onResource(id, scope -> changes.defaultLimits(scope, id));
    }

    private AccountUse.Use useFor(String id, AccountLimitsPatch patch, DefaultLimits defaults) {
        AccountLimits old = caller.onResource(id, scope -> views.limits(load(scope, id)));
        return use.forChange(id, old, patch.onto(old, defaults));
    }

    @DELETE
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/accounts/{account}")
    @Endpoint(
            id = "deleteAccount",
            summary = "Delete an account; it can be restored for a while",
            dryRun = true,
            parameters = "IfMatchRequired")
    @Returns(status = 202, headers = "Location")
    public RestResponse<Operations.View> delete(
            @PathParam("account") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(id, scope -> deletion.delete(scope, id, ifMatch, Map.of()))
                .plan(() -> {
                    caller.onResource(id, scope -> load(scope, id));
                    Map<String, Object> now = use.now(id).affected();
                    return commands.rolledBack(id, scope -> deletion.delete(scope, id, ifMatch, now));
                })
                .answer(AccountResource::accepted);
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/accounts/{account}/actions/restore")
    @Consumes("application/json")
    @Endpoint(id = "restoreAccount", summary = "Restore a deleted account", dryRun = true, parameters = "IdemKey")
    @Returns(status = 202, headers = "Location")
    public RestResponse<Operations.View> restore(@PathParam("account") String id, Body<Void> body) {
        body.requireEmpty();
        holds.release(request.principal(), id);
        return commands.inTransaction(id, scope -> deletion.restore(scope, id))
                .once(body)
                .answer(AccountResource::accepted);
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/accounts/{account}/connect-info")
    @Endpoint(id = "getConnectInfo", summary = "Where clients connect")
    public ConnectInfo connectInfo(@PathParam("account") String id) {
        AccountEntity row = caller.onResource(id, scope -> load(scope, id));
        List<Region> open = regions.open(row.homeRegion, row.otherRegions);
        Region first = regionHealth.healthyFirst(open).getFirst();
        return new ConnectInfo(
                first.clientUrls(),
                first.websocketUrls(),
                first.mqttUrl().orElse(null),
                tlsRequired,
                row.publicKey,
                usage.serverVersion().orElse(null),
                regions.domain().orElse(null),
                open.stream()
                        .map(region -> new RegionUrls(
                                region.name(),
                                region.clientUrls(),
                                region.websocketUrls(),
                                region.leafUrls(),
                                region.mqttUrls()))
                        .toList());
    }

    private AccountEntity load(Scope scope, String id) {
        return accounts.get(request.authorize(scope), id);
    }

    private static Answer<Operations.View> accepted(Operations.View operation) {
        return Answer.of(202, operation).at("/v1/operations/" + operation.id());
    }
}
