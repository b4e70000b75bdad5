package io.penstock.billing.payment;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.payment.stripe.TestingStripe.Fault;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Faults of the operator's Stripe account, for which no tenant is blamed. */
@QuarkusTest
class OperatorFaultsTest extends PayingTest {
    private static final String ACTIVE = "active none null";

    @Test
    void aWrongKeyOnlyDelaysTheCharge() {
        Org org = payingOrg();
        String card = addCard(org);
        stripe.otherAccount(true);
        stripe.renew(card, 2401);
        deliver(stripe.takeWebhooks(card));
        String invoice = issue(org, 2900);
        staysActiveForAMonth(org);
        for (int i = 0; i <= Cards.MAX_ENTRIES_PER_HOUR; i++) {
            api().post(org.path("/payment-method/actions/set-up-card"), "").expect(503);
        }

        stripe.otherAccount(false);
        pass(Duration.ofHours(2));
        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void aDeletedCustomerIsReplacedWithTheNextCard() {
        Org org = payingOrg();
        stripe.deleteCustomerOf(addCard(org));
        issue(org, 2900);
        staysActiveForAMonth(org);

        String card = addCard(org);
        pass(Duration.ofHours(2));
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void dunningBeginsAWeekAfterTheStall() {
        Org org = payingOrg();
        stripe.deleteCustomerOf(addCard(org));
        issue(org, 2900);
        staysActiveForAMonth(org);

        api().delete(org.path("/payment-method"));
        pass(Duration.ofDays(6));
        assertThat(standing(org)).isEqualTo(ACTIVE);
        pass(Duration.ofDays(2));
        assertThat(standing(org)).startsWith("past_due");
    }

    @Test
    void aStallLiftsNoEarlierSuspension() {
        Org org = payingOrg();
        issue(org, 2900);
        pass(Duration.ofDays(30));
        stripe.deleteCustomerOf(addCard(org));
        pass(Duration.ofHours(2));
        assertThat(standing(org)).startsWith("suspended");
        api().delete(org.path("/payment-method"));
    }

    @Test
    void anOverdueTenantWhoseChargeStallsIsNotRestricted() {
        Org org = overdueOrg();
        stripe.deleteCustomerOf(addCard(org));
        pass(Duration.ofHours(2));
        for (int i = 0; i < 6; i++) {
            pass(Duration.ofDays(5));
        }
        api().delete(org.path("/payment-method"));
        isRestrictedAWeekLater(org);
    }

    @Test
    void anOverdueTenantWhoCannotEnterACardIsNotRestricted() {
        Org org = overdueOrg();
        stripe.faults(request -> Fault.ERROR_BEFORE);
        for (int i = 0; i < 4; i++) {
            pass(Duration.ofDays(5));
            api().post(org.path("/payment-method/actions/set-up-card"), "").expect(503);
        }
        stripe.reset();
        isRestrictedAWeekLater(org);
    }

    private Org overdueOrg() {
        Org org = payingOrg();
        issue(org, 2900);
        pass(Duration.ofDays(15));
        assertThat(standing(org)).startsWith("past_due");
        return org;
    }

    private void isRestrictedAWeekLater(Org org) {
        pass(Duration.ofDays(6));
        assertThat(standing(org)).startsWith("past_due");
        pass(Duration.ofDays(2));
        assertThat(standing(org)).startsWith("restricted");
    }

    private void staysActiveForAMonth(Org org) {
        for (int i = 0; i < 6; i++) {
            pass(Duration.ofDays(5));
            assertThat(standing(org)).isEqualTo(ACTIVE);
        }
        assertThat(mails(org, "Payment")).isEmpty();
    }
}
