package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;

/** The credits of an organisation. */
@Path("/v1/orgs/{org}/credits")
@Tag("billing")
@Produces("application/json")
@RunOnVirtualThread
public class CreditResource {
    private final TenantBilling billing;

    CreditResource(TenantBilling billing) {
        this.billing = billing;
    }

    @GET
    @Requires(Permission.BILLING_READ)
    @Endpoint(id = "listCredits", summary = "List credits")
    @Returns(schema = "CreditPage")
    public Paging.Page<JsonNode> list(@PathParam("org") String org, @Context UriInfo uri) {
        return billing.list(org, uri, "credits");
    }
}
