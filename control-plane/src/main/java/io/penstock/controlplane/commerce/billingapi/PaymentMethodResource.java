package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** How an organisation pays. Card numbers go to the payment provider only. */
@Path("/v1/orgs/{org}/payment-method")
@Tag("billing")
@Produces("application/json")
@RunOnVirtualThread
public class PaymentMethodResource {
    private final TenantBilling billing;

    PaymentMethodResource(TenantBilling billing) {
        this.billing = billing;
    }

    @GET
    @Requires(Permission.BILLING_READ)
    @Endpoint(id = "getPaymentMethod", summary = "Read the payment method")
    @Returns(schema = "PaymentMethod")
    public RestResponse<JsonNode> get(@PathParam("org") String org) {
        return billing.read(org, Map.of(), "payment-method");
    }

    @DELETE
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(id = "deletePaymentMethod", summary = "Remove the card and pay by bank transfer")
    public RestResponse<JsonNode> delete(@PathParam("org") String org) {
        String path = TenantBilling.path(org, "payment-method");
        return billing.change(org, new Change("DELETE", path, "payment_method.removed"));
    }

    @POST
    @Path("/actions/set-up-card")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(id = "setUpCard", summary = "Start entering a card", parameters = "IdemKey")
    @Returns(schema = "CardSetup")
    public RestResponse<JsonNode> setUpCard(@PathParam("org") String org, Body<Void> body) {
        body.requireEmpty();
        String path = TenantBilling.path(org, "payment-method", "actions", "set-up-card");
        return billing.change(org, new Change("POST", path, "payment_method.card_setup_started"));
    }
}
