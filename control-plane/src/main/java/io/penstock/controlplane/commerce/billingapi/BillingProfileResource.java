package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Whom an organisation's invoices are addressed to. */
@Path("/v1/orgs/{org}/billing-profile")
@Tag("billing")
@Produces("application/json")
@RunOnVirtualThread
public class BillingProfileResource {
    private static final int MAX_CHARACTERS = 200;

    private final TenantBilling billing;

    BillingProfileResource(TenantBilling billing) {
        this.billing = billing;
    }

    /** The whole profile. Billing checks the values. */
    @Schema(
            input = true,
            description = "Replaces the profile: a field that is left out is emptied. New text that invoices cannot"
                    + " print, and a malformed European VAT id, get 422.")
    public record BillingProfilePut(
            @Nullable @Size(max = MAX_CHARACTERS) String legalName,
            @Nullable @Size(max = MAX_CHARACTERS) String addressLine1,
            @Nullable @Size(max = MAX_CHARACTERS) String addressLine2,
            @Nullable @Size(max = MAX_CHARACTERS) String postalCode,
            @Nullable @Size(max = MAX_CHARACTERS) String city,
            @Nullable @Size(max = MAX_CHARACTERS) String region,

            @Nullable @Doc("ISO 3166-1 alpha-2, such as `DE`.") @Size(max = MAX_CHARACTERS)
            String country,

            @Nullable @Size(max = MAX_CHARACTERS) String taxId,

            @Nullable @Doc("Printed on invoices.") @Size(max = MAX_CHARACTERS)
            String poNumber,

            @Nullable @Doc(schema = "Email") List<@NotNull String> emails,

            @Nullable @Doc("ISO 4217 code. Left out, it stays as it is.") @Size(max = MAX_CHARACTERS)
            String currency) {
        public BillingProfilePut {
            emails = emails == null ? List.of() : emails;
        }
    }

    @GET
    @Requires(Permission.BILLING_READ)
    @Endpoint(id = "getBillingProfile", summary = "Read the billing profile")
    @Returns(schema = "BillingProfile")
    public RestResponse<JsonNode> get(@PathParam("org") String org) {
        return billing.read(org, Map.of(), "billing-profile");
    }

    @PUT
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(id = "putBillingProfile", summary = "Replace the billing profile", parameters = "IfMatch")
    @Returns(schema = "BillingProfile")
    public RestResponse<JsonNode> put(@PathParam("org") String org, Body<BillingProfilePut> body) {
        BillingProfilePut form = body.read();
        // The audit log cannot be edited, so names and addresses stay out of it.
        Map<String, Object> details = new HashMap<>();
        details.put("country", form.country());
        details.put("currency", form.currency());
        String path = TenantBilling.path(org, "billing-profile");
        return billing.change(org, new Change("PUT", path, "billing_profile.updated", form, details));
    }
}
