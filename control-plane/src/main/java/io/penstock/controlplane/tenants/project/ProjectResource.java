package io.penstock.controlplane.tenants.project;

import com.fasterxml.jackson.databind.JsonNode;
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
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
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
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jboss.resteasy.reactive.RestResponse;

/** Projects. */
@Path("/v1")
@Tag("projects")
@Produces("application/json")
@RunOnVirtualThread
public class ProjectResource {
    private static final String ENVIRONMENT = "development|production";
    private static final String ENVIRONMENT_RULE = "development or production";

    private final Caller caller;
    private final ProjectRepository projects;
    private final AccountRepository accounts;
    private final DefaultReplicas replicas;
    private final SyncQueue queue;
    private final Locator locator;
    private final Commands commands;
    private final Paging paging;
    private final Ids ids;
    private final Clock clock;
    private final Pool pool;

    ProjectResource(
            Caller caller,
            ProjectRepository projects,
            AccountRepository accounts,
            DefaultReplicas replicas,
            SyncQueue queue,
            Locator locator,
            Commands commands,
            Paging paging,
            Ids ids,
            Clock clock,
            Pool pool) {
        this.caller = caller;
        this.projects = projects;
        this.accounts = accounts;
        this.replicas = replicas;
        this.queue = queue;
        this.locator = locator;
        this.commands = commands;
        this.paging = paging;
        this.ids = ids;
        this.clock = clock;
        this.pool = pool;
    }

    /** A project as it is shown. */
    @Schema
    public record Project(
            @Doc(id = "proj") String id,
            @Doc(id = "org") String organizationId,
            @Doc(schema = "Slug") String name,
            @Doc(maxLength = 500) String description,

            @Doc(
                    value = "In a production project accounts, streams and buckets are protected from deletion unless"
                            + " said otherwise.",
                    values = {"development", "production"})
            String environment,

            @Doc("While true a deletion is refused with 409 deletion_protected.")
            boolean deletionProtection,

            Instant createdAt,
            Instant updatedAt,
            long accountCount,

            @Doc(
                    value = "Replicas of a new stream or bucket in its accounts when the creator names no number, "
                            + "over this API or from a client: `min_replicas`, and at least 3 in a production project "
                            + "where the service has three zones.",
                    minimum = 1,
                    maximum = 5)
            int defaultReplicas,

            @Doc(
                    value = "Fewest replicas of a new stream or bucket in its accounts. The broker raises a lower "
                            + "number from a NATS client. One replica stays possible with an explicit `num_replicas: 1`"
                            + " in this API, or with stream metadata `penstock.single_replica: \"true\"`. Existing "
                            + "streams keep their replicas. At most as many as the service has zones.",
                    minimum = 1,
                    maximum = 5)
            int minReplicas,

            @Doc(value = "Most replicas that the service places, one in each of its zones.", minimum = 1, maximum = 5)
            int maxReplicas,

            String etag)
            implements Shown {}

    /** A new project. */
    @Schema(input = true)
    public record ProjectCreate(
            @Doc(schema = "Slug")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            @Doc(
                    value = "In a production project accounts, streams and buckets are protected from deletion unless"
                            + " said otherwise.",
                    values = {"development", "production"})
            @Pattern(regexp = ENVIRONMENT, message = ENVIRONMENT_RULE)
            String environment,

            @Doc("While true a deletion is refused with 409 deletion_protected.")
            Boolean deletionProtection,

            @Doc(
                    value = "Fewest replicas of a new stream or bucket in its accounts. The broker raises a lower "
                            + "number from a NATS client. One replica stays possible with an explicit `num_replicas: 1`"
                            + " in this API, or with stream metadata `penstock.single_replica: \"true\"`. Existing "
                            + "streams keep their replicas. At most as many as the service has zones. By default 3 where "
                            + "it has three zones, otherwise 1.",
                    minimum = 1,
                    maximum = 5)
            Integer minReplicas) {}

    /** What may be changed. */
    @Schema(input = true)
    public record ProjectPatch(
            @Doc(schema = "Slug") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            @Doc(
                    value = "In a production project accounts, streams and buckets are protected from deletion unless"
                            + " said otherwise.",
                    values = {"development", "production"})
            @Pattern(regexp = ENVIRONMENT, message = ENVIRONMENT_RULE)
            String environment,

            @Doc("While true a deletion is refused with 409 deletion_protected.")
            Boolean deletionProtection,

            @Doc(
                    value = "Fewest replicas of a new stream or bucket in its accounts. The broker raises a lower "
                            + "number from a NATS client. One replica stays possible with an explicit `num_replicas: 1`"
                            + " in this API, or with stream metadata `penstock.single_replica: \"true\"`. Existing "
                            + "streams keep their replicas. At most as many as the service has zones.",
                    minimum = 1,
                    maximum = 5)
            Integer minReplicas) {}

    @GET
    @Requires(value = Permission.PROJECTS_READ, somewhere = true)
    @Path("/orgs/{org}/projects")
    @Endpoint(id = "listProjects", summary = "List projects")
    public Paging.Page<Project> list(
            @PathParam("org") String org, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onOrganization(org, scope -> {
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
    @Endpoint(id = "createProject", summary = "Create a project", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Project> create(@PathParam("org") String org, Body<ProjectCreate> body) {
        ProjectCreate form = body.read();
        return commands.inOrganization(org, scope -> make(scope, form))
                .once(body)
                .created("/v1/projects/");
    }

    private Outcome<Project> make(Scope scope, ProjectCreate form) {
        ProjectEntity row = projects.create(scope, ids.next("proj"), form.name(), clock.instant());
        row.description = form.description() == null ? "" : form.description();
        row.environment = form.environment() == null ? "development" : form.environment();
        row.deletionProtection = form.deletionProtection() != null && form.deletionProtection();
        row.minReplicas =
                form.minReplicas() == null ? replicas.signupMinimum() : replicas.checkedMinimum(form.minReplicas());
        projects.flush();
        return Outcome.of(view(row, 0)).audited("project.created", "/v1/projects/" + row.id, Map.of("name", row.name));
    }

    @GET
    @Requires(Permission.PROJECTS_READ)
    @Path("/projects/{project}")
    @Endpoint(id = "getProject", summary = "Read a project")
    public RestResponse<Project> get(@PathParam("project") String id) {
        return Etags.ok(caller.onResource(id, scope -> view(projects.get(scope, id))));
    }

    @PATCH
    @Requires(Permission.PROJECTS_WRITE)
    @Path("/projects/{project}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateProject", summary = "Rename a project", dryRun = true)
    public RestResponse<Project> update(
            @PathParam("project") String id, @HeaderParam("If-Match") String ifMatch, Body<ProjectPatch> body) {
        ProjectPatch patch = body.read();
        return commands.inTransaction(id, scope -> change(scope, id, ifMatch, patch))
                .ok();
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
        JsonNode changes = commands.changes(outcome);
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
        return Outcome.changed(before, view(row))
                .audited("project.updated", "/v1/projects/" + id, Map.of("name", row.name, "changes", changes));
    }

    @DELETE
    @Requires(Permission.PROJECTS_WRITE)
    @Path("/projects/{project}")
    @Endpoint(id = "deleteProject", summary = "Delete an empty project", dryRun = true)
    public RestResponse<Object> delete(@PathParam("project") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(id, scope -> remove(scope, id, ifMatch)).noContent();
    }

    /** Beside deleted accounts that can be restored the project stays too, unseen, and comes back with one of them. */
    private Outcome<Project> remove(Scope scope, String id, String ifMatch) {
        pool.lock(scope.orgId());
        ProjectEntity row = projects.get(scope, id);
        Etags.check(ifMatch, Etags.ofVersion(row.version));
        if (row.deletionProtection) {
            throw ProblemException.of(
                    ErrorCode.DELETION_PROTECTED,
                    "The project is protected from deletion. Turn off deletion protection first.");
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
        return Outcome.deleted(before).audited("project.deleted", "/v1/projects/" + id, Map.of("name", row.name));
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
