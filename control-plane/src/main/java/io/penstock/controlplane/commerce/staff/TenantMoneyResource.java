package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.commerce.billingapi.Change;
import io.penstock.controlplane.commerce.billingapi.Forwarding;
import io.penstock.controlplane.commerce.billingapi.InvoiceFile;
import io.penstock.controlplane.commerce.billingapi.Query;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Staff;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** One tenant's invoices and payments as staff read them, and the corrections of its payments and credits. */
@Path("/v1/staff/tenants")
@Tag("staff")
@Produces("application/json")
@RunOnVirtualThread
public class TenantMoneyResource {
    private final Forwarding forwarding;
    private final StaffChanges changes;

    TenantMoneyResource(Forwarding forwarding, StaffChanges changes) {
        this.forwarding = forwarding;
        this.changes = changes;
    }

    @GET
    @Staff
    @Path("/{org}/invoices/{invoice}")
    @Endpoint(id = "getTenantInvoice", summary = "Read a tenant's invoice")
    @Returns(schema = "Invoice")
    public RestResponse<JsonNode> invoice(@PathParam("org") String org, @PathParam("invoice") String invoice) {
        return forwarding.read(changes.path(org, "invoices", invoice), Map.of());
    }

    @GET
    @Staff
    @Path("/{org}/invoices/{invoice}/pdf")
    @Produces(MediaType.WILDCARD)
    @Endpoint(id = "getTenantInvoicePdf", summary = "Download a tenant's invoice as PDF")
    @Returns(media = "application/pdf", headers = "Content-Disposition")
    public Response pdf(@PathParam("org") String org, @PathParam("invoice") String invoice) {
        return InvoiceFile.PDF.download(forwarding, changes.path(org, "invoices", invoice), invoice);
    }

    @GET
    @Staff
    @Path("/{org}/invoices/{invoice}/csv")
    @Produces(MediaType.WILDCARD)
    @Endpoint(id = "getTenantInvoiceCsv", summary = "Download a tenant's invoice as CSV")
    @Returns(media = "text/csv", headers = "Content-Disposition")
    public Response csv(@PathParam("org") String org, @PathParam("invoice") String invoice) {
        return InvoiceFile.CSV.download(forwarding, changes.path(org, "invoices", invoice), invoice);
    }

    @GET
    @Staff
    @Path("/{org}/payments")
    @Endpoint(id = "listTenantPayments", summary = "List the payments of a tenant's invoices, newest first")
    @Returns(schema = "ReceivedPaymentPage")
    public Paging.Page<JsonNode> payments(@PathParam("org") String org, @Context UriInfo uri) {
        return forwarding.list(changes.path(org, "payments"), new Query(uri), uri);
    }

    @POST
    @Staff
    @Path("/{org}/invoices/{invoice}/actions/apply-credit")
    @Consumes("application/json")
    @Endpoint(
            id = "applyCredit",
            summary = "Pay an open invoice from credit",
            description = "It takes as much as is due, from the credit that expires soonest.",
            parameters = "IdemKey")
    @Returns(schema = "Invoice")
    public RestResponse<JsonNode> applyCredit(
            @PathParam("org") String org, @PathParam("invoice") String invoice, Body<TenantResource.StaffNote> body) {
        TenantResource.StaffNote form = body.read();
        String path = changes.path(org, "invoices", invoice, "actions", "apply-credit");
        return changes.apply(
                org, new Change("POST", path, "invoice.credit_applied", form, Map.of("invoice_id", invoice)));
    }

    @POST
    @Staff
    @Path("/{org}/payments/{payment}/actions/reverse")
    @Consumes("application/json")
    @Endpoint(
            id = "reversePayment",
            summary = "Reverse a bank transfer that was recorded by mistake",
            description = "What it paid is due again. No money moves.",
            parameters = "IdemKey")
    @Returns(schema = "ReceivedPayment")
    public RestResponse<JsonNode> reversePayment(
            @PathParam("org") String org, @PathParam("payment") String payment, Body<TenantResource.StaffNote> body) {
        TenantResource.StaffNote form = body.read();
        String path = changes.path(org, "payments", payment, "actions", "reverse");
        return changes.apply(
                org, new Change("POST", path, "invoice.payment_reversed", form, Map.of("payment_id", payment)));
    }

    @POST
    @Staff
    @Path("/{org}/credits/{credit}/actions/reverse")
    @Consumes("application/json")
    @Endpoint(
            id = "reverseCredit",
            summary = "Reverse or reject a credit or a prepayment",
            description = "What it paid is due again. No money moves.",
            parameters = "IdemKey")
    @Returns(schema = "Credit")
    public RestResponse<JsonNode> reverseCredit(
            @PathParam("org") String org, @PathParam("credit") String credit, Body<TenantResource.StaffNote> body) {
        TenantResource.StaffNote form = body.read();
        String path = changes.path(org, "credits", credit, "actions", "reverse");
        return changes.apply(org, new Change("POST", path, "credit.reversed", form, Map.of("credit_id", credit)));
    }

    @POST
    @Staff
    @Path("/{org}/credits/{credit}/actions/refund")
    @Consumes("application/json")
    @Endpoint(
            id = "refundCredit",
            summary = "Refund unspent money",
            description = "It books the refund. Staff make the bank transfer, unless `to_card` is set.",
            parameters = "IdemKey")
    @Returns(schema = "Credit")
    public RestResponse<JsonNode> refundCredit(
            @PathParam("org") String org,
            @PathParam("credit") String credit,
            Body<TenantResource.CreditRefundRequest> body) {
        TenantResource.CreditRefundRequest form = body.read();
        String path = changes.path(org, "credits", credit, "actions", "refund");
        return changes.apply(
                org,
                new Change(
                        "POST", path, "credit.refunded", form, Map.of("credit_id", credit, "amount", form.amount())));
    }
}
