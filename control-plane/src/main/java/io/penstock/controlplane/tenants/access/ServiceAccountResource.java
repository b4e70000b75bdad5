package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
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
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.project.ProjectRepository;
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
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jboss.resteasy.reactive.RestResponse;

/** Service accounts. A new one may do nothing until it gets a role. */
@Path("/v1")
@Tag("tokens")
@Produces("application/json")
@RunOnVirtualThread
public class ServiceAccountResource {
    private final Caller caller;
    private final ServiceAccountRepository rows;
    private final ProjectRepository projects;
    private final ApiTokenRepository tokens;
    private final RoleAssignments roles;
    private final Locator locator;
    private final Paging paging;
    private final Commands commands;
    private final Ids ids;
    private final Clock clock;

    ServiceAccountResource(
            Caller caller,
            ServiceAccountRepository rows,
            ProjectRepository projects,
            ApiTokenRepository tokens,
            RoleAssignments roles,
            Locator locator,
            Paging paging,
            Commands commands,
            Ids ids,
            Clock clock) {
        this.caller = caller;
        this.rows = rows;
        this.projects = projects;
        this.tokens = tokens;
        this.roles = roles;
        this.locator = locator;
        this.paging = paging;
        this.commands = commands;
        this.ids = ids;
        this.clock = clock;
    }

    /** A service account as it is shown. */
    @Schema
    public record ServiceAccount(
            @Doc(id = "sa") String id,
            @Doc(id = "org") String organizationId,

            @Nullable @Doc(value = "Set: roles can be given in this project only.", id = "proj")
            String projectId,

            @Doc(schema = "Slug") String name,
            String description,
            @Doc("All its tokens are refused.") boolean disabled,
            @Doc("Tokens that are not revoked.") long tokenCount,
            Instant createdAt,
            String createdBy,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A new service account. */
    @Schema(input = true)
    public record ServiceAccountCreate(
            @Doc(schema = "Slug")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Nullable @Size(max = 500, message = "at most 500 characters")
            String description,

            @Nullable @Doc("Confine it to this project.") @Size(max = 64, message = "at most 64 characters")
            String projectId) {}

    /** What may be changed. */
    @Schema(input = true)
    public record ServiceAccountPatch(
            @Doc(schema = "Slug") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Nullable @Size(max = 500, message = "at most 500 characters")
            String description,

            Boolean disabled) {}

    @GET
    @Requires(value = Permission.SERVICE_ACCOUNTS_READ, somewhere = true)
    @Path("/orgs/{org}/service-accounts")
    @Endpoint(id = "listServiceAccounts", summary = "List service accounts")
    public Paging.Page<ServiceAccount> list(@PathParam("org") String org, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onOrganization(org, scope -> {
            Optional<Set<String>> visible = scope.rights().projectsFor(Permission.SERVICE_ACCOUNTS_READ);
            List<ServiceAccountEntity> found = visible.isEmpty()
                    ? rows.window(scope, "orgId", scope.orgId(), window)
                    : rows.window(scope, visible.get(), window);
            return paging.page(window, found, row -> row.id, this::view);
        });
    }

    @POST
    @Requires(value = Permission.SERVICE_ACCOUNTS_WRITE, somewhere = true)
    @Path("/orgs/{org}/service-accounts")
    @Consumes("application/json")
    @Endpoint(
            id = "createServiceAccount",
            summary = "Create a service account",
            description = "It has no rights until it gets a role.",
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<ServiceAccount> create(@PathParam("org") String org, Body<ServiceAccountCreate> body) {
        ServiceAccountCreate form = body.read();
        return commands.inOrganization(org, scope -> create(scope, form))
                .once(body)
                .created("/v1/service-accounts/");
    }

    private Outcome<ServiceAccount> create(Scope scope, ServiceAccountCreate form) {
        String project = form.projectId();
        scope.require(Permission.SERVICE_ACCOUNTS_WRITE, project);
        if (project != null
                && projects.find("orgId = ?1 and id = ?2", scope.orgId(), project)
                                .count()
                        == 0) {
            throw ProblemException.invalid("project_id", "exists", "the organisation has no such project");
        }
        Instant now = clock.instant();
        ServiceAccountEntity row = new ServiceAccountEntity();
        row.id = ids.next("sa");
        row.orgId = scope.orgId();
        row.projectId = project;
        row.name = form.name();
        row.description = form.description() == null ? "" : form.description();
        row.createdAt = now;
        row.createdBy = scope.principal().userId();
        row.updatedAt = now;
        rows.persistAndFlush(row);
        locator.add(row.id, scope.orgId(), project == null ? scope.orgId() : project);
        return Outcome.of(view(row)).audited("service_account.created", resource(row), Map.of("name", row.name));
    }

    @GET
    @Requires(Permission.SERVICE_ACCOUNTS_READ)
    @Path("/service-accounts/{service_account}")
    @Endpoint(id = "getServiceAccount", summary = "Read a service account")
    public RestResponse<ServiceAccount> get(@PathParam("service_account") String id) {
        return Etags.ok(caller.onResource(id, scope -> view(rows.get(scope, id))));
    }

    @PATCH
    @Requires(Permission.SERVICE_ACCOUNTS_WRITE)
    @Path("/service-accounts/{service_account}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateServiceAccount", summary = "Change a service account")
    public RestResponse<ServiceAccount> update(
            @PathParam("service_account") String id,
            @HeaderParam("If-Match") String ifMatch,
            Body<ServiceAccountPatch> body) {
        ServiceAccountPatch patch = body.read();
        return commands.inTransaction(id, scope -> {
                    ServiceAccountEntity row = rows.get(scope, id);
                    Etags.check(ifMatch, Etags.ofVersion(row.version));
                    List<Object> before = List.of(row.name, row.description, row.disabled);
                    row.name = patch.name() == null ? row.name : patch.name();
                    row.description = patch.description() == null ? row.description : patch.description();
                    row.disabled = patch.disabled() == null ? row.disabled : patch.disabled();
                    if (before.equals(List.of(row.name, row.description, row.disabled))) {
                        return Outcome.of(view(row));
                    }
                    row.updatedAt = clock.instant();
                    rows.flush();
                    return Outcome.of(view(row))
                            .audited(
                                    "service_account.updated",
                                    resource(row),
                                    Map.of("name", row.name, "description", row.description, "disabled", row.disabled));
                })
                .ok();
    }

    /** Its tokens and roles go with it; the audit log keeps them. */
    @DELETE
    @Requires(Permission.SERVICE_ACCOUNTS_WRITE)
    @Path("/service-accounts/{service_account}")
    @Endpoint(id = "deleteServiceAccount", summary = "Delete a service account and revoke its tokens")
    public RestResponse<Object> delete(
            @PathParam("service_account") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(id, scope -> {
                    ServiceAccountEntity row = rows.get(scope, id);
                    Etags.check(ifMatch, Etags.ofVersion(row.version));
                    roles.takeAll(scope, id, true);
                    for (ApiTokenEntity token : tokens.list("ownerId", id)) {
                        tokens.delete(token);
                        locator.remove(token.id);
                    }
                    rows.delete(row);
                    rows.flush();
                    locator.remove(id);
                    return Outcome.of(null).audited("service_account.deleted", resource(row), Map.of("name", row.name));
                })
                .noContent();
    }

    private ServiceAccount view(ServiceAccountEntity row) {
        return new ServiceAccount(
                row.id,
                row.orgId,
                row.projectId,
                row.name,
                row.description,
                row.disabled,
                tokens.count("ownerId = ?1 and revokedAt is null", row.id),
                row.createdAt,
                row.createdBy,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }

    private static String resource(ServiceAccountEntity row) {
        return "/v1/service-accounts/" + row.id;
    }
}
