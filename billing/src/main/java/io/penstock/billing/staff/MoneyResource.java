package io.penstock.billing.staff;

import io.penstock.billing.credit.CreditView;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.invoice.CreditPayments;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.invoice.Reversals;
import io.penstock.billing.payment.Payments;
import io.penstock.billing.payment.ReceivedPayments;
import io.penstock.billing.payment.Refunds;
import io.penstock.billing.payment.RequestKeys;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.web.Page;
import io.penstock.support.web.CurrentStatement;
import io.penstock.support.web.IdempotencyKey;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import org.jboss.resteasy.reactive.ResponseStatus;

/** Staff routes that show and move a tenant's money. A repeated {@code Idempotency-Key} is applied once. */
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
    private final ReceivedPayments received;
    private final CreditPayments fromCredit;
    private final Reversals reversals;

    MoneyResource(
            Transactions transactions,
            CurrentStatement caller,
            RequestKeys keys,
            Credits credits,
            Invoices invoices,
            Payments payments,
            Refunds refunds,
            ReceivedPayments received,
            CreditPayments fromCredit,
            Reversals reversals) {
        this.transactions = transactions;
        this.caller = caller;
        this.keys = keys;
        this.credits = credits;
        this.invoices = invoices;
        this.payments = payments;
        this.refunds = refunds;
        this.received = received;
        this.fromCredit = fromCredit;
        this.reversals = reversals;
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
                    () -> payments.recordTransfer(
                            org,
                            id,
                            form.amount(),
                            form.reference(),
                            caller.get().subject()));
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

    @GET
    @Path("/staff/tenants/{org}/invoices/{id}")
    public InvoiceView invoice(@PathParam("org") String org, @PathParam("id") String id) {
        return transactions.tenant(org, () -> invoices.view(org, id));
    }

    @POST
    @Path("/staff/tenants/{org}/invoices/{id}/actions/apply-credit")
    public InvoiceView applyCredit(
            @PathParam("org") String org,
            @PathParam("id") String id,
            @HeaderParam(IdempotencyKey.HEADER) String key,
            StaffForms.Note form) {
        return transactions.change(org, () -> {
            keys.once(org, "apply-credit " + id, key, () -> {
                fromCredit.apply(org, id);
                return id;
            });
            return invoices.view(org, id);
        });
    }

    @GET
    @Path("/staff/tenants/{org}/payments")
    public Page<ReceivedPayments.View> payments(
            @PathParam("org") String org, @QueryParam("cursor") String cursor, @QueryParam("limit") Integer limit) {
        return transactions.tenant(org, () -> received.list(org, cursor, Page.limit(limit)));
    }

    @POST
    @Path("/staff/tenants/{org}/payments/{id}/actions/reverse")
    public ReceivedPayments.View reversePayment(
            @PathParam("org") String org, @PathParam("id") String id, StaffForms.Note form) {
        return transactions.change(org, () -> received.reverse(org, id, form.note()));
    }

    @POST
    @Path("/staff/tenants/{org}/credits/{id}/actions/reverse")
    public CreditView reverseCredit(@PathParam("org") String org, @PathParam("id") String id, StaffForms.Note form) {
        return transactions.change(org, () -> {
            reversals.credit(org, id, form.note());
            return credits.view(org, id);
        });
    }

    @POST
    @Path("/staff/tenants/{org}/credits/{id}/actions/refund")
    public CreditView refundCredit(
            @PathParam("org") String org,
            @PathParam("id") String id,
            @HeaderParam(IdempotencyKey.HEADER) String key,
            StaffForms.CreditRefund form) {
        return transactions.change(org, () -> {
            keys.once(org, "refund " + id, key, () -> {
                if (form.toCard()) {
                    refunds.refundCreditToCard(org, id, form.amount(), form.note());
                } else {
                    reversals.refundCredit(org, id, form.amount(), form.note(), "by bank transfer");
                }
                return id;
            });
            return credits.view(org, id);
        });
    }
}
