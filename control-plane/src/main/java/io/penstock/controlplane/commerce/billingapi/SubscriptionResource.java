package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.provisioning.accountapi.PlanFitting;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jboss.resteasy.reactive.RestResponse;

/** The plan of an organisation. */
@Path("/v1/orgs/{org}/subscription")
@Tag("billing")
@Produces("application/json")
@RunOnVirtualThread
public class SubscriptionResource {
    private final TenantBilling billing;
    private final Forwarding forwarding;
    private final UseReports reports;
    private final PlanFitting fitting;
    private final Caller caller;
    private final RequestInfo request;

    SubscriptionResource(
            TenantBilling billing,
            Forwarding forwarding,
            UseReports reports,
            PlanFitting fitting,
            Caller caller,
            RequestInfo request) {
        this.billing = billing;
        this.forwarding = forwarding;
        this.reports = reports;
        this.fitting = fitting;
        this.caller = caller;
        this.request = request;
    }

    /** The plan that is asked for. */
    @Schema(input = true)
    public record SubscriptionPut(
            @Doc(value = "Key of a plan.", examples = "developer") @NotBlank @Size(max = 64)
            String plan) {}

    @GET
    @Requires(Permission.BILLING_READ)
    @Endpoint(id = "getSubscription", summary = "Read the subscription")
    @Returns(schema = "Subscription")
    public RestResponse<JsonNode> get(@PathParam("org") String org) {
        return billing.read(org, Map.of(), "subscription");
    }

    @PUT
    @Consumes("application/json")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(
            id = "putSubscription",
            summary = "Change the plan",
            description = "An upgrade holds at once; by card only after the charge (402 `payment_failed`). A "
                    + "downgrade is scheduled for the end of the period, and naming the present plan withdraws "
                    + "it. To cancel, choose the default plan. A paid plan needs a complete billing profile "
                    + "(422). If the bank asks for authentication, the 402 has `params.authentication_url`: "
                    + "open it, then repeat the call within 10 minutes. An organisation that has never paid "
                    + "gets 402 `payment_required` while an owner's first invoice elsewhere is unpaid or the "
                    + "operator wants payment first, and 409 if the operator wants to approve it.",
            parameters = "IfMatch")
    @Returns(schema = "Subscription")
    public RestResponse<JsonNode> put(@PathParam("org") String org, Body<SubscriptionPut> body) {
        SubscriptionPut form = body.read();
        String path = TenantBilling.path(org, "subscription");
        prepare(org, form.plan()).filter(UseReports.Outlook::lowers).ifPresent(known -> reports.reportLater(org));
        return billing.change(org, new Change("PUT", path, "subscription.changed", form, Map.of("plan", form.plan())));
    }

    @POST
    @Path("/actions/invoice-first-payment")
    @Requires(Permission.BILLING_WRITE)
    @Endpoint(
            id = "invoiceFirstPayment",
            summary = "Get an invoice for the first payment",
            description = "Answers with the largest open invoice. If the open invoices ask for less than "
                    + "`first_payment.missing` of the usage summary, next month's fee is invoiced first, and a "
                    + "card on file is charged. Repeating the call issues no further invoice. 409 if the plan "
                    + "waits for no first payment.")
    @Returns(schema = "Invoice")
    public RestResponse<JsonNode> invoiceFirstPayment(@PathParam("org") String org, Body<Void> body) {
        body.requireEmpty();
        String path = TenantBilling.path(org, "subscription", "actions", "invoice-first-payment");
        return billing.change(org, new Change("POST", path, "subscription.invoice_requested"));
    }

    @GET
    @Path("/preview")
    @Requires(Permission.BILLING_READ)
    @Endpoint(id = "previewSubscription", summary = "Preview a change of plan")
    @Param(
            name = "plan",
            doc =
                    @Doc(
                            value = "Key of a plan.",
                            minLength = 1,
                            maxLength = 64,
                            examples = "developer",
                            required = true))
    @Returns(schema = "SubscriptionPreview")
    public RestResponse<JsonNode> preview(@PathParam("org") String org, @Context UriInfo uri) {
        Map<String, String> query = new Query(uri).id("plan").required("plan").values();
        Optional<UseReports.Outlook> outlook = prepare(org, query.get("plan"));
        ObjectNode preview =
                (ObjectNode) forwarding.readJson(TenantBilling.path(org, "subscription", "preview"), query);
        List<PlanFitting.AccountLimitChange> changes = outlook.filter(
                        known -> !"none".equals(preview.path("kind").asText()))
                .map(known ->
                        caller.onOrganization(org, scope -> fitting.preview(scope, known.target(), known.measured())))
                .orElse(List.of());
        return RestResponse.ok(preview.putPOJO("account_limits", changes));
    }

    private Optional<UseReports.Outlook> prepare(String org, String plan) {
        caller.onOrganization(org, request::authorize);
        forwarding.prepare(org);
        return reports.beforeChoosing(org, plan);
    }
}
