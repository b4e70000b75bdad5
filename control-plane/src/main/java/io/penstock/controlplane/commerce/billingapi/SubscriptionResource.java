package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.provisioning.accountapi.PlanFitting;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The plan of an organisation. */
@Path("/v1/orgs/{org}/subscription")
@Produces("application/json")
@RunOnVirtualThread
public class SubscriptionResource {
    private final TenantBilling billing;
    private final Forwarding forwarding;
    private final UseReports reports;
    private final PlanFitting fitting;
    private final Tenancy tenancy;
    private final RequestInfo request;
    private final Bodies bodies;

    SubscriptionResource(
            TenantBilling billing,
            Forwarding forwarding,
            UseReports reports,
            PlanFitting fitting,
            Tenancy tenancy,
            RequestInfo request,
            Bodies bodies) {
        this.billing = billing;
        this.forwarding = forwarding;
        this.reports = reports;
        this.fitting = fitting;
        this.tenancy = tenancy;
        this.request = request;
        this.bodies = bodies;
    }

    /** The plan that is asked for. */
    public record SubscriptionPut(@NotBlank @Size(max = 64) String plan) {}

    @GET
    @Requires(Permission.BILLING_READ)
    public Response get(@PathParam("org") String org) {
        return billing.read(org, Map.of(), "subscription");
    }

    @PUT
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    public Response put(@PathParam("org") String org, byte[] body) {
        SubscriptionPut form = bodies.read(body, SubscriptionPut.class);
        String path = TenantBilling.path(org, "subscription");
        prepare(org, Permission.BILLING_WRITE, form.plan())
                .filter(UseReports.Outlook::lowers)
                .ifPresent(known -> reports.reportLater(org));
        return billing.change(org, new Change("PUT", path, "subscription.changed", form, Map.of("plan", form.plan())));
    }

    @GET
    @Path("/preview")
    @Requires(Permission.BILLING_READ)
    public Response preview(@PathParam("org") String org, @Context UriInfo uri) {
        Map<String, String> query = new Query(uri).id("plan").required("plan").values();
        Optional<UseReports.Outlook> outlook = prepare(org, Permission.BILLING_READ, query.get("plan"));
        ObjectNode preview =
                (ObjectNode) forwarding.readJson(TenantBilling.path(org, "subscription", "preview"), query);
        List<PlanFitting.AccountLimitChange> changes = outlook.filter(
                        known -> !"none".equals(preview.path("kind").asText()))
                .map(known -> tenancy.onOrganization(
                        request.principal(), org, scope -> fitting.preview(scope, known.target(), known.measured())))
                .orElse(List.of());
        return Response.ok(preview.putPOJO("account_limits", changes)).build();
    }

    private Optional<UseReports.Outlook> prepare(String org, Permission needed, String plan) {
        tenancy.onOrganization(request.principal(), org, scope -> scope.require(needed));
        forwarding.prepare(org);
        return reports.beforeChoosing(org, plan);
    }
}
