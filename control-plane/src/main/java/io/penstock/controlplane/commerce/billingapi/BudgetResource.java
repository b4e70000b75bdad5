package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The budgets of an organisation. */
@Path("/v1/orgs/{org}/budgets")
@Produces("application/json")
@RunOnVirtualThread
public class BudgetResource {
    private final TenantBilling billing;
    private final Bodies bodies;
    private final Tenancy tenancy;
    private final ProjectRepository projects;
    private final RequestInfo request;

    BudgetResource(
            TenantBilling billing, Bodies bodies, Tenancy tenancy, ProjectRepository projects, RequestInfo request) {
        this.billing = billing;
        this.bodies = bodies;
        this.tenancy = tenancy;
        this.projects = projects;
        this.request = request;
    }

    /** The whole budget. Billing checks the values. */
    public record BudgetWrite(
            @NotBlank @Size(max = 200) String name,
            @Size(max = 64) String projectId,

            @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @JsonDeserialize(contentUsing = WholeNumber.class)
            List<@NotNull Long> thresholds,

            @Size(max = 64) String action,
            List<@NotNull String> recipients) {
        public BudgetWrite {
            thresholds = thresholds == null ? List.of(50L, 80L, 100L) : thresholds;
            action = action == null ? "alert" : action;
            recipients = recipients == null ? List.of() : recipients;
        }
    }

    @GET
    @Requires(Permission.BILLING_READ)
    public Paging.Page<JsonNode> list(@PathParam("org") String org, @Context UriInfo uri) {
        return billing.list(org, uri, "budgets");
    }

    @POST
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    public Response create(@PathParam("org") String org, byte[] body) {
        return write(org, "POST", TenantBilling.path(org, "budgets"), "budget.created", body);
    }

    @GET
    @Path("/{budget}")
    @Requires(Permission.BILLING_READ)
    public Response get(@PathParam("org") String org, @PathParam("budget") String budget) {
        return billing.read(org, Map.of(), "budgets", budget);
    }

    @PUT
    @Path("/{budget}")
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    public Response put(@PathParam("org") String org, @PathParam("budget") String budget, byte[] body) {
        return write(org, "PUT", TenantBilling.path(org, "budgets", budget), "budget.updated", body);
    }

    @DELETE
    @Path("/{budget}")
    @Requires(Permission.BILLING_WRITE)
    public Response delete(@PathParam("org") String org, @PathParam("budget") String budget) {
        return billing.change(org, new Change("DELETE", TenantBilling.path(org, "budgets", budget), "budget.deleted"));
    }

    @POST
    @Path("/{budget}/actions/lift")
    @Requires(Permission.BILLING_WRITE)
    public Response lift(@PathParam("org") String org, @PathParam("budget") String budget, byte[] body) {
        bodies.nothing(body);
        String path = TenantBilling.path(org, "budgets", budget, "actions", "lift");
        return billing.change(org, new Change("POST", path, "budget.lifted"));
    }

    private Response write(String org, String method, String path, String action, byte[] body) {
        BudgetWrite form = bodies.read(body, BudgetWrite.class);
        Map<String, Object> details =
                new HashMap<>(Map.of("name", form.name(), "amount", form.amount(), "action", form.action()));
        if (form.projectId() != null) {
            requireOwnProject(org, form.projectId());
            details.put("project_id", form.projectId());
        }
        return billing.change(org, new Change(method, path, action, form, details));
    }

    private void requireOwnProject(String org, String project) {
        long found = tenancy.onOrganization(
                request.principal(),
                org,
                scope -> projects.count("orgId = ?1 and id = ?2 and deletedAt is null", scope.orgId(), project));
        if (found == 0) {
            throw ProblemException.invalidField(
                    ErrorCode.VALIDATION_FAILED, "project_id", "exists", "the organisation has no such project");
        }
    }
}
