package io.penstock.billing.budget;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.catalog.TestingCatalog;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageWriter;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Developer costs 29.00 USD and includes 100 GB of egress. Pro costs 199.00 and includes 1,000 GB. */
@QuarkusTest
class FirstPaymentTest extends PayingTest {
    private static final long GB = 1_000_000_000L;
    private static final String LIMITS = "accounts: 3, projects: 3, members: 5, connections: 9, storage_bytes: 1 GiB,"
            + " memory_bytes: 1 GiB, streams: 9, consumers: 9, subscriptions: 9, payload_bytes: 1 MiB, imports: 9,"
            + " exports: 9, leaf_nodes: 9, max_ack_pending: 9, bytes_per_second: 16 MiB, egress_bytes_per_second: 32 MiB";
    private static final String SERVED = "active none null";
    private static final String STOPPED = "active stop_publish first_payment_due";
    private static final String DISCONNECTED = "active stop_all first_payment_due";

    @Inject
    UsageWriter writer;

    @Inject
    BudgetEvaluator evaluator;

    @Inject
    TestingCatalog plans;

    private BillingPeriod month;
    private Org org;

    @BeforeEach
    void signUp() {
        month = startMonth();
        org = payingOrg();
    }

    private void choose(String plan) {
        api().put(org.path("/subscription"), "{\"plan\":\"" + plan + "\"}").expect(200);
    }

    private void assign(String plan) {
        api().put("/staff/tenants/" + org.id() + "/plan", "{\"plan\":\"" + plan + "\",\"note\":\"Contract\"}")
                .expect(200);
    }

    private void lateInTheMonth() {
        clock.moveTo(month.end().minus(Duration.ofDays(3)));
    }

    /** The standing after one round of the evaluator, which sees only what has announced itself. */
    private String afterRound() {
        if (evaluator.due().contains(org.id())) {
            evaluator.evaluate(org.id());
        }
        return standing(org);
    }

    /** Uses it in an hour that lies wholly on the present plan. */
    private String after(String meter, long gigabytes) {
        clock.advance(Duration.ofHours(1));
        transactions.tenant(org.id(), () -> {
            Usage usage = Usage.only(meter, BigInteger.valueOf(gigabytes * GB));
            writer.add(org.id(), org.accountId(), org.projectId(), clock.now(), usage);
            return null;
        });
        String standing = afterRound();
        clock.advance(Duration.ofHours(1));
        return standing;
    }

    private String afterEgress(long gigabytes) {
        return after("egress_bytes", gigabytes);
    }

    /** The ids, newest first. */
    private List<String> invoices() {
        return api().get(org.path("/invoices"))
                .expect(200)
                .get("data")
                .valueStream()
                .map(invoice -> invoice.get("id").asText())
                .toList();
    }

    private JsonNode awaited() {
        return api().get(org.path("/usage/summary")).expect(200).get("first_payment");
    }

    private Answer payNow(Org who) {
        return api().post(who.path("/subscription/actions/invoice-first-payment"), "");
    }

    private void upgradeAndPassTheCap() {
        choose("pro");
        assertThat(afterEgress(1200)).isEqualTo(DISCONNECTED);
    }

    @Test
    void aStrangerIsStoppedAtTheAllowanceIsToldWhyAndIsServedOnceItPays() {
        choose("pro");

        assertThat(afterEgress(999)).isEqualTo(SERVED);
        assertThat(afterEgress(1)).isEqualTo(STOPPED);
        assertThat(afterEgress(200)).isEqualTo(DISCONNECTED);
        assertThat(entitlement(org).at("/standing/message").asText()).contains("until you pay");
        assertThat(awaited())
                .hasToString(
                        "{\"missing\":19900,\"caps\":[{\"meter\":\"egress_bytes\",\"used\":\"1200\",\"cap\":\"1000\"}]}");
        assertThat(mails(org, "You have used"))
                .hasSize(3)
                .allMatch(mail -> mail.contains("199.00 USD") && mail.contains("Pay now"));
        assertThat(invoices()).hasSize(1);

        markPaid(org, invoices().getFirst(), null).expect(200);

        assertThat(afterRound()).isEqualTo(SERVED);
        assertThat(afterEgress(50_000)).isEqualTo(SERVED);
        assertThat(awaited().isNull()).isTrue();
        payNow(org).expect(409);
    }

    @Test
    void payingForDeveloperEndsOnlyItsCapsAndItsTrafficTakesNothingOfPros() {
        choose("developer");
        markPaid(org, invoices().getFirst(), null).expect(200);
        assertThat(afterEgress(5000)).isEqualTo(SERVED);

        choose("pro");

        assertThat(afterRound()).isEqualTo(SERVED);
        assertThat(awaited().get("missing").asLong()).isEqualTo(17_000);
        assertThat(mails(org, "Your plan is now Pro"))
                .singleElement()
                .asString()
                .contains("Until 170.00 USD has arrived", "Pay now");
        assertThat(afterEgress(999)).isEqualTo(SERVED);
        assertThat(afterEgress(201)).isEqualTo(DISCONNECTED);

        markPaid(org, payNow(org).expect(200).get("id").asText(), null).expect(200);
        assertThat(afterRound()).isEqualTo(SERVED);
    }

    @Test
    void aCardHolderWhoUpgradesIsNeverStoppedUnlessItDisputesTheCharge() {
        String card = addCard(org);
        choose("developer");
        lateInTheMonth();
        choose("pro");
        assertThat(afterEgress(800)).isEqualTo(SERVED);
        pass(Duration.ofMinutes(1));
        assertThat(afterEgress(5000)).isEqualTo(SERVED);

        stripe.dispute(card);
        deliver(stripe.takeWebhooks(card));
        pass(Duration.ofSeconds(1));

        assertThat(afterRound()).isEqualTo(DISCONNECTED);
    }

    @Test
    void anOwnerWhoHasPaidForDeveloperIsNotBlockedElsewhereByAnUpgrade() {
        choose("developer");
        markPaid(org, invoices().getFirst(), null).expect(200);
        choose("pro");
        Org second = payingOrg();
        api().post("/owner-moves", "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(org.ownerEmail(), second.ownerEmail()))
                .expect(204);

        api().put(second.path("/subscription"), "{\"plan\":\"pro\"}").expect(200);
    }

    @Test
    void onlyAPlanThatWasNeverPaidForIsReportedForDeletionAndOnlyAtTheEndOfDunning() {
        choose("pro");
        String invoice = invoices().getFirst();
        pass(Duration.ofDays(57));
        assertThat(isReportedUnpaid()).isFalse();
        pass(Duration.ofDays(2));
        assertThat(isReportedUnpaid()).isTrue();

        transactions.worker(() -> sql.update("update billing_hold set state = 'HELD'"));
        try {
            assertThat(isReportedUnpaid()).isFalse();
        } finally {
            transactions.worker(() -> sql.update("update billing_hold set state = 'RUNNING'"));
        }

        markPaid(org, invoice, null).expect(200);
        issue(org, 19_900);
        pass(Duration.ofDays(59));
        assertThat(standing(org)).startsWith("pending_deletion");
        assertThat(isReportedUnpaid()).isFalse();
    }

    enum Past {
        PAID_FOR_A_CHEAPER_PLAN,
        PAID_A_PART,
        PAID_AND_WAS_REFUNDED,
        WAS_MOVED_BY_STAFF,
        SIGNED_UP_ON_AN_EARLIER_RELEASE
    }

    @ParameterizedTest
    @EnumSource
    void anOrganisationWithAPastIsLeftToStaffAlthoughItsFeeIsMissing(Past past) {
        choose(past == Past.WAS_MOVED_BY_STAFF ? "pro" : "developer");
        String first = invoices().getFirst();
        switch (past) {
            case PAID_FOR_A_CHEAPER_PLAN -> markPaid(org, first, null).expect(200);
            case PAID_A_PART -> markPaid(org, first, 100L).expect(200);
            case PAID_AND_WAS_REFUNDED -> {
                markPaid(org, first, null).expect(200);
                staff(org, "/invoices/" + first + "/actions/refund", "{\"amount\":2900,\"note\":\"Asked\"}")
                        .expect(200);
            }
            case WAS_MOVED_BY_STAFF -> assign("developer");
            case SIGNED_UP_ON_AN_EARLIER_RELEASE ->
                transactions.change(org.id(), () -> sql.update("update subscription set self_served = default"));
        }
        choose("pro");
        pass(Duration.ofDays(59));

        assertThat(standing(org)).startsWith("pending_deletion");
        assertThat(awaited().get("missing").asLong()).isPositive();
        assertThat(isReportedUnpaid()).isFalse();
    }

    private boolean isReportedUnpaid() {
        return api().get("/staff/tenants/" + org.id() + "/idleness").expect(200).hasNonNull("unpaid_since");
    }

    @Test
    void neitherANewMonthNorAnotherPlanRenewsTheCaps() {
        lateInTheMonth();
        choose("developer");
        assertThat(afterEgress(60)).isEqualTo(SERVED);
        startMonth();
        assertThat(afterEgress(40)).isEqualTo(STOPPED);

        choose("pro");
        assertThat(afterEgress(899)).isEqualTo(SERVED);
        assertThat(afterEgress(1)).isEqualTo(STOPPED);

        assign("free");
        assertThat(afterEgress(1)).isEqualTo(SERVED);
        choose("pro");
        assertThat(afterRound()).isEqualTo(STOPPED);
    }

    @Test
    void aSmallPaymentAndCreditAreNoFirstPayment() {
        staff(org, "/credits", "{\"amount\":40000,\"reason\":\"Welcome\"}").expect(201);
        upgradeAndPassTheCap();
        String ahead = invoices().getFirst();
        assertThat(invoices()).hasSize(2);

        markPaid(org, ahead, 19_899L).expect(200);
        assertThat(afterRound()).isEqualTo(DISCONNECTED);
        staff(org, "/credits", "{\"amount\":1,\"reason\":\"Statement 3\",\"prepaid\":true}")
                .expect(201);
        assertThat(afterRound()).isEqualTo(SERVED);
    }

    @Test
    void aSmallPaymentDoesNotLetTheOwnerStartAnotherPaidPlan() {
        lateInTheMonth();
        choose("developer");
        markPaid(org, invoices().getFirst(), null).expect(200);
        Org second = payingOrg();
        api().post("/owner-moves", "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(org.ownerEmail(), second.ownerEmail()))
                .expect(204);

        api().put(second.path("/subscription"), "{\"plan\":\"pro\"}").expect(402);
    }

    @Test
    void aCardIsChargedForNextMonthBeforeTheCapStopsAnybody() {
        lateInTheMonth();
        addCard(org);
        choose("developer");
        assertThat(afterEgress(79)).isEqualTo(SERVED);
        assertThat(invoices()).hasSize(1);

        assertThat(afterEgress(1)).isEqualTo(SERVED);
        pass(Duration.ofMinutes(1));

        assertThat(invoices()).hasSize(2).allMatch(id -> status(org, id).equals("paid"));
        assertThat(afterEgress(500)).isEqualTo(SERVED);
    }

    @Test
    void aTenantThatHasCancelledGetsNextMonthsInvoiceOnlyOnRequestAndOnlyOnce() {
        lateInTheMonth();
        choose("developer");
        choose("free");
        assertThat(afterEgress(100)).isEqualTo(STOPPED);
        assertThat(invoices()).hasSize(1);
        payNow(payingOrg()).expect(409);

        JsonNode invoice = payNow(org).expect(200);

        assertThat(invoice.get("amount_due").asLong()).isEqualTo(2900);
        assertThat(payNow(org).expect(200)).isEqualTo(invoice);
        assertThat(invoices()).hasSize(2);
    }

    @Test
    void theCapsHoldWhileARestoredBillingIssuesNothing() {
        lateInTheMonth();
        choose("developer");
        transactions.worker(() -> sql.update("update billing_hold set state = 'HELD'"));
        try {
            assertThat(afterEgress(120)).isEqualTo(DISCONNECTED);
            assertThat(invoices()).hasSize(1);
        } finally {
            transactions.worker(() -> sql.update("update billing_hold set state = 'RUNNING'"));
        }
    }

    @Test
    void theCapsReturnWithAReversalOrARefund() {
        upgradeAndPassTheCap();
        String invoice = invoices().getFirst();
        markPaid(org, invoice, null).expect(200);
        assertThat(afterRound()).isEqualTo(SERVED);
        String payment = api().get("/staff/tenants/" + org.id() + "/payments")
                .expect(200)
                .at("/data/0/id")
                .asText();

        staff(org, "/payments/" + payment + "/actions/reverse", NOTE).expect(200);
        assertThat(afterRound()).isEqualTo(DISCONNECTED);

        addCard(org);
        pay(org, invoice).expect(200);
        assertThat(afterRound()).isEqualTo(SERVED);
        staff(org, "/invoices/" + invoice + "/actions/refund", "{\"amount\":19000,\"note\":\"Asked\"}")
                .expect(200);
        assertThat(afterRound()).isEqualTo(DISCONNECTED);
    }

    @ParameterizedTest
    @CsvSource({"won," + SERVED, "lost," + DISCONNECTED})
    void aDisputeBringsTheCapsBackUnlessItIsWon(String outcome, String standing) {
        String card = addCard(org);
        choose("pro");
        assertThat(afterEgress(1200)).isEqualTo(SERVED);

        String dispute = stripe.dispute(card);
        deliver(stripe.takeWebhooks(card));
        pass(Duration.ofSeconds(1));
        assertThat(afterRound()).isEqualTo(DISCONNECTED);

        stripe.updateDispute(dispute, outcome, false);
        deliver(stripe.takeWebhooks(card));
        pass(Duration.ofSeconds(1));
        assertThat(afterRound()).isEqualTo(standing);
        assertThat(invoices()).as("the card is not charged for another invoice").hasSize(1);
    }

    @Test
    void staffApproveOnlyThePlanThatTheyAssignAndNotByADemotion() {
        upgradeAndPassTheCap();
        assign("developer");
        assertThat(afterRound()).isEqualTo(DISCONNECTED);

        assign("developer");
        assertThat(afterRound()).isEqualTo(SERVED);
        assertThat(afterEgress(5000)).isEqualTo(SERVED);

        choose("pro");
        assertThat(afterRound()).isEqualTo(DISCONNECTED);
        assertThat(awaited().at("/caps/0/used").asText()).isEqualTo("1200");
    }

    @Test
    void restTransfersStopAloneAndNameThePayment() {
        choose(plans.add(TestingCatalog.version(1, 50, "meters: { rest_bytes: { included: 10 GB } }")));

        assertThat(after("rest_bytes", 10)).isEqualTo("active none first_payment_due");
        assertThat(entitlement(org).get("transfers_stopped").asBoolean()).isTrue();
        assertThat(api().get(org.path("/usage/caps"))
                        .expect(200)
                        .at("/rest_bytes/until_first_payment")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void theDefaultPlansByteRatesHoldUntilThePayment() {
        plans.defaultPlan(plans.add("{ version: 1, limits: { " + LIMITS + " }, dunning: none }"));
        choose("pro");
        assertThat(entitlement(org).at("/limits/bytes_per_second").asLong()).isEqualTo(16 << 20);
        assertThat(entitlement(org).at("/limits/egress_bytes_per_second").asLong())
                .isEqualTo(32 << 20);

        markPaid(org, invoices().getFirst(), null).expect(200);

        assertThat(entitlement(org).get("limits").has("egress_bytes_per_second"))
                .isFalse();
    }
}
