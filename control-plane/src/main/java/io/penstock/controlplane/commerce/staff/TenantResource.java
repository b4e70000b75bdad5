package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.penstock.controlplane.commerce.billingapi.Change;
import io.penstock.controlplane.commerce.billingapi.Forwarding;
import io.penstock.controlplane.commerce.billingapi.Query;
import io.penstock.controlplane.commerce.billingapi.Times;
import io.penstock.controlplane.commerce.billingapi.WholeNumber;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Staff;
import io.smallrye.common.annotation.RunOnVirtualThread;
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
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What staff may know of tenants and do to them. Nothing here reaches a tenant's streams. */
@Path("/v1/staff/tenants")
@Produces("application/json")
@RunOnVirtualThread
public class TenantResource {
    static final int MAX_NOTE_CHARACTERS = 1000;
    private static final List<String> STATES =
            List.of("active", "trialing", "past_due", "restricted", "suspended", "pending_deletion");

    private final Forwarding forwarding;
    private final StaffChanges changes;
    private final Bodies bodies;

    TenantResource(Forwarding forwarding, StaffChanges changes, Bodies bodies) {
        this.forwarding = forwarding;
        this.changes = changes;
        this.bodies = bodies;
    }

    /** Why a tenant is suspended. */
    public record SuspendRequest(
            @NotNull @Pattern(regexp = "abuse|legal|other", message = "must be abuse, legal or other")
            String reason,

            @NotBlank @Size(max = MAX_NOTE_CHARACTERS) String note) {}

    /** Why something is done. */
    public record StaffNote(
            @NotBlank @Size(max = MAX_NOTE_CHARACTERS) String note) {}

    /** The plan to assign. */
    public record TenantPlanPut(
            @NotBlank @Size(max = 64) String plan,
            @NotBlank @Size(max = MAX_NOTE_CHARACTERS) String note) {}

    /** A limit that differs from the plan's. */
    public record LimitOverridePut(
            @NotNull @Min(-1) @JsonDeserialize(using = WholeNumber.class)
            Long value,

            String expiresAt,
            @NotBlank @Size(max = MAX_NOTE_CHARACTERS) String note) {
        LimitOverridePut inUtc() {
            return new LimitOverridePut(value, expiry(expiresAt), note);
        }
    }

    /** A credit to grant. */
    public record CreditCreate(
            @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @NotBlank @Size(max = MAX_NOTE_CHARACTERS) String reason,
            String expiresAt,
            @JsonInclude(JsonInclude.Include.NON_NULL) Boolean prepaid) {
        CreditCreate inUtc() {
            return new CreditCreate(amount, reason, expiry(expiresAt), prepaid);
        }
    }

    /** A bank transfer that has arrived. */
    public record MarkPaidRequest(
            @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @NotBlank @Size(max = 200) String reference) {}

    /** How much to pay back. */
    public record RefundRequest(
            @NotNull @Min(1) @JsonDeserialize(using = WholeNumber.class)
            Long amount,

            @NotBlank @Size(max = MAX_NOTE_CHARACTERS) String note) {}

    @GET
    @Staff
    public Paging.Page<JsonNode> list(@Context UriInfo uri) {
        return forwarding.list("/staff/tenants", new Query(uri).text("query").oneOf("state", STATES), uri);
    }

    @GET
    @Staff
    @Path("/{org}")
    public Response get(@PathParam("org") String org) {
        String path = changes.path(org);
        forwarding.prepare(org);
        return forwarding.read(path, Map.of());
    }

    @POST
    @Staff
    @Path("/{org}/actions/suspend")
    @Consumes("application/json")
    public Response suspend(@PathParam("org") String org, byte[] body) {
        SuspendRequest form = bodies.read(body, SuspendRequest.class);
        String path = changes.path(org, "actions", "suspend");
        return changes.apply(org, new Change("POST", path, "tenant.suspended", form, Map.of("reason", form.reason())));
    }

    @POST
    @Staff
    @Path("/{org}/actions/restore")
    @Consumes("application/json")
    public Response restore(@PathParam("org") String org, byte[] body) {
        StaffNote form = bodies.read(body, StaffNote.class);
        String path = changes.path(org, "actions", "restore");
        return changes.apply(org, new Change("POST", path, "tenant.restored", form, Map.of()));
    }

    @POST
    @Staff
    @Path("/{org}/actions/verify-tax-id")
    @Consumes("application/json")
    public Response verifyTaxId(@PathParam("org") String org, byte[] body) {
        StaffNote form = bodies.read(body, StaffNote.class);
        String path = changes.path(org, "actions", "verify-tax-id");
        return changes.apply(org, new Change("POST", path, "tax_id.verified", form, Map.of()));
    }

    @PUT
    @Staff
    @Path("/{org}/plan")
    @Consumes("application/json")
    public Response putPlan(@PathParam("org") String org, byte[] body) {
        TenantPlanPut form = bodies.read(body, TenantPlanPut.class);
        String path = changes.path(org, "plan");
        return changes.apply(org, new Change("PUT", path, "plan.assigned", form, Map.of("plan", form.plan())));
    }

    @PUT
    @Staff
    @Path("/{org}/overrides/{limit}")
    @Consumes("application/json")
    public Response putOverride(@PathParam("org") String org, @PathParam("limit") String limit, byte[] body) {
        LimitOverridePut form = bodies.read(body, LimitOverridePut.class).inUtc();
        Map<String, Object> details = new HashMap<>(Map.of("limit", limit, "value", form.value()));
        details.put("expires_at", form.expiresAt());
        String path = changes.path(org, "overrides", limit);
        return changes.apply(org, new Change("PUT", path, "limit_override.set", form, details));
    }

    @DELETE
    @Staff
    @Path("/{org}/overrides/{limit}")
    public Response deleteOverride(@PathParam("org") String org, @PathParam("limit") String limit) {
        String path = changes.path(org, "overrides", limit);
        return changes.apply(org, new Change("DELETE", path, "limit_override.removed", null, Map.of("limit", limit)));
    }

    @POST
    @Staff
    @Path("/{org}/credits")
    @Consumes("application/json")
    public Response createCredit(@PathParam("org") String org, byte[] body) {
        CreditCreate form = bodies.read(body, CreditCreate.class).inUtc();
        Map<String, Object> details = new HashMap<>(Map.of("amount", form.amount(), "reason", form.reason()));
        if (Boolean.TRUE.equals(form.prepaid())) {
            details.put("prepaid", true);
        }
        return changes.apply(org, new Change("POST", changes.path(org, "credits"), "credit.created", form, details));
    }

    @POST
    @Staff
    @Path("/{org}/credits/{credit}/actions/approve")
    public Response approveCredit(@PathParam("org") String org, @PathParam("credit") String credit, byte[] body) {
        bodies.nothing(body);
        String path = changes.path(org, "credits", credit, "actions", "approve");
        return changes.apply(org, new Change("POST", path, "credit.approved", null, Map.of("credit_id", credit)));
    }

    @POST
    @Staff
    @Path("/{org}/invoices/{invoice}/actions/mark-paid")
    @Consumes("application/json")
    public Response markPaid(@PathParam("org") String org, @PathParam("invoice") String invoice, byte[] body) {
        MarkPaidRequest form = bodies.read(body, MarkPaidRequest.class);
        Map<String, Object> details = new HashMap<>(Map.of("invoice_id", invoice));
        details.put("amount", form.amount());
        String path = changes.path(org, "invoices", invoice, "actions", "mark-paid");
        return changes.apply(org, new Change("POST", path, "invoice.marked_paid", form, details));
    }

    @POST
    @Staff
    @Path("/{org}/invoices/{invoice}/actions/void")
    @Consumes("application/json")
    public Response voidInvoice(@PathParam("org") String org, @PathParam("invoice") String invoice, byte[] body) {
        StaffNote form = bodies.read(body, StaffNote.class);
        String path = changes.path(org, "invoices", invoice, "actions", "void");
        return changes.apply(org, new Change("POST", path, "invoice.voided", form, Map.of("invoice_id", invoice)));
    }

    @POST
    @Staff
    @Path("/{org}/invoices/{invoice}/actions/refund")
    @Consumes("application/json")
    public Response refund(@PathParam("org") String org, @PathParam("invoice") String invoice, byte[] body) {
        RefundRequest form = bodies.read(body, RefundRequest.class);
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
                .orElseThrow(() ->
                        ProblemException.invalidField(ErrorCode.VALIDATION_FAILED, "expires_at", "time", Times.RULE));
    }
}
