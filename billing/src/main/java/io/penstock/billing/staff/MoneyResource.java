package io.penstock.billing.staff;

import io.penstock.billing.credit.CreditView;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.payment.Payments;
import io.penstock.billing.payment.Refunds;
import io.penstock.billing.payment.RequestKeys;
import io.penstock.billing.store.Transactions;
import io.penstock.support.web.CurrentStatement;
import io.penstock.support.web.IdempotencyKey;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import org.jboss.resteasy.reactive.ResponseStatus;

/** Staff routes that move a tenant's money. A repeated {@code Idempotency-Key} is applied once. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class MoneyResource {
    private final Transactions transactions;
    private final CurrentStatement caller;
    private final RequestKeys keys;
    private final Credits credits;
    private final Invoices invoices;
    private final Payments payments;
    private final Refunds refunds;

    MoneyResource(
            Transactions transactions,
            CurrentStatement caller,
            RequestKeys keys,
            Credits credits,
            Invoices invoices,
            Payments payments,
            Refunds refunds) {
        this.transactions = transactions;
        this.caller = caller;
        this.keys = keys;
        this.credits = credits;
        this.invoices = invoices;
        this.payments = payments;
        this.refunds = refunds;
    }

    @POST
    @Path("/staff/tenants/{org}/credits")
    @ResponseStatus(201)
    public CreditView grantCredit(
            @PathParam("org") String org, @HeaderParam(IdempotencyKey.HEADER) String key, StaffForms.Credit form) {
        return transactions.change(org, () -> {
            String id = keys.once(
                    org,
                    "credit",
                    key,
                    () -> form.prepaid()
                            ? credits.prepay(
                                            org,
                                            form.amount(),
                                            form.reason(),
                                            caller.get().subject())
                                    .id()
                            : credits.grant(
                                            org,
                                            form.amount(),
                                            form.reason(),
                                            form.expiresAt(),
                                            caller.get().subject())
                                    .id());
            return credits.view(org, id);
        });
    }

    @POST
    @Path("/staff/tenants/{org}/credits/{id}/actions/approve")
    public CreditView approveCredit(@PathParam("org") String org, @PathParam("id") String id, StaffForms.Empty form) {
        return transactions.change(
                org, () -> credits.approve(org, id, caller.get().subject()));
    }

    @POST
    @Path("/staff/tenants/{org}/invoices/{id}/actions/mark-paid")
    public InvoiceView markPaid(
            @PathParam("org") String org,
            @PathParam("id") String id,
            @HeaderParam(IdempotencyKey.HEADER) String key,
            StaffForms.MarkPaid form) {
        return transactions.change(org, () -> {
            keys.once(
                    org,
                    "mark-paid " + id,
                    key,
                    () -> payments.recordTransfer(org, id, form.amount(), form.reference()));
            return invoices.view(org, id);
        });
    }

    @POST
    @Path("/staff/tenants/{org}/invoices/{id}/actions/void")
    public InvoiceView voidInvoice(@PathParam("org") String org, @PathParam("id") String id, StaffForms.Note form) {
        return transactions.change(org, () -> invoices.voidInvoice(org, id, form.note()));
    }

    @POST
    @Path("/staff/tenants/{org}/invoices/{id}/actions/refund")
    public InvoiceView refund(
            @PathParam("org") String org,
            @PathParam("id") String id,
            @HeaderParam(IdempotencyKey.HEADER) String key,
            StaffForms.Refund form) {
        return transactions.change(org, () -> {
            keys.once(org, "refund " + id, key, () -> {
                refunds.refund(org, id, form.amount(), form.note());
                return id;
            });
            return invoices.view(org, id);
        });
    }
}
