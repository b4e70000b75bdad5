package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import jakarta.ws.rs.core.UriInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** The budgets of an organisation. */
@Path("/v1/orgs/{org}/budgets")
@Tag("billing")
@Produces("application/json")
@RunOnVirtualThread
public class BudgetResource {
    private final TenantBilling billing;
    private final Caller caller;
    private final ProjectRepository projects;

    BudgetResource(TenantBilling billing, Caller caller, ProjectRepository projects) {
        this.billing = billing;
        this.caller = caller;
        this.projects = projects;
    }

    /** The whole budget. Billing checks the values. */
    @Schema(input = true)
    public record BudgetWrite(
            @NotBlank @Size(max = 200) String name,

            @Nullable @Doc("Null for the whole organisation.") @Size(max = 64)
            String projectId,

            @Doc("For a month, before tax. In the minor unit of the currency.")
            @NotNull
            @Min(1)
            @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @Nullable
            @Doc("Percentages of `amount`; 50, 80 and 100 if left out.")
            @JsonDeserialize(contentUsing = WholeNumber.class)
            List<@NotNull Long> thresholds,

            @Nullable @Doc(value = "`alert` if left out.", schema = "BudgetAction") @Size(max = 64)
            String action,

            @Nullable @Doc(schema = "Email") List<@NotNull String> recipients) {
        public BudgetWrite {
            thresholds = thresholds == null ? List.of(50L, 80L, 100L) : thresholds;
            action = action == null ? "alert" : action;
            recipients = recipients == null ? List.of() : recipients;
        }
    }

    @GET
    @Requires(Permission.BILLING_READ)
    @Endpoint(id = "listBudgets", summary = "List budgets")
    @Returns(schema = "BudgetPage")
    public Paging.Page<JsonNode> list(@PathParam("org") String org, @Context UriInfo uri) {
        return billing.list(org, uri, "budgets");
    }

    @POST
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(
            id = "createBudget",
            summary = "Create a budget",
            description = "An organisation has at most 20.",
            parameters = "IdemKey")
    @Returns(status = 201, schema = "Budget")
    public RestResponse<JsonNode> create(@PathParam("org") String org, Body<BudgetWrite> body) {
        return write(org, "POST", TenantBilling.path(org, "budgets"), "budget.created", body);
    }

    @GET
    @Path("/{budget}")
    @Requires(Permission.BILLING_READ)
    @Endpoint(id = "getBudget", summary = "Read a budget")
    @Returns(schema = "Budget")
    public RestResponse<JsonNode> get(@PathParam("org") String org, @PathParam("budget") String budget) {
        return billing.read(org, Map.of(), "budgets", budget);
    }

    @PUT
    @Path("/{budget}")
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(id = "putBudget", summary = "Replace a budget", parameters = "IfMatch")
    @Returns(schema = "Budget")
    public RestResponse<JsonNode> put(
            @PathParam("org") String org, @PathParam("budget") String budget, Body<BudgetWrite> body) {
        return write(org, "PUT", TenantBilling.path(org, "budgets", budget), "budget.updated", body);
    }

    @DELETE
    @Path("/{budget}")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(id = "deleteBudget", summary = "Delete a budget", parameters = "IfMatch")
    public RestResponse<JsonNode> delete(@PathParam("org") String org, @PathParam("budget") String budget) {
        return billing.change(org, new Change("DELETE", TenantBilling.path(org, "budgets", budget), "budget.deleted"));
    }

    @POST
    @Path("/{budget}/actions/lift")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(id = "liftBudget", summary = "Lift a budget's action for 24 hours", parameters = "IdemKey")
    @Returns(schema = "Budget")
    public RestResponse<JsonNode> lift(
            @PathParam("org") String org, @PathParam("budget") String budget, Body<Void> body) {
        body.requireEmpty();
        String path = TenantBilling.path(org, "budgets", budget, "actions", "lift");
        return billing.change(org, new Change("POST", path, "budget.lifted"));
    }

    private RestResponse<JsonNode> write(
            String org, String method, String path, String action, Body<BudgetWrite> body) {
        BudgetWrite form = body.read();
        Map<String, Object> details =
                new HashMap<>(Map.of("name", form.name(), "amount", form.amount(), "action", form.action()));
        if (form.projectId() != null) {
            requireOwnProject(org, form.projectId());
            details.put("project_id", form.projectId());
        }
        return billing.change(org, new Change(method, path, action, form, details));
    }

    private void requireOwnProject(String org, String project) {
        long found = caller.onOrganization(
                org, scope -> projects.count("orgId = ?1 and id = ?2 and deletedAt is null", scope.orgId(), project));
        if (found == 0) {
            throw ProblemException.invalid("project_id", "exists", "the organisation has no such project");
        }
    }
}
