package io.penstock.controlplane.tenants.project;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.plan.Pool;
import io.smallrye.common.annotation.RunOnVirtualThread;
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
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Projects. */
@Path("/v1")
@Produces("application/json")
@RunOnVirtualThread
public class ProjectResource {
    private static final String ENVIRONMENT = "development|production";
    private static final String ENVIRONMENT_RULE = "development or production";

    private final RequestInfo request;
    private final Tenancy tenancy;
    private final ProjectRepository projects;
    private final AccountRepository accounts;
    private final DefaultReplicas replicas;
    private final SyncQueue queue;
    private final Locator locator;
    private final Commands commands;
    private final DryRuns dryRuns;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;
    private final Audit audit;
    private final Ids ids;
    private final Clock clock;
    private final Pool pool;

    ProjectResource(
            RequestInfo request,
            Tenancy tenancy,
            ProjectRepository projects,
            AccountRepository accounts,
            DefaultReplicas replicas,
            SyncQueue queue,
            Locator locator,
            Commands commands,
            DryRuns dryRuns,
            Paging paging,
            Bodies bodies,
            Idempotency idempotency,
            Audit audit,
            Ids ids,
            Clock clock,
            Pool pool) {
        this.request = request;
        this.tenancy = tenancy;
        this.projects = projects;
        this.accounts = accounts;
        this.replicas = replicas;
        this.queue = queue;
        this.locator = locator;
        this.commands = commands;
        this.dryRuns = dryRuns;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
        this.audit = audit;
        this.ids = ids;
        this.clock = clock;
        this.pool = pool;
    }

    /** A project as it is shown. */
    public record Project(
            String id,
            String organizationId,
            String name,
            String description,
            String environment,
            boolean deletionProtection,
            Instant createdAt,
            Instant updatedAt,
            long accountCount,
            int defaultReplicas,
            int minReplicas,
            int maxReplicas,
            String etag)
            implements Shown {}

    /** A new project. */
    public record ProjectCreate(
            @NotNull(message = "a name is needed") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            @Pattern(regexp = ENVIRONMENT, message = ENVIRONMENT_RULE)
            String environment,

            Boolean deletionProtection,
            Integer minReplicas) {}

    /** What may be changed. */
    public record ProjectPatch(
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            @Pattern(regexp = ENVIRONMENT, message = ENVIRONMENT_RULE)
            String environment,

            Boolean deletionProtection,
            Integer minReplicas) {}

    @GET
    @Requires(value = Permission.PROJECTS_READ, somewhere = true)
    @Path("/orgs/{org}/projects")
    public Paging.Page<Project> list(
            @PathParam("org") String org, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return tenancy.onOrganization(request.principal(), org, scope -> {
            Optional<Set<String>> visible = scope.rights().projectsFor(Permission.PROJECTS_READ);
            List<ProjectEntity> rows = projects.window(scope, visible, name, window);
            Map<String, Long> counts = accounts.countByProject(scope.orgId());
            return paging.page(window, rows, row -> row.id, row -> view(row, counts.getOrDefault(row.id, 0L)));
        });
    }

    @POST
    @Requires(Permission.PROJECTS_WRITE)
    @Path("/orgs/{org}/projects")
    @Consumes("application/json")
    public Response create(@PathParam("org") String org, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        ProjectCreate form = bodies.read(body, ProjectCreate.class);
        if (dryRun) {
            return Response.ok(dryRuns.ofOrganization(org, scope -> Outcome.created(make(scope, form))))
                    .build();
        }
        return idempotency.once(
                body,
                () -> tenancy.onOrganization(request.principal(), org, scope -> {
                    Project made = make(scope, form);
                    return idempotency.settle(Idempotency.Answer.created("/v1/projects/", made));
                }));
    }

    private Project make(Scope scope, ProjectCreate form) {
        ProjectEntity row = projects.create(scope, ids.next("proj"), form.name(), clock.instant());
        row.description = form.description() == null ? "" : form.description();
        row.environment = form.environment() == null ? "development" : form.environment();
        row.deletionProtection = form.deletionProtection() != null && form.deletionProtection();
        row.minReplicas = form.minReplicas() == null ? 1 : replicas.checkedMinimum(form.minReplicas());
        projects.flush();
        audit.success(scope, "project.created", "/v1/projects/" + row.id, Map.of("name", row.name));
        return view(row, 0);
    }

    @GET
    @Requires(Permission.PROJECTS_READ)
    @Path("/projects/{project}")
    public Response get(@PathParam("project") String id) {
        return Etags.answer(tenancy.onResource(request.principal(), id, scope -> view(projects.get(scope, id))));
    }

    @PATCH
    @Requires(Permission.PROJECTS_WRITE)
    @Path("/projects/{project}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("project") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ProjectPatch patch = bodies.read(body, ProjectPatch.class);
        Function<Scope, Outcome<Project>> work = scope -> change(scope, id, ifMatch, patch);
        return commands.update(id, dryRun, work);
    }

    private Outcome<Project> change(Scope scope, String id, String ifMatch, ProjectPatch patch) {
        ProjectEntity row = projects.get(scope, id);
        Etags.check(ifMatch, Etags.ofVersion(row.version));
        Project before = view(row);
        row.name = patch.name() == null ? row.name : patch.name();
        row.description = patch.description() == null ? row.description : patch.description();
        row.environment = patch.environment() == null ? row.environment : patch.environment();
        row.deletionProtection =
                patch.deletionProtection() == null ? row.deletionProtection : patch.deletionProtection();
        if (patch.minReplicas() != null && patch.minReplicas() != row.minReplicas) {
            row.minReplicas = replicas.checkedMinimum(patch.minReplicas());
        }
        Outcome<Project> outcome = Outcome.changed(before, view(row));
        JsonNode changes = dryRuns.view(outcome).changes();
        if (changes.isEmpty()) {
            return outcome;
        }
        row.updatedAt = clock.instant();
        projects.flush();
        if (!row.environment.equals(before.environment()) || row.minReplicas != before.minReplicas()) {
            // Their claims say how many replicas a stream gets.
            accounts.list("projectId = ?1 and deletedAt is null order by id", id)
                    .forEach(account -> queue.touch(scope.orgId(), account.id));
        }
        audit.success(scope, "project.updated", "/v1/projects/" + id, Map.of("name", row.name, "changes", changes));
        return Outcome.changed(before, view(row));
    }

    @DELETE
    @Requires(Permission.PROJECTS_WRITE)
    @Path("/projects/{project}")
    public Response delete(
            @PathParam("project") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun) {
        Function<Scope, Outcome<Project>> work = scope -> remove(scope, id, ifMatch);
        return commands.delete(id, dryRun, work);
    }

    /** Beside deleted accounts that can be restored the project stays too, unseen, and comes back with one of them. */
    private Outcome<Project> remove(Scope scope, String id, String ifMatch) {
        pool.lock(scope.orgId());
        ProjectEntity row = projects.get(scope, id);
        Etags.check(ifMatch, Etags.ofVersion(row.version));
        if (row.deletionProtection) {
            throw ProblemException.of(
                    ErrorCode.DELETION_PROTECTED,
                    "The project is protected from deletion. Set deletion_protection to false first.");
        }
        long left = accounts.inProject(id, false);
        if (left > 0) {
            throw ProblemException.of(ErrorCode.HAS_DEPENDENTS, "The project has accounts. Delete them first.")
                    .param("accounts", left);
        }
        Project before = view(row);
        if (accounts.inProject(id, true) > 0) {
            row.deletedAt = clock.instant();
        } else {
            projects.delete(row);
            locator.remove(id);
        }
        projects.flush();
        audit.success(scope, "project.deleted", "/v1/projects/" + id, Map.of("name", row.name));
        return Outcome.deleted(before);
    }

    private Project view(ProjectEntity row) {
        return view(row, accounts.inProject(row.id, false));
    }

    private Project view(ProjectEntity row, long accountCount) {
        return new Project(
                row.id,
                row.orgId,
                row.name,
                row.description,
                row.environment,
                row.deletionProtection,
                row.createdAt,
                row.updatedAt,
                accountCount,
                replicas.of(row),
                row.minReplicas,
                replicas.most(),
                Etags.ofVersion(row.version));
    }
}
