package io.penstock.controlplane.tenants.org;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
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
import org.jboss.resteasy.reactive.RestResponse;

/** Organisations. */
@Path("/v1")
@Tag("organizations")
@Produces("application/json")
@RunOnVirtualThread
public class OrganizationResource {
    private final RequestInfo request;
    private final Caller caller;
    private final Organizations organizations;
    private final OrganizationRepository repository;
    private final Paging paging;
    private final Commands commands;
    private final OrganizationStarter starter;
    private final Clock clock;

    OrganizationResource(
            RequestInfo request,
            Caller caller,
            Organizations organizations,
            OrganizationRepository repository,
            Paging paging,
            Commands commands,
            OrganizationStarter starter,
            Clock clock) {
        this.request = request;
        this.caller = caller;
        this.organizations = organizations;
        this.repository = repository;
        this.paging = paging;
        this.commands = commands;
        this.starter = starter;
        this.clock = clock;
    }

    /** An organisation as it is shown. */
    @Schema
    public record Organization(
            @Doc(id = "org") String id,
            String name,
            @Doc(values = {"active", "suspended", "closed"}) String state,

            @Nullable
            @Doc(
                    value = "Strongest role in the whole organisation; null when there are roles in projects only.",
                    schema = "Role")
            String role,

            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A new organisation. */
    @Schema(input = true)
    public record OrganizationCreate(
            @NotNull(message = "a name is needed") @Size(min = 1, max = 80, message = "1 to 80 characters")
            String name) {
        public OrganizationCreate {
            name = name == null ? null : name.strip();
        }
    }

    /** What may be changed. */
    @Schema(input = true)
    public record OrganizationPatch(
            @Size(min = 1, max = 80, message = "1 to 80 characters")
            String name) {
        public OrganizationPatch {
            name = name == null ? null : name.strip();
        }
    }

    @GET
    @Self(tokens = true, sso = true)
    @Path("/orgs")
    @Endpoint(id = "listOrganizations", summary = "Own organisations")
    public Paging.Page<Organization> list(@Context UriInfo uri) {
        Window window = paging.window(uri);
        List<Organization> all = organizations.admitting(request.principal()).stream()
                .map(membership -> caller.onResource(membership.id(), this::loadIfAllowed))
                .flatMap(Optional::stream)
                .toList();
        return paging.slice(window, all, Organization::id);
    }

    @POST
    @Self
    @Path("/orgs")
    @Consumes("application/json")
    @Endpoint(
            id = "createOrganization",
            summary = "Start an organisation",
            description = "The caller becomes its owner. Its first project and account follow within seconds; `GET "
                    + "/v1/me` shows the progress. A person starts at most five by default.",
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Organization> create(Body<OrganizationCreate> body) {
        OrganizationCreate form = body.read();
        return commands.of(() -> {
                    String id = starter.startAnother(request.principal(), form.name());
                    return caller.onOrganization(id, this::load);
                })
                .once(body)
                .created("/v1/orgs/");
    }

    @GET
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    @Path("/orgs/{org}")
    @Endpoint(id = "getOrganization", summary = "Read an organisation")
    public RestResponse<Organization> get(@PathParam("org") String org) {
        return Etags.ok(caller.onOrganization(org, this::load));
    }

    @PATCH
    @Requires(Permission.ORGANIZATION_WRITE)
    @Path("/orgs/{org}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateOrganization", summary = "Rename an organisation")
    public RestResponse<Organization> update(
            @PathParam("org") String org, @HeaderParam("If-Match") String ifMatch, Body<OrganizationPatch> body) {
        OrganizationPatch patch = body.read();
        return commands.inOrganization(org, scope -> {
                    OrganizationEntity row = repository.findById(scope.orgId());
                    Etags.check(ifMatch, Etags.ofVersion(row.version));
                    if (patch.name() == null || patch.name().equals(row.name)) {
                        return Outcome.of(view(row, scope));
                    }
                    Map<String, ?> details = Map.of("name", Map.of("from", row.name, "to", patch.name()));
                    row.name = patch.name();
                    row.updatedAt = clock.instant();
                    repository.flush();
                    return Outcome.of(view(row, scope)).audited("organization.updated", "/v1/orgs/" + row.id, details);
                })
                .ok();
    }

    private Optional<Organization> loadIfAllowed(Scope scope) {
        boolean allowed = scope.rights().allowsSomewhere(Permission.ORGANIZATION_READ);
        return allowed ? Optional.of(load(scope)) : Optional.empty();
    }

    private Organization load(Scope scope) {
        return view(repository.findById(scope.orgId()), scope);
    }

    private static Organization view(OrganizationEntity row, Scope scope) {
        return new Organization(
                row.id,
                row.name,
                row.state,
                scope.rights().organizationRole() == null
                        ? null
                        : scope.rights().organizationRole().code(),
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }
}
