package io.penstock.controlplane.billingapi;

import io.penstock.controlplane.tenancy.Permission;
import io.penstock.controlplane.web.Bodies;
import io.penstock.controlplane.web.Requires;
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
import java.util.Map;

/** The plan of an organisation. */
@Path("/v1/orgs/{org}/subscription")
@Produces("application/json")
@RunOnVirtualThread
public class SubscriptionResource {
    private final TenantBilling billing;
    private final Bodies bodies;

    SubscriptionResource(TenantBilling billing, Bodies bodies) {
        this.billing = billing;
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
        return billing.change(org, new Change("PUT", path, "subscription.changed", form, Map.of("plan", form.plan())));
    }

    @GET
    @Path("/preview")
    @Requires(Permission.BILLING_READ)
    public Response preview(@PathParam("org") String org, @Context UriInfo uri) {
        return billing.read(org, new Query(uri).id("plan").required("plan").values(), "subscription", "preview");
    }
}
