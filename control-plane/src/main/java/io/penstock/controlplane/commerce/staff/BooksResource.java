package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.commerce.billingapi.Change;
import io.penstock.controlplane.commerce.billingapi.Forwarding;
import io.penstock.controlplane.commerce.billingapi.Query;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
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
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** The seller's books: the invoices of all tenants, and the figures and exports for an accountant. */
@Path("/v1/staff")
@Tag("staff")
@Produces("application/json")
@RunOnVirtualThread
public class BooksResource {
    private static final String FROM = "A time, or a date in UTC. By default the start of last month.";
    private static final String TO = "Exclusive. By default the end of the month in which the period starts.";

    private final Forwarding forwarding;
    private final StaffAudit audit;

    BooksResource(Forwarding forwarding, StaffAudit audit) {
        this.forwarding = forwarding;
        this.audit = audit;
    }

    @GET
    @Staff
    @Path("/invoices")
    @Endpoint(id = "listAllInvoices", summary = "List the invoices and credit notes of all tenants, newest first")
    @Param(name = "org_id", doc = @Doc(id = "org"))
    @Param(name = "kind", doc = @Doc(values = {"invoice", "credit_note"}))
    @Param(
            name = "status",
            doc =
                    @Doc(
                            value = "`overdue` selects the open invoices that are past their due date.",
                            values = {"open", "paid", "void", "overdue"}))
    @Param(name = "currency", doc = @Doc(schema = "Currency"))
    @Param(name = "from", doc = @Doc("Issued at or after this time, or date in UTC."))
    @Param(name = "to", doc = @Doc("Issued before this time, or date in UTC."))
    @Returns(schema = "TenantInvoicePage")
    public Paging.Page<JsonNode> invoices(@Context UriInfo uri) {
        Query filters = selection(uri)
                .id("org_id")
                .oneOf("kind", List.of("invoice", "credit_note"))
                .oneOf("status", List.of("open", "paid", "void", "overdue"));
        return forwarding.list("/staff/invoices", filters, uri);
    }

    @GET
    @Staff
    @Path("/pending-credits")
    @Endpoint(
            id = "listPendingCredits",
            summary = "List the grants, prepayments and overpayments that wait for approval, newest first")
    @Returns(schema = "PendingCreditPage")
    public Paging.Page<JsonNode> pendingCredits(@Context UriInfo uri) {
        return forwarding.list("/staff/pending-credits", new Query(uri), uri);
    }

    @GET
    @Staff
    @Path("/billing-hold")
    @Endpoint(id = "getBillingHold", summary = "Read whether billing is held after a restore")
    @Returns(schema = "BillingHold")
    public RestResponse<JsonNode> hold() {
        return forwarding.read("/staff/billing-hold", Map.of());
    }

    @POST
    @Staff
    @Path("/billing-hold/actions/release")
    @Consumes("application/json")
    @Endpoint(
            id = "releaseBillingHold",
            summary = "Release billing after a restore",
            description =
                    "Billing first books the card charges that the backup lacks, and its state is `releasing` until then."
                            + " Releasing it again changes nothing.",
            parameters = "IdemKey")
    @Returns(schema = "BillingHold")
    public RestResponse<JsonNode> release(Body<TenantResource.StaffNote> body) {
        Change change =
                new Change("POST", "/staff/billing-hold/actions/release", "billing.released", body.read(), Map.of());
        return forwarding.changeOfAll(change, () -> audit.recorder("", change));
    }

    @GET
    @Staff
    @Path("/books")
    @Endpoint(id = "getBooks", summary = "Read the ledger's balances and the tax of a period")
    @Param(name = "currency", doc = @Doc(value = "By default the catalogue's first.", schema = "Currency"))
    @Param(name = "from", doc = @Doc(FROM))
    @Param(name = "to", doc = @Doc(TO))
    @Returns(schema = "Books")
    public RestResponse<JsonNode> summary(@Context UriInfo uri) {
        return forwarding.read("/staff/books", selection(uri).values());
    }

    @GET
    @Staff
    @Path("/books/export")
    @Endpoint(
            id = "exportBooks",
            summary = "Read one part of a CSV export",
            description = "Repeat the call with `after` until `next` is null, and join the texts.")
    @Param(
            name = "report",
            doc =
                    @Doc(
                            value = "By default `documents`.",
                            values = {"documents", "tax", "receivables", "ledger"}))
    @Param(name = "currency", doc = @Doc(value = "By default the catalogue's first.", schema = "Currency"))
    @Param(name = "from", doc = @Doc(FROM))
    @Param(name = "to", doc = @Doc(TO))
    @Param(name = "after", doc = @Doc(value = "The `next` of the previous part.", maxLength = 200))
    @Returns(schema = "BooksExportPart")
    public RestResponse<JsonNode> export(@Context UriInfo uri) {
        Query query = selection(uri)
                .oneOf("report", List.of("documents", "tax", "receivables", "ledger"))
                .text("after");
        return forwarding.read("/staff/books/export", query.values());
    }

    private static Query selection(UriInfo uri) {
        return new Query(uri).currency("currency").time("from").time("to");
    }
}
