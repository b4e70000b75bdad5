package io.penstock.controlplane.commerce.billingapi;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Response;
import java.util.Map;

/** How an organisation pays. Card numbers go to the payment provider only. */
@Path("/v1/orgs/{org}/payment-method")
@Produces("application/json")
@RunOnVirtualThread
public class PaymentMethodResource {
    private final TenantBilling billing;
    private final Bodies bodies;

    PaymentMethodResource(TenantBilling billing, Bodies bodies) {
        this.billing = billing;
        this.bodies = bodies;
    }

    @GET
    @Requires(Permission.BILLING_READ)
    public Response get(@PathParam("org") String org) {
        return billing.read(org, Map.of(), "payment-method");
    }

    @DELETE
    @Requires(Permission.BILLING_WRITE)
    public Response delete(@PathParam("org") String org) {
        String path = TenantBilling.path(org, "payment-method");
        return billing.change(org, new Change("DELETE", path, "payment_method.removed"));
    }

    @POST
    @Path("/actions/set-up-card")
    @Requires(Permission.BILLING_WRITE)
    public Response setUpCard(@PathParam("org") String org, byte[] body) {
        bodies.nothing(body);
        String path = TenantBilling.path(org, "payment-method", "actions", "set-up-card");
        return billing.change(org, new Change("POST", path, "payment_method.card_setup_started"));
    }
}
