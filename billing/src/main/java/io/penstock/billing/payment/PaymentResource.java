package io.penstock.billing.payment;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.store.Transactions;
import io.penstock.support.web.IdempotencyKey;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.persistence.EntityManager;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;

/** The payment method, paying an invoice by card, and the card provider's webhook. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class PaymentResource {
    private final Transactions transactions;
    private final EntityManager entities;
    private final Customers customers;
    private final Catalog catalog;
    private final Providers providers;
    private final Cards cards;
    private final Payments payments;
    private final Webhooks webhooks;

    public record MethodView(String method, boolean cardAvailable, CardView card, String instructions) {}

    public record CardView(String brand, String last4, int expMonth, int expYear) {}

    public record EntryView(String url) {}

    public record PayView(String status, String url) {}

    record NoFields() {}

    PaymentResource(
            Transactions transactions,
            EntityManager entities,
            Customers customers,
            Catalog catalog,
            Providers providers,
            Cards cards,
            Payments payments,
            Webhooks webhooks) {
        this.transactions = transactions;
        this.entities = entities;
        this.customers = customers;
        this.catalog = catalog;
        this.providers = providers;
        this.cards = cards;
        this.payments = payments;
        this.webhooks = webhooks;
    }

    @GET
    @Path("/orgs/{org}/payment-method")
    public MethodView getMethod(@PathParam("org") String org) {
        if (providers.hasCards()) {
            cards.readLatestEntry(org);
        }
        return transactions.tenant(org, () -> {
            boolean available = providers.takesCardsIn(customers.get(org).currency);
            CardHolder holder = entities.find(CardHolder.class, org);
            return available && holder != null && holder.cardId != null
                    ? new MethodView(
                            "card",
                            true,
                            new CardView(holder.brand, holder.last4, holder.expMonth, holder.expYear),
                            null)
                    : new MethodView(
                            "bank_transfer", available, null, catalog.current().bankTransferInstructions());
        });
    }

    @DELETE
    @Path("/orgs/{org}/payment-method")
    public void removeCard(@PathParam("org") String org) {
        cards.remove(org);
    }

    @POST
    @Path("/orgs/{org}/payment-method/actions/set-up-card")
    public EntryView setUpCard(@PathParam("org") String org, NoFields form) {
        return new EntryView(cards.openEntry(org));
    }

    @POST
    @Path("/orgs/{org}/invoices/{id}/actions/pay")
    public PayView pay(
            @PathParam("org") String org,
            @PathParam("id") String id,
            @HeaderParam(IdempotencyKey.HEADER) String key,
            NoFields form) {
        Payment payment = payments.pay(org, id, key);
        return switch (payment.state) {
            case SUCCEEDED -> new PayView("paid", null);
            case PENDING -> new PayView("pending", null);
            case REQUIRES_ACTION -> new PayView("requires_action", payment.actionUrl);
            case FAILED, RETURNED -> throw Payments.refused(PaymentMails.explain(payment.failureCode));
        };
    }

    @POST
    @Path("/payment-webhooks/stripe")
    public void receiveWebhook(@HeaderParam("Stripe-Signature") String signature, byte[] body) {
        webhooks.receive(body == null ? new byte[0] : body, signature);
    }
}
