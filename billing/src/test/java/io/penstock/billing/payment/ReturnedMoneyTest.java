package io.penstock.billing.payment;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.payment.stripe.TestingStripe.Delivery;
import io.penstock.billing.payment.stripe.TestingStripe.Fault;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.penstock.support.sql.Sql;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Refunds and disputes that start at Stripe. After each test the ledger's cash is what Stripe has kept. */
@QuarkusTest
class ReturnedMoneyTest extends PayingTest {
    @Inject
    Ledger ledger;

    @Inject
    PaymentAlerts alerts;

    @Inject
    Payments payments;

    private Org org;
    private String card;
    private String invoice;
    private long transferred;

    enum Hooks {
        IN_ORDER,
        TWICE_AND_BACKWARDS,
        MISSED
    }

    @BeforeEach
    void payAnInvoiceByCard() {
        startMonth();
        org = payingOrg();
        card = addCard(org);
        invoice = issue(org, 2900);
        worker.round();
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @AfterEach
    void theBooksFollowTheMoney() {
        assertThat(dollars(LedgerAccount.CASH)).isEqualTo(stripe.kept(card) + transferred);
        assertThat(api().get("/staff/reconciliation").expect(200).get("checks"))
                .filteredOn(check -> check.get("name").asText().startsWith("ledger"))
                .isNotEmpty()
                .allSatisfy(check -> assertThat(check.get("detail").asText()).doesNotContain(org.id()));
    }

    @ParameterizedTest
    @EnumSource
    void refundsInTheDashboardAreBookedOnce(Hooks hooks) {
        String pending = stripe.refundInDashboard(card, 1000, "pending");
        learn(hooks);
        assertThat(refunded()).isEqualTo(1000);

        stripe.updateRefund(pending, "succeeded");
        stripe.refundInDashboard(card, 1900, "succeeded");
        learn(hooks);
        learn(Hooks.MISSED);

        assertThat(refunded()).isEqualTo(2900);
        assertThat(mails(org, "Credit note")).hasSize(2);
        assertThat(refund(1).status()).isBetween(400, 422);
        assertThat(ownAlerts()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRefundThatFailsLaterBecomesCreditWhichASecondTryReturns(Hooks hooks) {
        String first = stripe.refundInDashboard(card, 2900, "succeeded");
        learn(hooks);
        stripe.updateRefund(first, "failed");
        learn(hooks);
        learn(Hooks.MISSED);
        assertThat(creditBalance(org)).isEqualTo(2900);
        assertThat(balance(LedgerAccount.CASH)).isEqualTo(2900);
        assertThat(ownAlerts()).singleElement().asString().contains("29.00 USD was not refunded", "credit");

        stripe.refundInDashboard(card, 2900, "succeeded");
        learn(hooks);
        assertThat(creditBalance(org)).isZero();
        assertThat(mails(org, "Credit note")).hasSize(1);
        assertThat(ownAlerts()).isEmpty();
    }

    @Test
    void aRefundThatFailedBeforeBillingHeardOfItChangesNothing() {
        stripe.updateRefund(stripe.refundInDashboard(card, 1000, "pending"), "failed");
        learn(Hooks.TWICE_AND_BACKWARDS);

        assertThat(refunded()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2900,2900", "1000,1000", "1000,2900", "2900,1000"})
    void staffsRefundDoesNotPayAgainWhatBillingHasNotHeardOf(long inDashboard, long byStaff) {
        stripe.refundInDashboard(card, inDashboard, "succeeded");
        refund(byStaff).expect(200);
        worker.round();
        learn(Hooks.IN_ORDER);

        long once = Math.max(inDashboard, byStaff);
        assertThat(stripe.kept(card)).isEqualTo(2900 - once);
        assertThat(refunded()).isEqualTo(once);
        assertThat(creditBalance(org)).isZero();
        assertThat(ownAlerts()).isEmpty();
    }

    @Test
    void aStoredFailureThatStaffRepeatedInTheDashboardIsNotBookedAgain() {
        refund(2900).expect(200);
        transactions.change(
                org.id(),
                () -> sql.update(
                        "update payment_refund set failure_code = 'declined', failed_at = now(), next_at = null"));
        stripe.refundInDashboard(card, 2900, "succeeded");
        learn(Hooks.MISSED);

        assertThat(refunded()).isEqualTo(2900);
        assertThat(balance(LedgerAccount.RECEIVABLE)).isZero();
    }

    @Test
    void staffsOwnRefundIsNotTakenForAnotherWhenItsAnswerIsLost() {
        stripe.faults(request -> request.equals("POST /v1/refunds") ? Fault.LOST_ANSWER : Fault.NONE);
        refund(600).expect(200);
        worker.round();
        learn(Hooks.IN_ORDER);
        learn(Hooks.MISSED);

        assertThat(stripe.refunded(card)).containsExactly(600L);
        assertThat(refunded()).isEqualTo(600);
    }

    @Test
    void refundingADoublePaymentTakesItsCreditAndLeavesTheInvoice() {
        transfer(2900);
        stripe.refundInDashboard(card, 2900, "succeeded");
        learn(Hooks.IN_ORDER);

        assertThat(creditBalance(org)).isZero();
        assertThat(refunded()).isZero();
        assertThat(status(org, invoice)).isEqualTo("paid");
    }

    @ParameterizedTest
    @EnumSource
    void aLostDisputeOpensTheInvoiceAndTheCardIsNotChargedForItAgain(Hooks hooks) {
        String dispute = stripe.dispute(card);
        learn(hooks);
        assertThat(status(org, invoice)).isEqualTo("paid");

        stripe.updateDispute(dispute, "lost", false);
        learn(hooks);
        stripe.renew(card, 2401);
        learn(Hooks.IN_ORDER);
        pass(Duration.ofDays(3));

        assertThat(due()).isEqualTo(2900);
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(mails(org, "Payment reversed")).singleElement().asString().contains("dispute");
        assertThat(ownAlerts()).isEmpty();
        pay(org, invoice).expect(200);
        refund(500).expect(200);
        worker.round();
    }

    @Test
    void aWonDisputeChangesNothingAndALateWinBooksTheMoneyAgain() {
        stripe.updateDispute(stripe.dispute(card), "won", false);
        learn(Hooks.TWICE_AND_BACKWARDS);
        assertThat(mails(org, "Payment reversed")).isEmpty();

        String second = stripe.dispute(card, 900);
        stripe.updateDispute(second, "lost", false);
        learn(Hooks.IN_ORDER);
        assertThat(due()).isEqualTo(900);

        stripe.updateDispute(second, "won", false);
        learn(Hooks.MISSED);
        assertThat(status(org, invoice)).isEqualTo("paid");
    }

    @Test
    void aDisputeOfTheWholeAfterARefundBillsWhatTheBankTook() {
        stripe.refundInDashboard(card, 1000, "succeeded");
        stripe.updateDispute(stripe.dispute(card), "lost", false);
        learn(Hooks.MISSED);

        assertThat(balance(LedgerAccount.RECEIVABLE)).isEqualTo(2900);
    }

    @Test
    void aDisputeOfAVoidInvoiceWhoseMoneyWasReturnedBillsItAgain() {
        String voided = issue(org, 5000);
        stripe.beforeAnsweringConfirmations(() -> staff(org, "/invoices/" + voided + "/actions/void", NOTE));
        worker.round();
        refundCreditByTransfer(5000);

        stripe.updateDispute(stripe.dispute(card), "lost", false);
        learn(Hooks.IN_ORDER);

        assertThat(balance(LedgerAccount.RECEIVABLE)).isEqualTo(5000);
    }

    @Test
    void aPayoutByTransferAndAnEqualRefundAtStripeAreBothBooked() {
        issue(org, -1234);
        refundCreditByTransfer(1234);
        stripe.refundInDashboard(card, 1234, "succeeded");
        learn(Hooks.TWICE_AND_BACKWARDS);

        assertThat(refunded()).isEqualTo(1234);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void creditGoesBackToTheCardOnce(boolean alsoInDashboard) {
        transfer(1000);
        if (alsoInDashboard) {
            stripe.refundInDashboard(card, 1000, "succeeded");
        }
        refundCreditToCard(1000).expect(200);
        worker.round();
        learn(Hooks.TWICE_AND_BACKWARDS);

        assertThat(stripe.refunded(card)).containsExactly(1000L);
        assertThat(creditBalance(org)).isZero();
        assertThat(refunded()).isZero();
        assertThat(mails(org, "We are refunding")).singleElement().asString().contains("10.00 USD", "to your card");
    }

    @Test
    void aCardGetsBackNoMoreThanItPaid() {
        transfer(4000);

        assertThat(refundCreditToCard(4000).expect(409).toString()).contains("At most 29.00 USD");
        worker.round();
        assertThat(creditBalance(org)).isEqualTo(4000);
        assertThat(stripe.refunded(card)).isEmpty();
    }

    @Test
    void aFailedRefundIsSentToTheCardAgain() {
        refund(2900).expect(200);
        worker.round();
        stripe.bounceRefunds(card);
        learn(Hooks.IN_ORDER);

        refundCreditToCard(2900).expect(200);
        worker.round();
        learn(Hooks.IN_ORDER);

        assertThat(stripe.kept(card)).isZero();
        assertThat(balance(LedgerAccount.RECEIVABLE)).isZero();
        assertThat(ownAlerts()).isEmpty();
    }

    @Test
    void aCreditNoteThatIsPaidOutAtStripeIsBookedOnce() {
        issue(org, -1234);
        refundCreditToCard(1234).expect(200);
        stripe.refundInDashboard(card, 1234, "succeeded");
        learn(Hooks.IN_ORDER);

        assertThat(creditBalance(org)).isZero();
        assertThat(refunded()).isZero();
        refund(2900).expect(409);
    }

    @ParameterizedTest
    @ValueSource(longs = {1233, 1234, 1235})
    void aRefundAtStripeLeavesTheCreditOfACreditNoteWhateverItsAmount(long amount) {
        issue(org, -1234);
        stripe.refundInDashboard(card, amount, "succeeded");
        learn(Hooks.TWICE_AND_BACKWARDS);

        assertThat(creditBalance(org)).isEqualTo(1234);
        assertThat(refunded()).isEqualTo(amount);

        refundCreditToCard(1234).expect(200);
        worker.round();
        assertThat(stripe.refunded(card)).containsExactly(amount, 1234L);
        assertThat(creditBalance(org)).isZero();
    }

    @Test
    void anInvoiceThatWasPaidBothWaysIsRefundedToTheCardFirst() {
        invoice = issue(org, 3000);
        transfer(1000);
        clock.advance(Duration.ofMinutes(1));
        worker.round();

        refund(1000).expect(200);
        stripe.refundInDashboard(card, 1000, "succeeded");
        learn(Hooks.IN_ORDER);

        assertThat(refunded()).isEqualTo(1000);
    }

    @Test
    void staffCannotRecordACardPaymentAsATransfer() {
        String charge = transactions.tenant(org.id(), () -> sql.one("select reference from payment", Sql.TEXT));

        staff(
                        org,
                        "/invoices/" + invoice + "/actions/mark-paid",
                        "{\"amount\":2900,\"reference\":\"Stripe " + charge + "\"}")
                .expect(409);
        staff(org, "/credits", "{\"amount\":2900,\"prepaid\":true,\"reason\":\"" + charge + "\"}")
                .expect(409);
    }

    @Test
    void aLostDisputeOfAChargeThatWasReturnedIsBilledAndALateWinPaysThat() {
        chargeWithoutInvoice();
        returnIt();
        String dispute = stripe.dispute(card);
        stripe.updateDispute(dispute, "lost", false);
        learn(Hooks.TWICE_AND_BACKWARDS);
        pass(Duration.ofDays(3));

        theBooksFollowTheMoney();
        assertThat(balance(LedgerAccount.RECEIVABLE)).isEqualTo(1500);
        assertThat(stripe.charged(card)).containsExactly(2900L, 1500L);
        assertThat(ownAlerts()).isEmpty();

        stripe.updateDispute(dispute, "won", false);
        learn(Hooks.MISSED);
        assertThat(balance(LedgerAccount.RECEIVABLE)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1500, 600})
    void whatTheBankTookOfAChargeWithoutAnInvoiceIsNotRefundedToo(long disputed) {
        chargeWithoutInvoice();
        stripe.updateDispute(stripe.dispute(card, disputed), "lost", false);
        learn(Hooks.IN_ORDER);
        returnIt();

        assertThat(stripe.kept(card)).isEqualTo(2900);
        assertThat(balance(LedgerAccount.RECEIVABLE)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChargeWhoseReturnFailedLeavesItsCreditWithTheMoney(boolean byDispute) {
        chargeWithoutInvoice();
        returnIt();
        stripe.bounceRefunds(card);
        learn(Hooks.IN_ORDER);
        assertThat(creditBalance(org)).isEqualTo(1500);

        if (byDispute) {
            stripe.updateDispute(stripe.dispute(card), "lost", false);
        } else {
            stripe.refundInDashboard(card, 1500, "succeeded");
        }
        learn(Hooks.IN_ORDER);

        assertThat(creditBalance(org)).isZero();
        assertThat(balance(LedgerAccount.RECEIVABLE)).isZero();
    }

    @Test
    void theLedgerShowsAChargeWithoutAnInvoiceAndItsRefund() {
        chargeWithoutInvoice();
        stripe.refundInDashboard(card, 500, "succeeded");
        learn(Hooks.IN_ORDER);
        returnIt();

        assertThat(stripe.refunded(card)).containsExactly(500L, 1000L);
        assertThat(transactions.tenant(
                        org.id(), () -> sql.list("select amount from ledger_entry where account = 'CASH'", Sql.LONG)))
                .containsExactlyInAnyOrder(2900L, 1500L, -1500L);
    }

    @ParameterizedTest
    @EnumSource
    void aLostDisputeInACurrencyThatWasLeftIsWrittenOffInThatCurrency(Hooks hooks) {
        chargeANewcomerWhoThenChoosesYen();
        returnIt();
        String dispute = stripe.dispute(card);
        stripe.updateDispute(dispute, "lost", false);
        learn(hooks);
        learn(Hooks.MISSED);

        theBooksFollowTheMoney();
        assertThat(dollars(LedgerAccount.GOODWILL)).isEqualTo(1500);
        assertThat(balance(LedgerAccount.CASH)).as("yen").isZero();
        assertThat(api().get(org.path("/billing-profile"))
                        .expect(200)
                        .get("currency_fixed")
                        .asBoolean())
                .isTrue();

        stripe.updateDispute(dispute, "won", false);
        learn(hooks);
        assertThat(dollars(LedgerAccount.GOODWILL)).isZero();
    }

    @Test
    void aFailedRefundInACurrencyThatWasLeftIsOwedUntilItIsRepeated() {
        chargeANewcomerWhoThenChoosesYen();
        returnIt();
        stripe.bounceRefunds(card);
        learn(Hooks.TWICE_AND_BACKWARDS);

        theBooksFollowTheMoney();
        assertThat(dollars(LedgerAccount.RECEIVABLE)).isEqualTo(-1500);
        assertThat(creditBalance(org)).isZero();

        stripe.refundInDashboard(card, 1500, "succeeded");
        learn(Hooks.IN_ORDER);
        assertThat(dollars(LedgerAccount.RECEIVABLE)).isZero();
    }

    @Test
    void aDisputeThatReturnsAChargeInACurrencyThatWasLeftCostsNothing() {
        chargeANewcomerWhoThenChoosesYen();
        stripe.updateDispute(stripe.dispute(card, 600), "lost", false);
        learn(Hooks.IN_ORDER);
        returnIt();

        assertThat(stripe.refunded(card)).containsExactly(900L);
        assertThat(transactions.tenant(
                        org.id(), () -> sql.list("select amount from ledger_entry where account = 'CASH'", Sql.LONG)))
                .containsExactlyInAnyOrder(1500L, -1500L);
    }

    private void chargeANewcomerWhoThenChoosesYen() {
        org = payingOrg();
        card = addCard(org);
        chargeWithoutInvoice();
        completeProfile(org, "JP", "JPY");
    }

    private void chargeWithoutInvoice() {
        assertThat(payments.chargeUpfront(org.id(), "developer", 1500, "Upgrade"))
                .isInstanceOf(UpfrontCharge.Paid.class);
    }

    private void returnIt() {
        pass(Attempts.APPLY_WITHIN);
        worker.round();
    }

    private String credit() {
        return transactions.tenant(org.id(), () -> sql.one("select id from credit", Sql.TEXT));
    }

    private Answer refundCredit(long amount, boolean toCard) {
        return staff(
                org,
                "/credits/" + credit() + "/actions/refund",
                "{\"amount\":%d,\"note\":\"Sent\",\"to_card\":%b}".formatted(amount, toCard));
    }

    private Answer refundCreditToCard(long amount) {
        return refundCredit(amount, true);
    }

    private void refundCreditByTransfer(long amount) {
        refundCredit(amount, false).expect(200);
        transferred -= amount;
    }

    private void learn(Hooks hooks) {
        List<Delivery> webhooks = stripe.takeWebhooks(card);
        switch (hooks) {
            case IN_ORDER -> deliver(webhooks);
            case TWICE_AND_BACKWARDS -> {
                deliver(webhooks.reversed());
                deliver(webhooks);
            }
            case MISSED -> clock.advance(Duration.ofMinutes(61));
        }
        inFourProcesses(worker::round);
    }

    private void transfer(long amount) {
        markPaid(org, invoice, amount).expect(200);
        transferred += amount;
    }

    private Answer refund(long amount) {
        return staff(
                org, "/invoices/" + invoice + "/actions/refund", "{\"amount\":" + amount + ",\"note\":\"Outage\"}");
    }

    private long refunded() {
        return transactions.tenant(
                org.id(),
                () -> sql.one(
                        "select -coalesce(sum(total), 0) from invoice where corrects = ?",
                        row -> row.getLong(1),
                        invoice));
    }

    private long due() {
        return invoice(org, invoice).get("amount_due").asLong();
    }

    private long balance(LedgerAccount account) {
        return transactions.tenant(org.id(), () -> ledger.balance(org.id(), account));
    }

    private long dollars(LedgerAccount account) {
        return transactions.tenant(
                org.id(),
                () -> sql.one(
                        "select coalesce(sum(amount), 0) from ledger_entry where currency = 'USD' and account = ?",
                        Sql.LONG,
                        account));
    }

    private List<String> ownAlerts() {
        return transactions.tenant(org.id(), alerts::open);
    }
}
