package io.penstock.controlplane.commerce.billingapi;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Whom an organisation's invoices are addressed to. */
@Path("/v1/orgs/{org}/billing-profile")
@Produces("application/json")
@RunOnVirtualThread
public class BillingProfileResource {
    private static final int MAX_CHARACTERS = 200;

    private final TenantBilling billing;
    private final Bodies bodies;

    BillingProfileResource(TenantBilling billing, Bodies bodies) {
        this.billing = billing;
        this.bodies = bodies;
    }

    /** The whole profile. Billing checks the values. */
    public record BillingProfilePut(
            @Size(max = MAX_CHARACTERS) String legalName,
            @Size(max = MAX_CHARACTERS) String addressLine1,
            @Size(max = MAX_CHARACTERS) String addressLine2,
            @Size(max = MAX_CHARACTERS) String postalCode,
            @Size(max = MAX_CHARACTERS) String city,
            @Size(max = MAX_CHARACTERS) String region,
            @Size(max = MAX_CHARACTERS) String country,
            @Size(max = MAX_CHARACTERS) String taxId,
            @Size(max = MAX_CHARACTERS) String poNumber,
            List<@NotNull String> emails,
            @Size(max = MAX_CHARACTERS) String currency) {
        public BillingProfilePut {
            emails = emails == null ? List.of() : emails;
        }
    }

    @GET
    @Requires(Permission.BILLING_READ)
    public Response get(@PathParam("org") String org) {
        return billing.read(org, Map.of(), "billing-profile");
    }

    @PUT
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    public Response put(@PathParam("org") String org, byte[] body) {
        BillingProfilePut form = bodies.read(body, BillingProfilePut.class);
        // The audit log cannot be edited, so names and addresses stay out of it.
        Map<String, Object> details = new HashMap<>();
        details.put("country", form.country());
        details.put("currency", form.currency());
        String path = TenantBilling.path(org, "billing-profile");
        return billing.change(org, new Change("PUT", path, "billing_profile.updated", form, details));
    }
}
