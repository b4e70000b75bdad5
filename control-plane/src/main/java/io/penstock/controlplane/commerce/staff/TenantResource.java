package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.penstock.controlplane.commerce.billingapi.Change;
import io.penstock.controlplane.commerce.billingapi.Forwarding;
import io.penstock.controlplane.commerce.billingapi.Query;
import io.penstock.controlplane.commerce.billingapi.Times;
import io.penstock.controlplane.commerce.billingapi.WholeNumber;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.tenancy.Actors;
import io.penstock.controlplane.platform.tenancy.StaffHolds;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Staff;
import io.penstock.controlplane.tenants.account.NodePayload;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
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
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jboss.resteasy.reactive.RestResponse;

/** What staff may know of tenants and do to them. Nothing here reaches a tenant's streams. */
@Path("/v1/staff/tenants")
@Tag("staff")
@Produces("application/json")
@RunOnVirtualThread
public class TenantResource {
    public static final int MAX_NOTE_CHARACTERS = 1000;
    private static final List<String> STATES =
            List.of("active", "trialing", "past_due", "restricted", "suspended", "pending_deletion", "closed");
    private static final List<String> ORDERS = List.of("newest", "traffic", "storage", "activity", "idle");

    private final Forwarding forwarding;
    private final StaffChanges changes;
    private final Tenancy tenancy;
    private final StaffHolds holds;
    private final MailQueue mails;
    private final NodePayload nodes;

    TenantResource(
            Forwarding forwarding,
            StaffChanges changes,
            Tenancy tenancy,
            StaffHolds holds,
            MailQueue mails,
            NodePayload nodes) {
        this.forwarding = forwarding;
        this.changes = changes;
        this.tenancy = tenancy;
        this.holds = holds;
        this.mails = mails;
        this.nodes = nodes;
    }

    /** Why a tenant is suspended. */
    @Schema(input = true)
    public record SuspendRequest(
            @Doc(
                    value = "The tenant and its clients are told this.",
                    values = {"abuse", "legal", "other"})
            @NotNull
            @Pattern(regexp = "abuse|legal|other", message = "must be abuse, legal or other")
            String reason,

            @Doc("For the staff audit log. The tenant does not see it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String note) {}

    /** Why something is done. */
    @Schema(input = true)
    public record StaffNote(
            @Doc("For the staff audit log. The tenant does not see it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String note) {}

    /** The plan to assign. */
    @Schema(input = true)
    public record TenantPlanPut(
            @Doc(value = "Key of a plan.", examples = "developer") @NotBlank @Size(max = 64)
            String plan,

            @Doc("For the staff audit log. The tenant does not see it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String note) {}

    /** A limit that differs from the plan's. */
    @Schema(input = true)
    public record LimitOverridePut(
            @Doc("-1 is unlimited.") @NotNull @Min(-1) @JsonDeserialize(using = WholeNumber.class)
            Long value,

            @Nullable @Doc(format = "date-time") String expiresAt,

            @Doc("For the staff audit log. The tenant does not see it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String note) {
        LimitOverridePut inUtc() {
            return new LimitOverridePut(value, expiry(expiresAt), note);
        }
    }

    /** The rates of each account on each node. */
    @Schema(input = true)
    public record ThrottleRequest(
            @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long messagesPerSecond,

            @Doc("Applies to each rate of bytes.") @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long bytesPerSecond,

            @Nullable @Doc(format = "date-time") String expiresAt,

            @Doc("For the staff audit log. The tenant does not see it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String note) {
        ThrottleRequest inUtc() {
            return new ThrottleRequest(messagesPerSecond, bytesPerSecond, expiry(expiresAt), note);
        }
    }

    /** A credit to grant. */
    @Schema(input = true)
    public record CreditCreate(
            @Doc("In the minor unit of the currency.") @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @Doc("The tenant sees it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String reason,

            @Nullable @Doc(format = "date-time") String expiresAt,

            @Doc("The tenant has transferred this amount. It is booked as cash and cannot expire.")
            @JsonInclude(JsonInclude.Include.NON_NULL)
            Boolean prepaid) {
        CreditCreate inUtc() {
            return new CreditCreate(amount, reason, expiry(expiresAt), prepaid);
        }
    }

    /** A bank transfer that has arrived. */
    @Schema(input = true)
    public record MarkPaidRequest(
            @Nullable
            @Doc("Null for all that is due. In the minor unit of the currency.")
            @Min(1)
            @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @Doc("Of the bank transfer.") @NotBlank @Size(max = 200)
            String reference) {}

    /** How much credit to pay back, and which way. */
    @Schema(input = true)
    public record CreditRefundRequest(
            @Doc("In the minor unit of the currency.") @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @Doc("For the staff audit log. The tenant does not see it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String note,

            @Doc("Billing refunds the tenant's card charges. Otherwise staff make a bank transfer.")
            @JsonInclude(JsonInclude.Include.NON_NULL)
            Boolean toCard) {}

    /** How much to pay back. */
    @Schema(input = true)
    public record RefundRequest(
            @Doc("In the minor unit of the currency.") @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @Doc("For the staff audit log. The tenant does not see it.") @NotBlank @Size(max = MAX_NOTE_CHARACTERS)
            String note) {}

    @GET
    @Staff
    @Endpoint(id = "listTenants", summary = "List tenants")
    @Param(
            name = "query",
            doc =
                    @Doc(
                            value =
                                    "Part of a name, an id or an owner's address, or text with an account's public key, an account's id or an invoice number.",
                            maxLength = 200))
    @Param(
            name = "state",
            doc =
                    @Doc(
                            value = "A closed tenant has no other state.",
                            values = {
                                "active",
                                "trialing",
                                "past_due",
                                "restricted",
                                "suspended",
                                "pending_deletion",
                                "closed"
                            }))
    @Param(
            name = "sort",
            doc =
                    @Doc(
                            value = "`activity` puts the most recently active first, and `idle` last.",
                            values = {"newest", "traffic", "storage", "activity", "idle"}))
    @Returns(schema = "TenantPage")
    public Paging.Page<JsonNode> list(@Context UriInfo uri) {
        return forwarding.list(
                "/staff/tenants",
                new Query(uri).text("query").oneOf("state", STATES).oneOf("sort", ORDERS),
                uri);
    }

    @GET
    @Staff
    @Path("/{org}")
    @Endpoint(id = "getTenant", summary = "Read a tenant")
    @Returns(schema = "TenantDetail")
    public RestResponse<JsonNode> get(@PathParam("org") String org) {
        String path = changes.path(org);
        forwarding.prepare(org);
        return forwarding.read(path, Map.of());
    }

    @POST
    @Staff
    @Path("/{org}/actions/suspend")
    @Consumes("application/json")
    @Endpoint(
            id = "suspendTenant",
            summary = "Suspend a tenant",
            description = "Its clients are closed and refused. No data is removed.",
            parameters = "IdemKey")
    @Returns(schema = "Tenant")
    public RestResponse<JsonNode> suspend(@PathParam("org") String org, Body<SuspendRequest> body) {
        SuspendRequest form = body.read();
        String path = changes.path(org, "actions", "suspend");
        return changes.apply(org, new Change("POST", path, "tenant.suspended", form, Map.of("reason", form.reason())));
    }

    @POST
    @Staff
    @Path("/{org}/actions/restore")
    @Consumes("application/json")
    @Endpoint(id = "restoreTenant", summary = "End a suspension by staff", parameters = "IdemKey")
    @Returns(schema = "Tenant")
    public RestResponse<JsonNode> restore(@PathParam("org") String org, Body<StaffNote> body) {
        StaffNote form = body.read();
        String path = changes.path(org, "actions", "restore");
        if (tenancy.runAs(org, _ -> holds.isHeld(org))) {
            throw ProblemException.conflict("The tenant is on hold. Release the hold first.");
        }
        return changes.apply(org, new Change("POST", path, "tenant.restored", form, Map.of()));
    }

    @POST
    @Staff
    @Path("/{org}/actions/throttle")
    @Consumes("application/json")
    @Endpoint(
            id = "throttleTenant",
            summary = "Slow a tenant down",
            description = "Overrides those rates of messages and bytes that are higher, and mails the owners.")
    @Returns(schema = "Tenant")
    public RestResponse<JsonNode> throttle(@PathParam("org") String org, Body<ThrottleRequest> body) {
        ThrottleRequest form = body.read().inUtc();
        Map<String, Object> details = new HashMap<>(
                Map.of("messages_per_second", form.messagesPerSecond(), "bytes_per_second", form.bytesPerSecond()));
        details.put("expires_at", form.expiresAt());
        String path = changes.path(org, "actions", "throttle");
        RestResponse<JsonNode> answer = changes.apply(org, new Change("POST", path, "tenant.throttled", form, details));
        mailOwners(
                org,
                "Your Penstock organisation is throttled",
                String.format(
                        Locale.ROOT,
                        "Each account is slowed to at most %,d messages and %,d bytes a second on each node, until %s."
                                + " Clients stay connected and wait, and stored messages are kept. Contact support.",
                        form.messagesPerSecond(),
                        form.bytesPerSecond(),
                        Objects.requireNonNullElse(form.expiresAt(), "staff lift the throttle")));
        return answer;
    }

    @POST
    @Staff
    @Path("/{org}/actions/lift-throttle")
    @Consumes("application/json")
    @Endpoint(
            id = "liftTenantThrottle",
            summary = "End a throttle",
            description = "Removes the overrides that hold rates of messages and bytes below the plan's.")
    @Returns(schema = "Tenant")
    public RestResponse<JsonNode> liftThrottle(@PathParam("org") String org, Body<StaffNote> body) {
        StaffNote form = body.read();
        String path = changes.path(org, "actions", "lift-throttle");
        RestResponse<JsonNode> answer =
                changes.apply(org, new Change("POST", path, "tenant.throttle_lifted", form, Map.of()));
        mailOwners(org, "Your Penstock organisation is no longer throttled", "The rates of your plan apply again.");
        return answer;
    }

    private void mailOwners(String org, String subject, String text) {
        tenancy.runAs(org, Actors.STAFF, scope -> {
            mails.toOwners(scope, subject, text);
            return null;
        });
    }

    @POST
    @Staff
    @Path("/{org}/actions/verify-tax-id")
    @Consumes("application/json")
    @Endpoint(id = "verifyTaxId", summary = "Mark a tenant's tax id as valid", parameters = "IdemKey")
    @Returns(schema = "Tenant")
    public RestResponse<JsonNode> verifyTaxId(@PathParam("org") String org, Body<StaffNote> body) {
        StaffNote form = body.read();
        String path = changes.path(org, "actions", "verify-tax-id");
        return changes.apply(org, new Change("POST", path, "tax_id.verified", form, Map.of()));
    }

    @PUT
    @Staff
    @Path("/{org}/plan")
    @Consumes("application/json")
    @Endpoint(id = "putTenantPlan", summary = "Assign any plan, at once")
    @Returns(schema = "Tenant")
    public RestResponse<JsonNode> putPlan(@PathParam("org") String org, Body<TenantPlanPut> body) {
        TenantPlanPut form = body.read();
        String path = changes.path(org, "plan");
        return changes.apply(org, new Change("PUT", path, "plan.assigned", form, Map.of("plan", form.plan())));
    }

    @PUT
    @Staff
    @Path("/{org}/overrides/{limit}")
    @Consumes("application/json")
    @Endpoint(id = "putLimitOverride", summary = "Override a limit")
    @Returns(schema = "LimitOverride")
    public RestResponse<JsonNode> putOverride(
            @PathParam("org") String org, @PathParam("limit") String limit, Body<LimitOverridePut> body) {
        LimitOverridePut form = body.read().inUtc();
        Map<String, Object> details = new HashMap<>(Map.of("limit", limit, "value", form.value()));
        details.put("expires_at", form.expiresAt());
        String path = changes.path(org, "overrides", limit);
        if (limit.equals(Limit.PAYLOAD_BYTES.code())) {
            nodes.require("value", form.value());
        }
        RestResponse<JsonNode> answer =
                changes.apply(org, new Change("PUT", path, "limit_override.set", form, details));
        mailOwners(
                org,
                "A limit of your Penstock organisation has changed",
                "Our staff have set the limit " + limit + " to "
                        + (form.value() < 0 ? "unlimited" : String.format(Locale.ROOT, "%,d", form.value()))
                        + (form.expiresAt() == null ? "" : ", until " + form.expiresAt())
                        + ". Your accounts follow it, and nothing is deleted.");
        return answer;
    }

    @DELETE
    @Staff
    @Path("/{org}/overrides/{limit}")
    @Endpoint(id = "deleteLimitOverride", summary = "Return to the plan's limit")
    public RestResponse<JsonNode> deleteOverride(@PathParam("org") String org, @PathParam("limit") String limit) {
        String path = changes.path(org, "overrides", limit);
        RestResponse<JsonNode> answer =
                changes.apply(org, new Change("DELETE", path, "limit_override.removed", null, Map.of("limit", limit)));
        mailOwners(
                org,
                "Your Penstock plan's limit applies again",
                "The limit " + limit + " is your plan's again. Your accounts follow it, and nothing is deleted.");
        return answer;
    }

    @POST
    @Staff
    @Path("/{org}/credits")
    @Consumes("application/json")
    @Endpoint(
            id = "createCredit",
            summary = "Grant a credit",
            description = "Above the catalogue's threshold it waits for a second staff member.",
            parameters = "IdemKey")
    @Returns(status = 201, schema = "Credit")
    public RestResponse<JsonNode> createCredit(@PathParam("org") String org, Body<CreditCreate> body) {
        CreditCreate form = body.read().inUtc();
        Map<String, Object> details = new HashMap<>(Map.of("amount", form.amount(), "reason", form.reason()));
        if (Boolean.TRUE.equals(form.prepaid())) {
            details.put("prepaid", true);
        }
        return changes.apply(org, new Change("POST", changes.path(org, "credits"), "credit.created", form, details));
    }

    @POST
    @Staff
    @Path("/{org}/credits/{credit}/actions/approve")
    @Endpoint(id = "approveCredit", summary = "Approve another staff member's credit", parameters = "IdemKey")
    @Returns(schema = "Credit")
    public RestResponse<JsonNode> approveCredit(
            @PathParam("org") String org, @PathParam("credit") String credit, Body<Void> body) {
        body.requireEmpty();
        String path = changes.path(org, "credits", credit, "actions", "approve");
        return changes.apply(org, new Change("POST", path, "credit.approved", null, Map.of("credit_id", credit)));
    }

    @POST
    @Staff
    @Path("/{org}/invoices/{invoice}/actions/mark-paid")
    @Consumes("application/json")
    @Endpoint(id = "markInvoicePaid", summary = "Record a bank transfer", parameters = "IdemKey")
    @Returns(schema = "Invoice")
    public RestResponse<JsonNode> markPaid(
            @PathParam("org") String org, @PathParam("invoice") String invoice, Body<MarkPaidRequest> body) {
        MarkPaidRequest form = body.read();
        Map<String, Object> details = new HashMap<>(Map.of("invoice_id", invoice));
        details.put("amount", form.amount());
        String path = changes.path(org, "invoices", invoice, "actions", "mark-paid");
        return changes.apply(org, new Change("POST", path, "invoice.marked_paid", form, details));
    }

    @POST
    @Staff
    @Path("/{org}/invoices/{invoice}/actions/void")
    @Consumes("application/json")
    @Endpoint(id = "voidInvoice", summary = "Void an invoice", parameters = "IdemKey")
    @Returns(schema = "Invoice")
    public RestResponse<JsonNode> voidInvoice(
            @PathParam("org") String org, @PathParam("invoice") String invoice, Body<StaffNote> body) {
        StaffNote form = body.read();
        String path = changes.path(org, "invoices", invoice, "actions", "void");
        return changes.apply(org, new Change("POST", path, "invoice.voided", form, Map.of("invoice_id", invoice)));
    }

    @POST
    @Staff
    @Path("/{org}/invoices/{invoice}/actions/refund")
    @Consumes("application/json")
    @Endpoint(id = "refundInvoice", summary = "Refund a payment", parameters = "IdemKey")
    @Returns(schema = "Invoice")
    public RestResponse<JsonNode> refund(
            @PathParam("org") String org, @PathParam("invoice") String invoice, Body<RefundRequest> body) {
        RefundRequest form = body.read();
        Map<String, Object> details = Map.of("invoice_id", invoice, "amount", form.amount());
        String path = changes.path(org, "invoices", invoice, "actions", "refund");
        return changes.apply(org, new Change("POST", path, "invoice.refunded", form, details));
    }

    private static String expiry(String text) {
        if (text == null) {
            return null;
        }
        return Times.parse(text.strip())
                .map(Instant::toString)
                .orElseThrow(() -> ProblemException.invalid("expires_at", "time", Times.RULE));
    }
}
