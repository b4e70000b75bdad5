package io.penstock.billing.payment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.payment.stripe.TestingStripe.Fault;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ChargeTest extends PayingTest {
    @Inject
    PaymentAlerts alerts;

    private Org org;
    private String card;

    @BeforeEach
    void enterCard() {
        org = payingOrg();
        card = addCard(org);
        worker.round();
    }

    @Test
    void anIssuedInvoiceIsChargedOnce() {
        String invoice = issue(org, 2900);
        worker.round();
        assertThat(status(org, invoice)).isEqualTo("paid");
        deliver(stripe.takeWebhooks(card).reversed());
        pass(Duration.ofDays(2));

        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(mails(org, "Payment received")).singleElement().asString().contains("29.00 USD");
        assertThat(pay(org, invoice).expect(409).get("detail").asText()).contains("Nothing is due");
    }

    @Test
    void aLostAnswerIsResolvedAfterStripeHasForgottenTheKeys() {
        String invoice = issue(org, 2900);
        loseTheConfirmationsAnswerAndGoDown();
        worker.round();
        pass(Duration.ofHours(30));
        assertThat(status(org, invoice)).isEqualTo("open");
        assertThat(ownAlerts()).singleElement().asString().contains("29.00 USD has no outcome");

        stripe.reset();
        stripe.forgetKeys();
        pass(Duration.ofHours(1));
        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(ownAlerts()).isEmpty();
    }

    @Test
    void aConfirmationThatAlwaysReplaysAnErrorIsCancelledAndMadeAnew() {
        String invoice = issue(org, 2900);
        stripe.faults(request -> request.endsWith("/confirm") ? Fault.ERROR_BEFORE : Fault.NONE);
        worker.round();
        stripe.reset();
        pass(Duration.ofMinutes(5));
        assertThat(stripe.charged(card)).isEmpty();

        pass(Duration.ofHours(1));
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(mails(org, "Payment failed")).isEmpty();
    }

    @Test
    void softDeclinesAreRetriedByTheScheduleAndMakeTheOrganisationPastDue() {
        stripe.decline(card, "insufficient_funds");
        String invoice = issue(org, 2900);
        worker.round();
        assertThat(standing(org)).isEqualTo("past_due none payment_overdue");
        List<Integer> declines = new ArrayList<>();
        for (int day = 1; day <= 8; day++) {
            pass(Duration.ofDays(1));
            declines.add(stripe.declined(card));
        }
        assertThat(declines).containsExactly(2, 2, 3, 3, 4, 4, 5, 5);
        assertThat(mails(org, "Payment failed")).hasSize(5).allMatch(mail -> mail.contains("insufficient funds"));

        stripe.decline(card, null);
        pass(Duration.ofDays(6));
        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(standing(org)).isEqualTo("active none null");
    }

    @Test
    void missedRetriesAreNotMadeUpAfterDowntime() {
        stripe.decline(card, "insufficient_funds");
        issue(org, 2900);
        worker.round();
        pass(Duration.ofDays(60));
        pass(Duration.ofDays(1));
        assertThat(stripe.declined(card)).isEqualTo(2);
        assertThat(mails(org, "Payment failed").getLast()).contains("will not try this card again");
    }

    @Test
    void aHardDeclineIsNotRetriedUntilAnotherCardIsEntered() {
        stripe.decline(card, "stolen_card");
        String first = issue(org, 2900);
        worker.round();
        issue(org, 1000);
        pass(Duration.ofDays(1));
        pass(Duration.ofDays(7));
        assertThat(pay(org, first).expect(402).get("code").asText()).isEqualTo("payment_failed");
        assertThat(stripe.declined(card)).isEqualTo(1);
        assertThat(mails(org, "Payment failed")).singleElement().asString().doesNotContain("stolen");
        assertThat(mails(org, "A new card is needed")).hasSize(1);

        String another = addCard(org);
        worker.round();
        assertThat(stripe.charged(another)).containsExactlyInAnyOrder(2900L, 1000L);
        assertThat(standing(org)).isEqualTo("active none null");
    }

    @Test
    void requiredAuthenticationGivesAMailWithALinkAndThenAPageOfTheBank() {
        stripe.decline(card, "authentication_required");
        String invoice = issue(org, 2900);
        worker.round();
        pass(Duration.ofDays(3));
        assertThat(mails(org, "Confirm your payment"))
                .singleElement()
                .asString()
                .contains("/orgs/" + org.id() + "/billing/invoices/" + invoice);

        JsonNode answer = pay(org, invoice).expect(200);
        assertThat(answer.get("status").asText()).isEqualTo("requires_action");
        assertThat(pay(org, invoice).expect(200)).isEqualTo(answer);
        stripe.authenticate(answer.get("url").asText());
        deliver(stripe.takeWebhooks(card));
        worker.round();

        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void failedPaymentsByTheCustomerAreBoundedAndAKeyIsTriedOnce() {
        stripe.decline(card, "insufficient_funds");
        String invoice = issue(org, 2900);
        for (int i = 0; i < Payments.MAX_FAILED_PER_DAY; i++) {
            pay(org, invoice, "Idempotency-Key", "key" + i).expect(402);
        }
        pay(org, invoice, "Idempotency-Key", "key0").expect(402);
        pay(org, invoice).expect(429);
        assertThat(stripe.declined(card)).isEqualTo(Payments.MAX_FAILED_PER_DAY);
    }

    @Test
    void case16PaymentThatSucceedsAfterVoidBecomesCredit() {
        String invoice = issue(org, 2900);
        // The request takes the organisation's lock, so it also shows that no lock is held during the provider's call.
        stripe.beforeAnsweringConfirmations(
                () -> staff(org, "/invoices/" + invoice + "/actions/void", NOTE).expect(200));
        worker.round();

        assertThat(status(org, invoice)).isEqualTo("void");
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(creditBalance(org)).isEqualTo(2900);
    }

    @Test
    void case16TwoTabsChargeTheCardOnceAndATransferBesideItBecomesCredit() {
        String invoice = issue(org, 2900);
        List<String> secondTab = new ArrayList<>();
        stripe.beforeAnsweringConfirmations(
                () -> secondTab.add(pay(org, invoice).expect(200).get("status").asText()));
        assertThat(pay(org, invoice).expect(200).get("status").asText()).isEqualTo("paid");
        assertThat(secondTab).containsExactly("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(creditBalance(org)).isZero();

        markPaid(org, invoice, 2900L).expect(200);
        assertThat(creditBalance(org)).isEqualTo(2900);
    }

    @Test
    void aChargeThatHasNotMovedMoneyIsCancelledOnceTheInvoiceIsPaidOtherwise() {
        String invoice = issue(org, 2900);
        stripe.faults(request -> request.endsWith("/confirm") ? Fault.RATE_LIMITED : Fault.NONE);
        assertThat(pay(org, invoice).expect(200).get("status").asText()).isEqualTo("pending");
        markPaid(org, invoice, null).expect(200);
        stripe.reset();
        pass(Duration.ofMinutes(2));
        assertThat(stripe.charged(card)).isEmpty();
    }

    @Test
    void case17WebhookBeforeTheAnswerBooksThePaymentOnce() {
        String invoice = issue(org, 2900);
        List<String> beforeTheAnswer = new ArrayList<>();
        stripe.beforeAnsweringConfirmations(() -> {
            deliver(stripe.takeWebhooks(card));
            worker.follow();
            beforeTheAnswer.add(status(org, invoice));
        });
        assertThat(pay(org, invoice).expect(200).get("status").asText()).isEqualTo("paid");

        assertThat(beforeTheAnswer).containsExactly("paid");
        assertThat(invoice(org, invoice).get("amount_paid").asLong()).isEqualTo(2900);
        assertThat(creditBalance(org)).isZero();
        assertThat(mails(org, "Payment received")).hasSize(1);
    }

    @Test
    void case18RefundOfMoreThanWasPaidIsRefused() {
        String invoice = issue(org, 2900);
        refund(invoice, 100, "a").expect(422);
        worker.round();
        assertThat(refund(invoice, 2901, "b").expect(422).get("detail").asText())
                .contains("at most 29.00 USD");
        refund(invoice, 2000, "c").expect(200);
        refund(invoice, 2000, "c").expect(200);
        refund(invoice, 901, "d").expect(422);
        worker.round();
        assertThat(stripe.refunded(card)).containsExactly(2000L);
    }

    @Test
    void aRefundGoesBackTheWayEachPartCameAndOnlyOnce() {
        String invoice = issue(org, 2900);
        markPaid(org, invoice, 900L).expect(200);
        worker.round();
        assertThat(stripe.charged(card)).containsExactly(2000L);

        refund(invoice, 2600, "a").expect(200);
        stripe.faults(request -> request.equals("POST /v1/refunds") ? Fault.LOST_ANSWER : Fault.NONE);
        worker.round();
        stripe.reset();
        stripe.forgetKeys();
        pass(Duration.ofHours(25));
        assertThat(stripe.refunded(card)).containsExactly(2000L);
        assertThat(ownAlerts()).isEmpty();

        stripe.bounceRefunds(card);
        deliver(stripe.takeWebhooks(card));
        worker.round();
        assertThat(ownAlerts()).singleElement().asString().contains("20.00 USD was not refunded");
    }

    @Test
    void aDisputeIsFlaggedSuspendsNobodyAndBlocksARefund() {
        String invoice = issue(org, 2900);
        worker.round();
        stripe.dispute(card);
        deliver(stripe.takeWebhooks(card));
        worker.round();

        assertThat(ownAlerts()).singleElement().asString().contains("is disputed: needs_response");
        assertThat(standing(org)).isEqualTo("active none null");
        refund(invoice, 100, "a").expect(409);
        assertThat(mails(org, "Credit note")).isEmpty();
    }

    @Test
    void anInquiryAllowsARefundUntilItBecomesAChargeback() {
        String invoice = issue(org, 2900);
        worker.round();
        String dispute = stripe.dispute(card);
        stripe.updateDispute(dispute, "warning_needs_response", true);
        deliver(stripe.takeWebhooks(card));
        worker.round();
        refund(invoice, 100, "a").expect(200);
        worker.round();
        assertThat(stripe.refunded(card)).containsExactly(100L);

        stripe.updateDispute(dispute, "needs_response", false);
        deliver(stripe.takeWebhooks(card));
        worker.round();
        refund(invoice, 100, "b").expect(409);
    }

    @Test
    void anAmountBelowStripesMinimumMovesToTheNextInvoice() {
        stripe.minimum(120);
        String small = issue(org, 110);
        worker.round();
        assertThat(status(org, small)).isEqualTo("paid");
        assertThat(standing(org)).isEqualTo("active none null");
        assertThat(mails(org, "Payment failed")).isEmpty();

        String partlyPaid = issue(org, 1000);
        markPaid(org, partlyPaid, 1100L).expect(200);
        assertThat(pay(org, partlyPaid).expect(402).toString()).contains("added to your next invoice");
        issue(org, 2900);
        worker.round();
        assertThat(stripe.charged(card)).containsExactly(2910L);
    }

    @Test
    void anotherOrganisationReachesNeitherInvoiceNorCardNorRows() {
        String invoice = issue(org, 2900);
        Org other = payingOrg();
        String otherCard = addCard(other);
        pay(other, invoice).expect(404);
        markPaid(other, invoice, 100L).expect(404);
        staff(other, "/invoices/" + invoice + "/actions/void", NOTE).expect(404);
        staff(other, "/invoices/" + invoice + "/actions/refund", "{\"amount\":1,\"note\":\"x\"}")
                .expect(404);
        api().get(other.path("/invoices/" + invoice + "/pdf")).expect(404);
        api().get(other.path("/invoices/" + invoice + "/csv")).expect(404);
        pay(org, invoice).expect(200);
        assertThat(stripe.charged(otherCard)).isEmpty();

        refund(invoice, 100, "a").expect(200);
        issue(org, 500);
        assertThat(api().get(org.path("/invoices/" + invoice + "/csv")).status())
                .isEqualTo(200);
        staff(org, "/actions/suspend", "{\"reason\":\"other\",\"note\":\"x\"}").expect(200);
        api().put("/staff/tenants/" + org.id() + "/overrides/streams", "{\"value\":7,\"note\":\"x\"}")
                .expect(200);
        addCard(org);
        String tables = "card_holder card_entry card_removal card_collection payment payment_refund request_key"
                + " invoice_document dunning_case suspension limit_override entitlement";
        for (String table : tables.split(" ")) {
            Supplier<List<Boolean>> rows =
                    () -> sql.list("select from " + table + " where org_id = ?", row -> true, org.id());
            assertThat(transactions.tenant(org.id(), rows)).as(table).isNotEmpty();
            assertThat(transactions.tenant(other.id(), rows)).as(table).isEmpty();
        }
    }

    @Test
    void aRefundPassesOverDeclinedChargesAndTakesWhatIsLeftOfEachPayment() {
        String invoice = issue(org, 2900);
        stripe.decline(card, "insufficient_funds");
        pay(org, invoice).expect(402);
        markPaid(org, invoice, 900L).expect(200);
        stripe.decline(card, null);
        pay(org, invoice).expect(200);

        refund(invoice, 900, "a").expect(200);
        refund(invoice, 2000, "b").expect(200);
        worker.round();

        assertThat(stripe.refunded(card)).containsExactlyInAnyOrder(900L, 1100L);
        assertThat(ownAlerts()).isEmpty();
    }

    @Test
    void aDisputeThatIsWonAllowsARefundAgain() {
        String invoice = issue(org, 2900);
        worker.round();

        stripe.updateDispute(stripe.dispute(card), "won", false);
        deliver(stripe.takeWebhooks(card));
        worker.round();

        assertThat(ownAlerts()).isEmpty();
        refund(invoice, 100, "a").expect(200);
    }

    private void loseTheConfirmationsAnswerAndGoDown() {
        AtomicBoolean down = new AtomicBoolean();
        stripe.faults(request -> {
            if (down.get()) {
                return Fault.LOST_REQUEST;
            }
            down.set(request.endsWith("/confirm"));
            return down.get() ? Fault.LOST_ANSWER : Fault.NONE;
        });
    }

    private Answer refund(String invoice, long amount, String key) {
        String body = "{\"amount\":" + amount + ",\"note\":\"Outage\"}";
        return staff(org, "/invoices/" + invoice + "/actions/refund", body, "Idempotency-Key", key);
    }

    private List<String> ownAlerts() {
        return transactions.tenant(org.id(), alerts::open);
    }
}
