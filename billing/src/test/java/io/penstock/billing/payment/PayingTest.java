package io.penstock.billing.payment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.dunning.Dunning;
import io.penstock.billing.entitlement.Entitlements;
import io.penstock.billing.invoice.Issuer;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.payment.stripe.TestingStripe;
import io.penstock.billing.payment.stripe.TestingStripe.Delivery;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.LineKind;
import io.penstock.billing.testing.BillingTest;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.quarkus.test.common.QuarkusTestResource;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Base of tests in which organisations owe money and pay it. */
@QuarkusTestResource(StripeResource.class)
public abstract class PayingTest extends BillingTest {
    protected static final String NOTE = "{\"note\":\"Ticket 7\"}";

    protected TestingStripe stripe;

    private int statements = 11;

    @Inject
    protected PaymentWorker worker;

    @Inject
    protected Dunning dunning;

    @Inject
    protected Entitlements entitlements;

    @Inject
    Issuer issuer;

    @Inject
    Customers customers;

    @Inject
    Credits credits;

    @AfterEach
    void endFaults() {
        stripe.reset();
    }

    /** On the default plan, with a complete profile in USD. */
    protected Org payingOrg() {
        Org org = newOrg();
        completeProfile(org, "US", "USD");
        return org;
    }

    /** Issues an invoice that is due in 14 days and returns its id. */
    protected String issue(Org org, long amount) {
        return transactions.change(org.id(), () -> issueInTransaction(org, amount));
    }

    String issueInTransaction(Org org, long amount) {
        Customer customer = customers.get(org.id());
        Instant now = clock.now();
        Interval period = new Interval(now, BillingPeriod.of(now).end());
        var fee = new Charge(LineKind.FLAT, "Fee", period, null, amount, null);
        return issuer.issue(
                customer,
                issuer.draft(customer, List.of(fee), now),
                new Issuer.Occasion(period, now, false, null, null));
    }

    protected JsonNode invoice(Org org, String id) {
        return api().get(org.path("/invoices/" + id)).expect(200);
    }

    protected String status(Org org, String id) {
        return invoice(org, id).get("status").asText();
    }

    protected long creditBalance(Org org) {
        return transactions.tenant(org.id(), () -> credits.balance(org.id()));
    }

    protected Answer staff(Org org, String below, String body, String... headers) {
        return api().post("/staff/tenants/" + org.id() + below, body, headers);
    }

    /** A null amount pays all that is due. */
    protected Answer markPaid(Org org, String invoice, Long amount, String... headers) {
        String body = "{\"amount\":" + amount + ",\"reference\":\"Statement " + ++statements + "\"}";
        return staff(org, "/invoices/" + invoice + "/actions/mark-paid", body, headers);
    }

    protected Answer pay(Org org, String invoice, String... headers) {
        return api().post(org.path("/invoices/" + invoice + "/actions/pay"), "", headers);
    }

    protected JsonNode entitlement(Org org) {
        return api().get(org.path("/entitlement")).expect(200);
    }

    /** State, restriction and reason. */
    protected String standing(Org org) {
        JsonNode standing = entitlement(org).get("standing");
        return standing.get("state").asText() + " "
                + standing.get("restriction").asText() + " "
                + standing.get("reason").asText();
    }

    protected String openCardEntry(Org org) {
        return api().post(org.path("/payment-method/actions/set-up-card"), "")
                .expect(200)
                .get("url")
                .asText();
    }

    /** Enters a card as a customer does and returns its id at the provider. */
    protected String addCard(Org org) {
        String card = stripe.enterCard(openCardEntry(org), 12, 2400);
        assertThat(paymentMethod(org).get("method").asText()).isEqualTo("card");
        return card;
    }

    protected JsonNode paymentMethod(Org org) {
        return api().get(org.path("/payment-method")).expect(200);
    }

    protected void deliver(List<Delivery> webhooks) {
        for (Delivery webhook : webhooks) {
            String signature = TestingStripe.sign(webhook.body(), Instant.now().getEpochSecond());
            Answer answer = api().post("/payment-webhooks/stripe", webhook.body(), "Stripe-Signature", signature);
            assertThat(answer.status()).as(answer.text()).isEqualTo(204);
        }
    }

    /** Lets time pass and runs payments and dunning once. */
    protected void pass(Duration time) {
        clock.advance(time);
        worker.round();
        dunning.round();
    }

    protected List<String> mails(Org org, String subjectStart) {
        return transactions.tenant(
                org.id(),
                () -> sql.list(
                        "select subject || E'\\n' || body from notice where recipient = ? and starts_with(subject, ?)"
                                + " order by created_at",
                        row -> row.getString(1),
                        org.ownerEmail(),
                        subjectStart));
    }
}
