package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.broker.FirstSync;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.controlplane.tenants.group.TemplateCheck;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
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
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Signing-key groups. */
@Path("/v1")
@Tag("credentials")
@Produces("application/json")
@RunOnVirtualThread
public class GroupResource {
    private static final Duration DEFAULT_OVERLAP = Duration.ofDays(3);
    private static final Duration LONGEST_OVERLAP = Duration.ofDays(365);

    private final TenantGroups tenantGroups;
    private final RequestInfo request;
    private final Caller caller;
    private final AccountRepository accounts;
    private final GroupRepository groups;
    private final UserRepository users;
    private final GroupCredentials credentials;
    private final Accounts factory;
    private final AccountService accountService;
    private final FirstSync firstSync;
    private final CredentialViews views;
    private final TemplateCheck check;
    private final UserIds userIds;
    private final SyncQueue queue;
    private final Locator locator;
    private final Commands commands;
    private final Paging paging;
    private final Clock clock;

    GroupResource(
            RequestInfo request,
            Caller caller,
            AccountRepository accounts,
            GroupRepository groups,
            UserRepository users,
            GroupCredentials credentials,
            Accounts factory,
            AccountService accountService,
            FirstSync firstSync,
            CredentialViews views,
            TemplateCheck check,
            UserIds userIds,
            SyncQueue queue,
            Locator locator,
            Commands commands,
            Paging paging,
            Clock clock,
            TenantGroups tenantGroups) {
        this.tenantGroups = tenantGroups;
        this.request = request;
        this.caller = caller;
        this.accounts = accounts;
        this.groups = groups;
        this.users = users;
        this.credentials = credentials;
        this.factory = factory;
        this.accountService = accountService;
        this.firstSync = firstSync;
        this.views = views;
        this.check = check;
        this.userIds = userIds;
        this.queue = queue;
        this.locator = locator;
        this.commands = commands;
        this.paging = paging;
        this.clock = clock;
    }

    /** A new group. */
    @Schema(
            input = true,
            example = "{\"name\": \"workers\", \"description\": \"Order workers\", \"template\": "
                    + "{\"publish\": {\"allow\": [\"orders.done.>\"], \"deny\": []}, \"subscribe\": "
                    + "{\"allow\": [\"orders.>\", \"_INBOX.>\"], \"deny\": []}}}")
    public record SigningKeyGroupCreate(
            @Doc(schema = "Slug")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            ScopeTemplate template,

            @Nullable
            @Doc(
                    "A public account nkey (A…) whose seed stays with you, to sign user JWTs yourself. It cannot be changed. Left out: the service makes and holds the key.")
            String publicKey,

            @Doc(
                    "Only with `public_key` and without a template: each user JWT brings its own permissions. It cannot be changed. Default false.")
            Boolean unscoped) {}

    /** What may be changed. A template replaces the whole template. */
    @Schema(input = true)
    public record SigningKeyGroupPatch(
            @Doc(schema = "Slug") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            ScopeTemplate template) {}

    /** How long JWTs of the previous key stay good. */
    @Schema(input = true)
    public record RotateKeyRequest(
            @Doc(
                    value = "How long JWTs signed with the previous key stay good; default 72h, at most 8760h. A "
                            + "duration such as \"90s\", \"15m\", \"72h\", \"1h30m\".",
                    format = "duration-go")
            String overlap) {}

    @GET
    @Requires(Permission.SIGNING_KEYS_READ)
    @Path("/accounts/{account}/signing-key-groups")
    @Endpoint(id = "listSigningKeyGroups", summary = "List signing-key groups")
    public Paging.Page<CredentialViews.SigningKeyGroup> list(
            @PathParam("account") String account, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(account, scope -> {
            accounts.get(scope, account);
            List<GroupEntity> rows = groups.named(scope, "accountId", account, window, name);
            var page = paging.page(window, rows, row -> row.id, row -> row);
            return new Paging.Page<>(views.groups(page.data()), page.page());
        });
    }

    @POST
    @Requires(Permission.SIGNING_KEYS_WRITE)
    @Path("/accounts/{account}/signing-key-groups")
    @Consumes("application/json")
    @Endpoint(
            id = "createSigningKeyGroup",
            summary = "Create a signing-key group",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<CredentialViews.SigningKeyGroup> create(
            @PathParam("account") String account, Body<SigningKeyGroupCreate> body) {
        SigningKeyGroupCreate form = body.read();
        check.validate(form.template());
        if (form.publicKey() != null) {
            return tenantGroups.create(account, form).once(body).created("/v1/signing-key-groups/");
        }
        if (Boolean.TRUE.equals(form.unscoped())) {
            throw ProblemException.invalid(
                    "unscoped", "public_key", "only a group with your own public_key can be unscoped");
        }
        return commands.inTransaction(account, scope -> {
                    accounts.get(scope, account);
                    return Outcome.of(views.group(factory.createGroup(
                            scope, account, factory.nextGroupId(), form.name(), form.description(), form.template())));
                })
                .once(body)
                .created("/v1/signing-key-groups/");
    }

    @GET
    @Requires(Permission.SIGNING_KEYS_READ)
    @Path("/signing-key-groups/{group}")
    @Endpoint(id = "getSigningKeyGroup", summary = "Read a signing-key group")
    public RestResponse<CredentialViews.SigningKeyGroup> get(@PathParam("group") String id) {
        return Etags.ok(find(id));
    }

    @PATCH
    @Requires(Permission.SIGNING_KEYS_WRITE)
    @Path("/signing-key-groups/{group}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(
            id = "updateSigningKeyGroup",
            summary = "Change a signing-key group",
            description =
                    "A changed template reaches connected clients within seconds. No credential has to be issued again.",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<CredentialViews.SigningKeyGroup> update(
            @PathParam("group") String id, @HeaderParam("If-Match") String ifMatch, Body<SigningKeyGroupPatch> body) {
        SigningKeyGroupPatch patch = body.read();
        check.validate(patch.template());
        return commands.inTransaction(id, scope -> change(scope, id, ifMatch, patch))
                .ok();
    }

    private Outcome<CredentialViews.SigningKeyGroup> change(
            Scope scope, String id, String ifMatch, SigningKeyGroupPatch patch) {
        GroupEntity row = groups.get(scope, id);
        Etags.require(ifMatch, Etags.ofVersion(row.version));
        queue.lock(row.accountId);
        TenantGroups.checkTemplate(row.unscoped, patch.template());
        CredentialViews.SigningKeyGroup before = views.group(row);
        row.name = patch.name() == null ? row.name : patch.name();
        row.description = patch.description() == null ? row.description : patch.description();
        if (patch.template() != null) {
            factory.store(row, patch.template().orKeptFrom(before.template()).withDefaults());
        }
        Outcome<CredentialViews.SigningKeyGroup> outcome = Outcome.changed(before, views.group(row));
        if (commands.changes(outcome).isEmpty()) {
            return outcome;
        }
        userIds.checkTemplate(row, before.template());
        row.updatedAt = clock.instant();
        groups.flush();
        touch(row);
        outcome = Outcome.changed(before, views.group(row))
                .audited(
                        "signing_key_group.updated",
                        "/v1/signing-key-groups/" + id,
                        Map.of("name", row.name, "template_changed", patch.template() != null));
        boolean reachesUsers =
                !before.template().equals(outcome.after().template()) && (row.tenantHeld || before.userCount() > 0);
        return reachesUsers
                ? outcome.affecting(row.tenantHeld ? Map.of() : Map.of("users", before.userCount()))
                        .warning("The changed template reaches connected clients within seconds.")
                : outcome;
    }

    @POST
    @Requires(Permission.SIGNING_KEYS_WRITE)
    @Path("/signing-key-groups/{group}/actions/rotate")
    @Consumes("application/json")
    @Endpoint(id = "rotateSigningKey", summary = "Make a new signing key", dryRun = true, parameters = "IdemKey")
    public RestResponse<CredentialViews.SigningKeyGroup> rotate(
            @PathParam("group") String id, Body<RotateKeyRequest> body) {
        RotateKeyRequest form = body.read();
        Duration overlap = form.overlap() == null
                ? DEFAULT_OVERLAP
                : Issuing.span("overlap", form.overlap(), Duration.ZERO, LONGEST_OVERLAP, "from 0s to 8760h");
        CredentialViews.SigningKeyGroup before = find(id);
        if ("tenant".equals(before.keyHolder())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "You hold this group's key, so the service cannot rotate it. Add a group with a new key, then delete this one.");
        }
        return commands.of(() -> {
                    firstSync.awaitGroup(before.accountId(), id);
                    List<String> ending = caller.onResource(id, _ -> credentials.valid(before.accountId(), id));
                    accountService.rotateGroup(
                            caller.reason("signing_key_group.rotate"), before.accountId(), id, overlap.toSeconds());
                    return commands.commit(id, scope -> {
                        credentials.endAfter(ending, overlap);
                        GroupEntity row = groups.get(scope, id);
                        touch(row);
                        return Outcome.of(views.group(row))
                                .audited(
                                        "signing_key_group.rotated",
                                        "/v1/signing-key-groups/" + id,
                                        Map.of("name", row.name, "overlap_seconds", overlap.toSeconds()));
                    });
                })
                .plan(() -> DryRun.action(
                        Map.of("users", before.userCount()),
                        "JWTs signed with the present key are good for another " + overlap.toHours()
                                + " hours; issue new ones before that."))
                .once(body)
                .ok();
    }

    @DELETE
    @Requires(Permission.SIGNING_KEYS_WRITE)
    @Path("/signing-key-groups/{group}")
    @Endpoint(
            id = "deleteSigningKeyGroup",
            summary = "Delete a signing-key group without users",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Object> delete(@PathParam("group") String id, @HeaderParam("If-Match") String ifMatch) {
        GroupEntity group = caller.onResource(id, scope -> removable(request.authorize(scope), id, ifMatch));
        return commands.staged(() -> {
                    // The keys go first: a row without keys can be deleted again, keys without a row would sign unseen.
                    accountService.deleteGroup(caller.reason("signing_key_group.delete"), group.accountId, id);
                    return commands.inTransaction(id, scope -> {
                        groups.deleteById(id);
                        locator.remove(id);
                        return Outcome.of(null)
                                .audited(
                                        "signing_key_group.deleted",
                                        "/v1/signing-key-groups/" + id,
                                        group.auditDetails());
                    });
                })
                .plan(() -> commands.rolledBack(id, scope -> {
                    var outcome = Outcome.deleted(views.group(removable(scope, id, ifMatch)));
                    return group.tenantHeld
                            ? outcome.warning(
                                    "Every user that this key signed is disconnected, and an auth callout service can no longer sign with it.",
                                    "If you add the key again, its JWTs work again.")
                            : outcome;
                }))
                .then(_ -> tenantGroups.afterDeletion(group))
                .noContent();
    }

    private void touch(GroupEntity row) {
        queue.touchGroup(row.orgId, row.accountId, row.id);
        groups.getEntityManager().refresh(row);
    }

    private GroupEntity removable(Scope scope, String id, String ifMatch) {
        GroupEntity row = groups.get(scope, id);
        Etags.require(ifMatch, Etags.ofVersion(row.version));
        long left = users.count("groupId", id);
        if (left > 0) {
            throw ProblemException.of(
                            ErrorCode.HAS_DEPENDENTS, "The group has users. Delete them first, or let the group be.")
                    .param("users", left);
        }
        return row;
    }

    private CredentialViews.SigningKeyGroup find(String id) {
        return caller.onResource(id, scope -> views.group(groups.get(request.authorize(scope), id)));
    }
}
