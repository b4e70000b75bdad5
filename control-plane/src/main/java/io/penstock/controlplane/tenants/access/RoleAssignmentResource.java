package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.task.ParallelTasks;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.access.PrincipalNames.PrincipalRef;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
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
import java.util.Optional;
import java.util.Set;
import org.jboss.resteasy.reactive.RestResponse;

/** Who has which role where. */
@Path("/v1")
@Tag("access")
@Produces("application/json")
@RunOnVirtualThread
public class RoleAssignmentResource {
    private final Caller caller;
    private final RoleAssignmentRepository rows;
    private final RoleAssignments roles;
    private final ServiceAccountRepository serviceAccounts;
    private final ProjectRepository projects;
    private final PrincipalNames names;
    private final SecretsAtRemoval removal;
    private final ParallelTasks tasks;
    private final Paging paging;
    private final Commands commands;

    RoleAssignmentResource(
            Caller caller,
            RoleAssignmentRepository rows,
            RoleAssignments roles,
            ServiceAccountRepository serviceAccounts,
            ProjectRepository projects,
            PrincipalNames names,
            SecretsAtRemoval removal,
            ParallelTasks tasks,
            Paging paging,
            Commands commands) {
        this.caller = caller;
        this.rows = rows;
        this.roles = roles;
        this.serviceAccounts = serviceAccounts;
        this.projects = projects;
        this.names = names;
        this.removal = removal;
        this.tasks = tasks;
        this.paging = paging;
        this.commands = commands;
    }

    /** An assignment as it is shown. */
    @Schema
    public record RoleAssignment(
            @Doc(id = "ra") String id,
            @Doc(id = "org") String organizationId,

            @Nullable @Doc(value = "Null: the whole organisation.", id = "proj")
            String projectId,

            PrincipalRef principal,
            @Doc(schema = "Role") String role,
            Instant createdAt,
            @Doc("Id of who gave it.") String createdBy,
            String etag)
            implements Shown {}

    /** A new assignment. */
    @Schema(input = true)
    public record RoleAssignmentCreate(
            @Nullable
            @Doc("A member (`usrp_…`) or a service account (`sa_…`) of the organisation; or give `email`.")
            @Size(max = 64, message = "at most 64 characters")
            String principalId,

            @Nullable
            @Doc("E-mail of a member, instead of `principal_id`.")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @Doc(schema = "Role") @NotNull(message = "a role is needed")
            String role,

            @Nullable @Doc("Null: the whole organisation.") @Size(max = 64, message = "at most 64 characters")
            String projectId) {}

    @GET
    @Requires(value = Permission.MEMBERS_READ, somewhere = true)
    @Path("/orgs/{org}/role-assignments")
    @Endpoint(id = "listRoleAssignments", summary = "List role assignments")
    public Paging.Page<RoleAssignment> list(
            @PathParam("org") String org,
            @QueryParam("filter[principal]") @Doc(value = "Only of this member or service account.", maxLength = 64)
                    String principal,
            @QueryParam("filter[project]") @Doc(value = "Only of this project.", maxLength = 64) String project,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onOrganization(org, scope -> {
            Optional<Set<String>> visible = scope.rights().projectsFor(Permission.MEMBERS_READ);
            List<RoleAssignmentEntity> all = rows.list("orgId = ?1 order by id", scope.orgId()).stream()
                    .filter(row -> visible.isEmpty()
                            || (row.projectId != null && visible.get().contains(row.projectId)))
                    .filter(row -> principal == null || principal.equals(row.principalId))
                    .filter(row -> project == null || project.equals(row.projectId))
                    .toList();
            return paging.slice(window, views(scope, all), RoleAssignment::id);
        });
    }

    @POST
    @Requires(value = Permission.MEMBERS_WRITE, somewhere = true)
    @Path("/orgs/{org}/role-assignments")
    @Consumes("application/json")
    @Endpoint(id = "createRoleAssignment", summary = "Give a role", parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<RoleAssignment> create(@PathParam("org") String org, Body<RoleAssignmentCreate> body) {
        RoleAssignmentCreate form = body.read();
        Role role = role(form.role());
        return commands.inOrganization(org, scope -> {
                    String project = project(scope, form.projectId());
                    PrincipalRef principal = principal(scope, form);
                    requireConfined(scope, principal, project);
                    roles.requireMayGive(scope, role, project);
                    Principal.Kind kind =
                            "user".equals(principal.kind()) ? Principal.Kind.USER : Principal.Kind.SERVICE_ACCOUNT;
                    return Outcome.of(view(roles.give(scope, kind, principal.id(), role, project), principal));
                })
                .once(body)
                .created("/v1/role-assignments/");
    }

    @GET
    @Requires(Permission.MEMBERS_READ)
    @Path("/role-assignments/{assignment}")
    @Endpoint(id = "getRoleAssignment", summary = "Read a role assignment")
    public RestResponse<RoleAssignment> get(@PathParam("assignment") String id) {
        RoleAssignment found = caller.onResource(
                id, scope -> views(scope, List.of(rows.get(scope, id))).getFirst());
        return Etags.ok(found);
    }

    @GET
    @Requires(Permission.MEMBERS_WRITE)
    @Path("/role-assignments/{assignment}/secrets")
    @Endpoint(
            id = "listRoleAssignmentSecrets",
            summary = "List the working secrets that taking a role away concerns",
            description =
                    "Those of listMemberSecrets that this role could make and the person's other roles could not. For a "
                            + "last role in its project or organisation, all there that the others could not make.")
    public Paging.Page<MemberSecrets.MemberSecret> secrets(@PathParam("assignment") String id, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return paging.slice(
                window,
                caller.onResource(id, scope -> removal.ofRole(scope, rows.get(scope, id))),
                MemberSecrets.MemberSecret::id);
    }

    @DELETE
    @Requires(Permission.MEMBERS_WRITE)
    @Path("/role-assignments/{assignment}")
    @Endpoint(
            id = "deleteRoleAssignment",
            summary = "Take a role away",
            description = "`secrets` decides about those of listRoleAssignmentSecrets.")
    public RestResponse<Object> delete(
            @PathParam("assignment") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("secrets")
                    @Doc(
                            value = SecretsChoice.DOC,
                            values = {"revoke", "keep"})
                    String stated) {
        SecretsChoice choice = SecretsChoice.of(stated);
        return commands.inTransaction(id, scope -> {
                    RoleAssignmentEntity row = rows.get(scope, id);
                    Etags.check(ifMatch, row.etag());
                    roles.take(scope, row);
                    String name =
                            views(scope, List.of(row)).getFirst().principal().name();
                    removal.settle(scope, row.principalId, name, removal.ofRole(scope, row), choice);
                    return Outcome.of(null);
                })
                .afterCommit(_ -> tasks.wake())
                .noContent();
    }

    static Role role(String code) {
        return Role.find(code)
                .orElseThrow(
                        () -> ProblemException.invalid("role", "enum", "owner, admin, developer, viewer or billing"));
    }

    private String project(Scope scope, String id) {
        if (id != null
                && projects.find("orgId = ?1 and id = ?2", scope.orgId(), id).count() == 0) {
            throw ProblemException.invalid("project_id", "exists", "the organisation has no such project");
        }
        return id;
    }

    private PrincipalRef principal(Scope scope, RoleAssignmentCreate form) {
        if ((form.principalId() == null) == (form.email() == null)) {
            throw ProblemException.invalid("principal_id", "one", "give principal_id or email, not both");
        }
        Optional<PrincipalRef> found = form.principalId() == null
                ? names.memberByEmail(scope, Mailboxes.bare(form.email()))
                : names.find(scope, form.principalId());
        String field = form.principalId() == null ? "email" : "principal_id";
        return found.orElseThrow(() -> ProblemException.invalid(
                field, "exists", "no member and no service account of the organisation; people are invited first"));
    }

    private void requireConfined(Scope scope, PrincipalRef principal, String project) {
        if (!"service_account".equals(principal.kind())) {
            return;
        }
        String home = serviceAccounts.get(scope, principal.id()).projectId;
        if (home != null && !home.equals(project)) {
            throw ProblemException.invalid(
                    "project_id", "confined", "the service account is confined to the project " + home);
        }
    }

    private List<RoleAssignment> views(Scope scope, List<RoleAssignmentEntity> list) {
        Map<String, PrincipalRef> known = names.find(
                scope, list.stream().map(row -> row.principalId).distinct().toList());
        return list.stream()
                .map(row -> view(
                        row,
                        known.getOrDefault(
                                row.principalId,
                                new PrincipalRef(row.principalKind, row.principalId, row.principalId))))
                .toList();
    }

    private static RoleAssignment view(RoleAssignmentEntity row, PrincipalRef principal) {
        return new RoleAssignment(
                row.id, row.orgId, row.projectId, principal, row.role, row.createdAt, row.createdBy, row.etag());
    }
}
