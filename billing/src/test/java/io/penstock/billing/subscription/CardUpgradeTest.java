package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.catalog.TestingCatalog;
import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.payment.stripe.TestingStripe.Fault;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class CardUpgradeTest extends PayingTest {
    @Inject
    TestingCatalog plans;

    private Org org;
    private String card;

    @BeforeEach
    void enterCard() {
        startMonth();
        org = payingOrg();
        card = addCard(org);
    }

    private Answer upgrade() {
        return api().put(org.path("/subscription"), "{\"plan\":\"developer\"}");
    }

    private JsonNode invoices() {
        return api().get(org.path("/invoices")).expect(200).get("data");
    }

    @Test
    void chargesOnceAndIssuesAPaidInvoice() {
        assertThat(upgrade().expect(200).at("/plan/key").asText()).isEqualTo("developer");
        upgrade().expect(200);
        worker.round();

        assertThat(invoices().findValuesAsText("status")).containsExactly("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void declinedCardChangesNothing() {
        stripe.decline(card, "insufficient_funds");

        assertThat(upgrade().expect(402).get("code").asText()).isEqualTo("payment_failed");

        assertThat(entitlement(org).at("/plan/key").asText()).isEqualTo("free");
        assertThat(invoices()).isEmpty();
    }

    @Test
    void chargeGoesBackIfStaffChangeThePlanMeanwhile() {
        stripe.beforeAnsweringConfirmations(
                () -> api().put("/staff/tenants/" + org.id() + "/plan", "{\"plan\":\"pro\",\"note\":\"Deal\"}")
                        .expect(200));

        upgrade().expect(409);
        stripe.reset();
        pass(Duration.ofHours(1));
        pass(Duration.ofHours(1));

        assertThat(invoices()).isEmpty();
        assertThat(stripe.refunded(card)).containsExactly(2900L);
    }

    private String bankPage() {
        stripe.decline(card, "authentication_required");
        return upgrade().expect(402).at("/params/authentication_url").asText();
    }

    @Test
    void cardThatAlwaysNeedsAuthenticationBuysTheUpgradeOnce() {
        String url = bankPage();
        assertThat(stripe.returnUrl(url)).endsWith(org.path("/billing/plan?finish=developer"));
        pass(Duration.ofMinutes(5));
        assertThat(bankPage()).isEqualTo(url);
        assertThat(invoices()).isEmpty();

        stripe.authenticate(url);

        assertThat(upgrade().expect(200).at("/plan/key").asText()).isEqualTo("developer");
        assertThat(invoices().findValuesAsText("status")).containsExactly("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void failedOrSupersededAuthenticationChargesNothing() {
        stripe.failAuthentication(bankPage());
        assertThat(upgrade().expect(402).toString()).contains("authentication with your bank failed");

        String superseded = bankPage();
        assertThat(api().put(org.path("/subscription"), "{\"plan\":\"pro\"}")
                        .expect(402)
                        .toString())
                .contains("authentication_url");
        stripe.authenticate(superseded);
        assertThat(stripe.charged(card)).isEmpty();
    }

    @Test
    void authenticatedChargeGoesBackIfTheCustomerDoesNotFinish() {
        stripe.authenticate(bankPage());
        pass(Duration.ofHours(1));
        pass(Duration.ofHours(1));
        assertThat(stripe.refunded(card)).containsExactly(2900L);
    }

    @Test
    void upgradeBelowStripesMinimumHoldsAndIsChargedLater() {
        stripe.minimum(3000);
        upgrade().expect(200);
        worker.round();
        issue(org, 1000);
        worker.round();
        assertThat(stripe.charged(card)).containsExactly(3900L);
    }

    @Test
    void cardSatisfiesAnOperatorWhoRequiresPaymentFirst() {
        plans.firstPaidPlan("payment");
        upgrade().expect(200);
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void aCardThatIsDeclinedForGoodIsNoPaymentInAdvance() {
        stripe.decline(card, "stolen_card");
        upgrade().expect(402);
        plans.firstPaidPlan("payment");

        assertThat(upgrade().expect(402).get("detail").asText()).contains("Enter a card, or transfer 29.00 USD");
    }

    @Test
    void anUnconfirmedChargeIsCancelledAndTheNextTryChargesOnce() {
        stripe.faults(request -> request.endsWith("/confirm") ? Fault.RATE_LIMITED : Fault.NONE);
        assertThat(upgrade().expect(402).get("detail").asText()).contains("did not confirm");
        assertThat(invoices()).isEmpty();

        stripe.reset();
        upgrade().expect(200);
        pass(Duration.ofHours(1));

        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(stripe.refunded(card)).isEmpty();
    }
}
